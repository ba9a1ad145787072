#include "node/certificate_watch.hpp"

#include "base/utc_text.hpp"
#include "net/frontend/registered.hpp"
#include "node/refusal_log.hpp"

#include <spdlog/spdlog.h>

#include <ctime>
#include <utility>

namespace troupe {

namespace {

std::string setting_of(net::tls_port port, const char* key) {
  return std::string{net::table_of(port)} + "." + key;
}

prometheus::Gauge& expiry_gauge(prometheus::Registry& metrics, net::tls_port port) {
  if (port == net::tls_port::client)
    return net::gauge(metrics, "troupe_client_tls_certificate_expiry_timestamp_seconds",
                      "Unix time at which the certificate of the client port expires");
  if (port == net::tls_port::etcd)
    return net::gauge(metrics, "troupe_etcd_tls_certificate_expiry_timestamp_seconds",
                      "Unix time at which the certificate of the etcd port expires");
  if (port == net::tls_port::http)
    return net::gauge(
        metrics, "troupe_http_tls_certificate_expiry_timestamp_seconds",
        "Unix time at which the certificate for HTTPS expires, or one of its chain if that is earlier");
  return net::gauge(metrics, "troupe_tls_certificate_expiry_timestamp_seconds",
                    "Unix time at which the certificate for peers expires, or its CA if that is earlier");
}

} // namespace

result<certificate_list> read_certificates(const config::settings& config) {
  certificate_list all;
  for (auto& [files, port] : {std::pair{config.tls, net::tls_port::peer},
                              {config.gateway.tls, net::tls_port::http},
                              {config.client_tls, net::tls_port::client},
                              {config.etcd_port.tls, net::tls_port::etcd}}) {
    if (!files) continue;
    net::tls_files named{files->certificate, files->key, files->ca, port};
    if (const auto& other = port == net::tls_port::peer ? config.client_tls : config.tls; other) {
      named.other_certificate = other->certificate;
      named.other_authority = other->ca;
    }
    named.on_refusal = [log = std::make_shared<refusal_log>(net::table_of(port))](const std::string& why) {
      log->add(why, refusal_log::clock::now());
    };
    auto read = net::tls_credentials::read(std::move(named));
    if (!read) return read.error();
    all.push_back(std::move(*read));
  }
  return all;
}

certificate_watch::certificate_watch(std::shared_ptr<net::tls_credentials> credentials,
                                     prometheus::Registry& metrics)
    : credentials_(std::move(credentials)), end_(expiry_gauge(metrics, credentials_->port())),
      chain_(metrics, setting_of(credentials_->port(), "certificate")),
      trusted_(metrics, setting_of(credentials_->port(), net::ca_key_of(credentials_->port()))) {
  // Before anybody reads the metrics: an end at 0 would raise an alert.
  end_.Set(static_cast<double>(credentials_->expires()));
  show_cas(std::time(nullptr));
}

void certificate_watch::show_cas(std::int64_t now) {
  auto cas = credentials_->cas();
  chain_.show(std::move(cas.chain), now);
  trusted_.show(std::move(cas.trusted), now);
}

void certificate_watch::look(std::int64_t now) {
  const auto table = net::table_of(credentials_->port());
  const auto read = credentials_->refresh();
  const auto problem = read ? std::string{} : read.error().detail;
  if (std::exchange(problem_, problem) != problem && !read)
    spdlog::error("{}: {}. New connections use the previously loaded files", table, problem);
  const auto expires = credentials_->expires();
  if (std::exchange(expires_, expires) != expires) {
    spdlog::info("{}: the certificate is valid until {}", table, utc_text(expires));
    end_.Set(static_cast<double>(expires));
  }
  show_cas(now);
  if (!warning_.is_due(expires, now)) return;
  if (now > expires)
    spdlog::error("{}: the certificate expired at {}: new connections fail", table, utc_text(expires));
  else
    spdlog::warn("{}: the certificate expires in {} days, at {}: renew it (docs/operate/security.md, "
                 "\"Certificates\")",
                 table, (expires - now) / expiry_warning::day, utc_text(expires));
}

embedding_ca_watch::embedding_ca_watch(const std::string& alias, std::string path,
                                       prometheus::Registry& metrics)
    : setting_(config::model_section(alias) + ".ca_file"), path_(std::move(path)),
      trusted_(metrics, setting_) {
  look(std::time(nullptr));
}

void embedding_ca_watch::look(std::int64_t now) {
  auto read = net::read_ca_file(path_);
  if (std::exchange(usable_, read.has_value()) && !read)
    spdlog::error("{}: {}", setting_, read.error().detail);
  if (read) read_ = std::move(*read);
  trusted_.show(read_, now);
}

} // namespace troupe
