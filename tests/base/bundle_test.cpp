#include "base/bundle.hpp"

#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>

namespace troupe::bundle_tests {

namespace fs = std::filesystem;

TEST(bundle_test, a_program_that_the_kernel_starts_is_not_bundled) {
  EXPECT_FALSE(is_bundled());
}

TEST(bundle_test, the_ca_file_of_another_distribution_is_used_only_if_that_of_debian_is_missing) {
  std::string name = fs::temp_directory_path() / "bundle-XXXXXX";
  ASSERT_NE(::mkdtemp(name.data()), nullptr);
  const fs::path root = name;
  const auto make = [&](const char* file) {
    fs::create_directories((root / file).parent_path());
    std::ofstream{root / file} << "PEM";
    return (root / file).string();
  };
  EXPECT_EQ(other_ca_file(root), "");
  for (const auto* file : {"etc/ssl/cert.pem", "etc/pki/tls/certs/ca-bundle.crt"}) {
    const auto made = make(file);
    EXPECT_EQ(other_ca_file(root), made);
  }
  make("etc/ssl/certs/ca-certificates.crt");
  EXPECT_EQ(other_ca_file(root), "");
  fs::remove_all(root);
}

} // namespace troupe::bundle_tests
