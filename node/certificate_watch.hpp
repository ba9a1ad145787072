#pragma once

// Keeps an eye on the files of [tls] and [http.tls] while the node runs, so that renewed ones count without a
// restart.

#include "config/config.hpp"
#include "net/tls/credentials.hpp"

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace prometheus {
class Gauge;
class Registry;
} // namespace prometheus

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
  /// So long before its end, and then once a day, the log warns that the certificate ends.
  static constexpr std::int64_t warning_time = 21 * 86'400;

  /// Shows the end of the certificate in the metrics.
  certificate_watch(std::shared_ptr<net::tls_credentials> credentials, prometheus::Registry& metrics);

  /// Reads the files again, and logs what an operator has to know.
  void look(std::int64_t now);

private:
  const std::shared_ptr<net::tls_credentials> credentials_;
  prometheus::Gauge& end_;
  std::int64_t expires_ = 0;      ///< as last logged
  std::int64_t next_warning_ = 0; ///< of the end
  std::string problem_;           ///< of the files, as last logged
};

} // namespace troupe
