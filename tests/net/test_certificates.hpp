#pragma once

// Certificates with any dates, which no command of Debian's OpenSSL makes.

#include "net/tls/credentials.hpp"

#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <gtest/gtest.h>

#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>

namespace troupe::net::test {

constexpr long day = 86'400;

/// Begins and ends so many seconds from now.
struct validity {
  long begins = -day;
  long ends = 365 * day;
};

class certificate {
public:
  /// `issuer` null: an authority of its own.
  explicit certificate(const std::string& name, const certificate* issuer = nullptr, validity valid = {})
      : key_(::EVP_EC_gen("P-256"), &::EVP_PKEY_free), x509_(::X509_new(), &::X509_free) {
    auto* x = x509_.get();
    ::X509_set_version(x, X509_VERSION_3);
    static long serial = 0;
    ::ASN1_INTEGER_set(::X509_get_serialNumber(x), ++serial);
    ::X509_gmtime_adj(::X509_getm_notBefore(x), valid.begins);
    ::X509_gmtime_adj(::X509_getm_notAfter(x), valid.ends);
    ::X509_set_pubkey(x, key_.get());
    auto* subject = ::X509_get_subject_name(x);
    ::X509_NAME_add_entry_by_txt(subject, "CN", MBSTRING_ASC,
                                 reinterpret_cast<const unsigned char*>(name.c_str()), -1, -1, 0);
    ::X509_set_issuer_name(x, issuer ? ::X509_get_subject_name(issuer->x509_.get()) : subject);
    auto* extension = ::X509V3_EXT_conf_nid(nullptr, nullptr, NID_basic_constraints,
                                            issuer ? "CA:FALSE" : "critical,CA:TRUE");
    ::X509_add_ext(x, extension, -1);
    ::X509_EXTENSION_free(extension);
    EXPECT_GT(::X509_sign(x, issuer ? issuer->key_.get() : key_.get(), ::EVP_sha256()), 0);
  }

  void write(const std::string& file) const {
    write(file, [&](FILE* f) { return ::PEM_write_X509(f, x509_.get()); });
  }
  /// `pass_phrase` empty: the key is not encrypted.
  void write_key(const std::string& file, std::string pass_phrase = {}) const {
    const auto* cipher = pass_phrase.empty() ? nullptr : ::EVP_aes_256_cbc();
    auto* bytes = reinterpret_cast<unsigned char*>(pass_phrase.data());
    write(file, [&](FILE* f) {
      return ::PEM_write_PrivateKey(f, key_.get(), cipher, bytes, static_cast<int>(pass_phrase.size()),
                                    nullptr, nullptr);
    });
  }

private:
  template <class F>
  static void write(const std::string& file, F put) {
    const std::unique_ptr<FILE, decltype(&::fclose)> f{::fopen(file.c_str(), "w"), &::fclose};
    EXPECT_TRUE(f && put(f.get()) == 1) << file;
  }

  std::unique_ptr<EVP_PKEY, decltype(&::EVP_PKEY_free)> key_;
  std::unique_ptr<X509, decltype(&::X509_free)> x509_;
};

/// A folder with the files of one process. It ends with the object.
class certificate_folder {
public:
  certificate_folder() {
    std::string name = std::filesystem::temp_directory_path() / "troupe-certificates-XXXXXX";
    path_ = ::mkdtemp(name.data());
  }
  ~certificate_folder() { std::filesystem::remove_all(path_); }
  certificate_folder(const certificate_folder&) = delete;

  /// Writes all three files.
  tls_files put(const certificate& own, const certificate& trusted) const {
    own.write(files().certificate);
    own.write_key(files().key);
    trusted.write(files().authority);
    return files();
  }
  tls_files files() const { return {path_ + "/own.pem", path_ + "/own-key.pem", path_ + "/ca.pem"}; }

private:
  std::string path_;
};

} // namespace troupe::net::test
