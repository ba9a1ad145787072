#pragma once

// Keeps an eye on the files with certificates while the node runs, so that renewed ones count without a
// restart, and none expires unannounced.

#include "config/config.hpp"
#include "net/tls/credentials.hpp"
#include "node/ca_expiry.hpp"

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace troupe {

using certificate_list = std::vector<std::shared_ptr<net::tls_credentials>>;

/// One for each port that has TLS. errc::invalid_argument, with a sentence for the operator, if a node cannot
/// work with the files now.
result<certificate_list> read_certificates(const config::settings& config);

/// Times are Unix times in seconds. One thread.
class certificate_watch {
public:
  /// How often to look.
  static constexpr std::int64_t period = 60;

  /// Shows the end of the certificate, and of the CAs, in the metrics.
  certificate_watch(std::shared_ptr<net::tls_credentials> credentials, prometheus::Registry& metrics);

  /// Reads the files again, and logs what an operator has to know.
  void look(std::int64_t now);

private:
  void show_cas(std::int64_t now);

  const std::shared_ptr<net::tls_credentials> credentials_;
  prometheus::Gauge& end_;
  std::int64_t expires_ = 0; ///< as last logged
  expiry_warning warning_;
  std::string problem_; ///< of the files, as last logged
  ca_expiry chain_;
  ca_expiry trusted_;
};

/// The same for `ca_file` of a model, which libcurl reads by itself.
class embedding_ca_watch {
public:
  embedding_ca_watch(const std::string& alias, std::string path, prometheus::Registry& metrics);

  void look(std::int64_t now);

private:
  const std::string setting_;
  const std::string path_;
  std::vector<net::certificate_info> read_; ///< when the file was last usable
  bool usable_ = true;
  ca_expiry trusted_;
};

/// All of a node.
struct certificate_watches {
  std::vector<certificate_watch> ports;
  std::vector<embedding_ca_watch> models;

  void look(std::int64_t now) {
    for (auto& port : ports)
      port.look(now);
    for (auto& model : models)
      model.look(now);
  }
};

} // namespace troupe
