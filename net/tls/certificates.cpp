#include "net/tls/certificates.hpp"

#include <openssl/err.h>
#include <openssl/x509.h>
#include <openssl/x509_vfy.h>

#include <ctime>
#include <memory>

namespace troupe::net {

namespace {

/// The beginning of what `print` writes.
template <class Print>
std::string printed_by(Print print) {
  constexpr int bytes_max = 256;
  const std::unique_ptr<BIO, decltype(&::BIO_free)> memory{::BIO_new(::BIO_s_mem()), ::BIO_free};
  if (!memory) return {};
  print(memory.get());
  std::string text(bytes_max, '\0');
  const int size = ::BIO_read(memory.get(), text.data(), bytes_max);
  text.resize(size > 0 ? static_cast<std::size_t>(size) : 0);
  // OpenSSL breaks a long serial number into lines.
  std::erase(text, '\n');
  return text;
}

/// These flags escape control characters and all bytes beyond ASCII.
std::string name_text(const X509_NAME* name) {
  return printed_by([name](BIO* to) { ::X509_NAME_print_ex(to, name, 0, XN_FLAG_RFC2253); });
}

} // namespace

std::int64_t unix_time(const ASN1_TIME* time) {
  std::tm parts{};
  return ::ASN1_TIME_to_tm(time, &parts) == 1 ? ::timegm(&parts) : 0;
}

certificate_info describe_certificate(const X509* certificate) {
  return {unix_time(::X509_get0_notAfter(certificate)), name_text(::X509_get_subject_name(certificate)),
          name_text(::X509_get_issuer_name(certificate)),
          printed_by([&](BIO* to) { ::i2a_ASN1_INTEGER(to, ::X509_get0_serialNumber(certificate)); })};
}

std::vector<certificate_info> certificates_in(X509_STORE* store) {
  std::vector<certificate_info> all;
  const auto* objects = ::X509_STORE_get0_objects(store);
  for (int i = 0; i < sk_X509_OBJECT_num(objects); ++i)
    if (const auto* certificate = ::X509_OBJECT_get0_X509(sk_X509_OBJECT_value(objects, i)))
      all.push_back(describe_certificate(certificate));
  return all;
}

result<std::vector<certificate_info>> read_ca_file(const std::string& path) {
  const std::unique_ptr<X509_STORE, decltype(&::X509_STORE_free)> store{::X509_STORE_new(),
                                                                        ::X509_STORE_free};
  const bool loaded = store && ::X509_STORE_load_file(store.get(), path.c_str()) == 1;
  ::ERR_clear_error();
  auto all = loaded ? certificates_in(store.get()) : std::vector<certificate_info>{};
  if (all.empty()) return error{errc::invalid_argument, path + " cannot be read as certificates in PEM"};
  return all;
}

} // namespace troupe::net
