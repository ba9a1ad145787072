#include "base/bundle.hpp"

#include "base/assert.hpp"

#include <nss.h>
#include <sys/auxv.h>

#include <array>

namespace troupe {

bool is_bundled() {
  // The kernel has loaded no interpreter, because the program that it started was the loader itself.
  if (::getauxval(AT_BASE) != 0) return false;
  std::error_code failed;
  return std::filesystem::read_symlink("/proc/self/exe", failed).parent_path().filename() == "libexec";
}

void keep_to_bundled_libraries() {
  if (!is_bundled()) return;
  const bool configured = __nss_configure_lookup("hosts", "files dns") == 0 &&
                          __nss_configure_lookup("passwd", "files") == 0 &&
                          __nss_configure_lookup("services", "files") == 0;
  TROUPE_ASSERT(configured, "glibc has these databases and sources built in");
}

std::string other_ca_file(const std::filesystem::path& root) {
  constexpr std::array places{
      "etc/ssl/certs/ca-certificates.crt",                // Debian, Ubuntu, Arch; libcurl's default
      "etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", // Red Hat, Fedora, Amazon Linux
      "etc/pki/tls/certs/ca-bundle.crt",                  // their earlier versions
      "etc/ssl/ca-bundle.pem",                            // SUSE
      "etc/ssl/cert.pem",                                 // Alpine
  };
  for (const auto* place : places) {
    std::error_code failed;
    if (std::filesystem::exists(root / place, failed))
      return place == places[0] ? "" : (root / place).string();
  }
  return {};
}

} // namespace troupe
