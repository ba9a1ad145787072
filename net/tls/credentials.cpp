#include "net/tls/credentials.hpp"

#include "base/utc_text.hpp"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509.h>
#include <openssl/x509_vfy.h>

#include <algorithm>
#include <array>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <limits>
#include <string_view>
#include <utility>

namespace troupe::net {

namespace {

/// A file, and the key of the cluster file that names it.
struct named_file {
  std::string key;
  std::string path;
};

error unusable(const named_file& file, const std::string& why) {
  return {errc::invalid_argument, file.key + ": " + file.path + " cannot be used: " + why};
}

/// As Windows PowerShell writes files. OpenSSL skips only the byte order mark of UTF-8.
bool is_saved_as_utf16(const std::string& path) {
  std::error_code ignored;
  if (!std::filesystem::is_regular_file(path, ignored)) return false; // a pipe would wait
  std::string mark(2, '\0');
  std::ifstream{path, std::ios::binary}.read(mark.data(), 2);
  return mark == "\xFF\xFE" || mark == "\xFE\xFF";
}

error unusable(const named_file& file) {
  char reason[256];
  ::ERR_error_string_n(::ERR_get_error(), reason, sizeof reason);
  ::ERR_clear_error();
  return unusable(file, is_saved_as_utf16(file.path) ? "it is UTF-16; save it as ASCII or UTF-8" : reason);
}

ca_certificates cas_of(SSL_CTX* settings) {
  ca_certificates out{{}, certificates_in(::SSL_CTX_get_cert_store(settings))};
  STACK_OF(X509)* chain = nullptr;
  ::SSL_CTX_get0_chain_certs(settings, &chain);
  for (int i = 0; i < sk_X509_num(chain); ++i)
    out.chain.push_back(describe_certificate(sk_X509_value(chain, i)));
  return out;
}

struct free_verification {
  void operator()(X509_STORE_CTX* v) const { ::X509_STORE_CTX_free(v); }
};

/// The certificate, and the authorities behind it as far as the files contain them. They belong to `v`.
STACK_OF(X509) * chain_of(SSL_CTX* settings, X509_STORE_CTX* v) {
  STACK_OF(X509)* further = nullptr;
  ::SSL_CTX_get0_chain_certs(settings, &further);
  if (!v || ::X509_STORE_CTX_init(v, ::SSL_CTX_get_cert_store(settings), ::SSL_CTX_get0_certificate(settings),
                                  further) != 1)
    return nullptr;
  // Whether the own authorities trust it is for the other side to say, which may have others.
  ::X509_verify_cert(v);
  ::ERR_clear_error();
  return ::X509_STORE_CTX_get0_chain(v);
}

/// Whether a certificate in the file `path` is one of those in the file `authorities`, or was signed by one.
bool trusts_one_in(const std::string& authorities, const std::string& path) {
  const std::unique_ptr<X509_STORE, decltype(&::X509_STORE_free)> store{::X509_STORE_new(),
                                                                        ::X509_STORE_free};
  const std::unique_ptr<BIO, decltype(&::BIO_free)> file{::BIO_new_file(path.c_str(), "r"), ::BIO_free};
  bool trusted = !store;
  // A file that cannot be read is reported by the port that it belongs to, if there is one.
  const bool readable = store && file && ::X509_STORE_load_file(store.get(), authorities.c_str()) == 1;
  while (readable && !trusted) {
    const std::unique_ptr<X509, decltype(&::X509_free)> one{
        ::PEM_read_bio_X509_AUX(file.get(), nullptr, nullptr, nullptr), ::X509_free};
    if (!one) break;
    const std::unique_ptr<X509_STORE_CTX, free_verification> v{::X509_STORE_CTX_new()};
    const bool begun = v && ::X509_STORE_CTX_init(v.get(), store.get(), one.get(), nullptr) == 1;
    // It may become valid later.
    if (begun) ::X509_STORE_CTX_set_flags(v.get(), X509_V_FLAG_NO_CHECK_TIME | X509_V_FLAG_PARTIAL_CHAIN);
    trusted = !begun || ::X509_verify_cert(v.get()) == 1;
  }
  ::ERR_clear_error();
  return trusted;
}

/// No client may pose as a node, or be taken for a member.
/// Both ports check the same, so that neither takes new files that the other one refuses.
result<void> check_clients_apart(const tls_files& files) {
  const bool for_peers = files.port == tls_port::peer;
  const auto& of_peers = for_peers ? files.authority : files.other_authority;
  const auto& of_clients = for_peers ? files.other_authority : files.authority;
  const std::string advice = "; clients need an authority of their own";
  if (trusts_one_in(of_peers, of_clients))
    return unusable({"tls.ca", of_peers},
                    "it trusts " + of_clients + ", so every client would be a member" + advice);
  // Their clients check the node's certificate by an authority of their choice.
  if (files.port == tls_port::etcd || files.port == tls_port::http) return {};
  for (auto* of_node : {&files.certificate, &files.other_certificate})
    if (trusts_one_in(of_clients, *of_node))
      return unusable({"client_tls.ca", of_clients},
                      "it has signed " + *of_node + ", so a client could pose as a node" + advice);
  return {};
}

result<void> use_key(SSL_CTX* settings, const named_file& key) {
  // OpenSSL would ask at the terminal, or read the standard input, and the node would wait for that.
  bool has_pass_phrase = false;
  ::SSL_CTX_set_default_passwd_cb_userdata(settings, &has_pass_phrase);
  ::SSL_CTX_set_default_passwd_cb(settings, [](char*, int, int, void* asked) {
    *static_cast<bool*>(asked) = true;
    return -1;
  });
  const bool has_key = ::SSL_CTX_use_PrivateKey_file(settings, key.path.c_str(), SSL_FILETYPE_PEM) == 1;
  ::SSL_CTX_set_default_passwd_cb_userdata(settings, nullptr);
  if (has_pass_phrase) return unusable(key, "it has a pass phrase; write a copy without one (openssl pkey)");
  if (!has_key) return unusable(key);
  // OpenSSL has compared the two only if they are of the same algorithm.
  if (::SSL_CTX_check_private_key(settings) == 1) return {};
  ::ERR_clear_error();
  return unusable(key, "it is not the key of the certificate");
}

/// The earliest end of the own certificate and of its authorities, all of which have to be valid now.
result<std::int64_t> end_of_chain(SSL_CTX* settings, const named_file& own, const named_file& authority) {
  const std::unique_ptr<X509_STORE_CTX, free_verification> verification{::X509_STORE_CTX_new()};
  auto* chain = chain_of(settings, verification.get());
  if (!chain) return error{errc::invalid_argument, "OpenSSL cannot be used"};
  const int in_own_file = std::max(1, ::X509_STORE_CTX_get_num_untrusted(verification.get()));
  const std::int64_t now = std::time(nullptr);
  auto earliest = std::numeric_limits<std::int64_t>::max();
  for (int i = 0; i < sk_X509_num(chain); ++i) {
    const auto* certificate = sk_X509_value(chain, i);
    const auto& file = i < in_own_file ? own : authority;
    const auto begins = unix_time(::X509_get0_notBefore(certificate));
    const auto ends = unix_time(::X509_get0_notAfter(certificate));
    if (now > ends) return unusable(file, "it expired at " + utc_text(ends));
    if (now < begins) return unusable(file, "it is not valid before " + utc_text(begins));
    earliest = std::min(earliest, ends);
  }
  return earliest;
}

/// `offered` has names with their lengths before them, which OpenSSL has checked.
int select_protocol(SSL* connection, const unsigned char** chosen, unsigned char* chosen_size,
                    const unsigned char* offered, unsigned size, void*) {
  const auto* spoken = static_cast<const char*>(SSL_get_app_data(connection));
  if (!spoken) return SSL_TLSEXT_ERR_NOACK;
  for (std::string_view rest{spoken}; !rest.empty();) {
    const auto name = rest.substr(0, rest.find(','));
    rest.remove_prefix(std::min(name.size() + 1, rest.size()));
    for (unsigned at = 0; at < size; at += 1 + offered[at]) {
      if (std::string_view{reinterpret_cast<const char*>(offered + at + 1), offered[at]} != name) continue;
      *chosen = offered + at + 1;
      *chosen_size = offered[at];
      return SSL_TLSEXT_ERR_OK;
    }
  }
  return SSL_TLSEXT_ERR_ALERT_FATAL;
}

/// A resumed session shows no certificate, and that of a client has to be valid when a connection begins.
bool resumes_sessions(const tls_files& files) {
  return (files.port == tls_port::http || files.port == tls_port::etcd) && files.authority.empty();
}

/// A resumed session gets no new ticket, so that a client checks the certificate again when its ticket ends.
SSL_TICKET_RETURN on_ticket(SSL*, SSL_SESSION*, const unsigned char*, std::size_t, SSL_TICKET_STATUS status,
                            void*) {
  const bool valid = status == SSL_TICKET_SUCCESS || status == SSL_TICKET_SUCCESS_RENEW;
  return valid ? SSL_TICKET_RETURN_USE : SSL_TICKET_RETURN_IGNORE_RENEW;
}

void set_resumption(SSL_CTX* settings, bool resumes) {
  ::SSL_CTX_set_session_cache_mode(settings, SSL_SESS_CACHE_OFF); // clients keep them, as tickets
  ::SSL_CTX_set_num_tickets(settings, resumes ? 1 : 0);
  if (!resumes) ::SSL_CTX_set_options(settings, SSL_OP_NO_TICKET);
  ::SSL_CTX_set_session_ticket_cb(settings, nullptr, on_ticket, nullptr);
  // The key of tickets would decrypt recorded sessions of TLS 1.2. TLS 1.3 exchanges new keys.
  ::SSL_CTX_set_not_resumable_session_callback(
      settings, [](SSL* connection, int) { return ::SSL_version(connection) < TLS1_3_VERSION ? 1 : 0; });
}

/// Tickets stay valid as long as the certificate is the same. If this fails, clients only shake hands anew.
void keep_ticket_keys(SSL_CTX* before, SSL_CTX* now) {
  if (::X509_cmp(::SSL_CTX_get0_certificate(before), ::SSL_CTX_get0_certificate(now)) != 0) return;
  std::array<unsigned char, 80> keys{}; // the name, and those of HMAC and AES
  if (SSL_CTX_get_tlsext_ticket_keys(before, keys.data(), keys.size()) == 1)
    SSL_CTX_set_tlsext_ticket_keys(now, keys.data(), keys.size());
  ::OPENSSL_cleanse(keys.data(), keys.size());
}

} // namespace

result<tls_credentials::content> tls_credentials::read_files(const tls_files& files) {
  const std::string table = table_of(files.port);
  const bool mutual = files.port == tls_port::peer || files.port == tls_port::client;
  const named_file own{table + ".certificate", files.certificate};
  const named_file authority{table + "." + ca_key_of(files.port), files.authority};
  ::ERR_clear_error();
  content out{std::unique_ptr<SSL_CTX, free_ssl>{::SSL_CTX_new(::TLS_method())}};
  auto* settings = out.settings.get();
  if (!settings) return error{errc::invalid_argument, "OpenSSL cannot be used"};
  if (::SSL_CTX_use_certificate_chain_file(settings, own.path.c_str()) != 1) return unusable(own);
  if (auto used = use_key(settings, {table + ".key", files.key}); !used) return used.error();
  if (mutual || !authority.path.empty()) {
    if (::SSL_CTX_load_verify_locations(settings, authority.path.c_str(), nullptr) != 1)
      return unusable(authority);
    // An intermediate CA is trusted without its root, as curl and Go trust it.
    ::X509_STORE_set_flags(::SSL_CTX_get_cert_store(settings), X509_V_FLAG_PARTIAL_CHAIN);
    ::SSL_CTX_set_verify(settings, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
    if (files.on_refusal && !report_refusals(settings, files.on_refusal))
      return error{errc::invalid_argument, "OpenSSL cannot be used"};
    // Browsers and Java choose among their certificates by these names.
    if (!mutual) ::SSL_CTX_set_client_CA_list(settings, ::SSL_load_client_CA_file(authority.path.c_str()));
  }
  ::SSL_CTX_set_alpn_select_cb(settings, select_protocol, nullptr);
  ::SSL_CTX_set_min_proto_version(settings, TLS1_2_VERSION);
  // For TLS 1.2, what TLS 1.3 always has: forward secrecy and authenticated encryption (RFC 9325,
  // section 4.2).
  ::SSL_CTX_set_cipher_list(settings, "ECDHE+AESGCM:ECDHE+CHACHA20");
  ::SSL_CTX_set_options(settings, SSL_OP_NO_RENEGOTIATION);
  set_resumption(settings, resumes_sessions(files));

  const auto expires = end_of_chain(settings, own, authority);
  if (!expires) return expires.error();
  if (auto apart = check_clients_apart(files); !apart) return apart.error();
  out.expires = *expires;
  out.cas = cas_of(settings);
  return out;
}

result<std::shared_ptr<tls_credentials>> tls_credentials::read(tls_files files) {
  auto content = read_files(files);
  if (!content) return content.error();
  return std::shared_ptr<tls_credentials>{new tls_credentials{std::move(files), std::move(*content)}};
}

result<void> tls_credentials::refresh() {
  auto content = read_files(files_);
  if (!content) return content.error();
  const std::lock_guard guard{lock_};
  keep_ticket_keys(now_.settings.get(), content->settings.get());
  now_ = std::move(*content);
  return {};
}

ssl_pointer tls_credentials::new_connection(const char* alpn) const {
  const std::lock_guard guard{lock_};
  ssl_pointer made{::SSL_new(now_.settings.get())};
  if (made && alpn && SSL_set_app_data(made.get(), alpn) != 1) made.reset();
  return made;
}

ca_certificates tls_credentials::cas() const {
  const std::lock_guard guard{lock_};
  return now_.cas;
}

std::int64_t tls_credentials::expires() const {
  const std::lock_guard guard{lock_};
  return now_.expires;
}

} // namespace troupe::net
