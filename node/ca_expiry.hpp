#pragma once

// The expiry of each CA certificate in the files of a node, in the metrics and in the log.

#include "net/tls/certificates.hpp"
#include "node/expiry_warning.hpp"

#include <prometheus/family.h>
#include <prometheus/gauge.h>
#include <prometheus/registry.h>

#include <map>
#include <string>
#include <utility>
#include <vector>

namespace troupe {

/// Of the file that one setting names. Times are Unix times in seconds. One thread.
class ca_expiry {
public:
  /// Of a larger bundle, those that expire first are shown.
  static constexpr std::size_t certificates_max = 256;

  /// `setting`: such as "http.tls.client_ca".
  ca_expiry(prometheus::Registry& metrics, std::string setting);

  /// Replaces the certificates, and logs those that expire soon.
  void show(std::vector<net::certificate_info> certificates, std::int64_t now);

private:
  struct shown {
    prometheus::Gauge* gauge = nullptr;
    expiry_warning warning;
  };

  prometheus::Family<prometheus::Gauge>* family_;
  std::string setting_;
  std::map<std::pair<std::string, std::string>, shown> shown_; ///< by subject and serial number
};

} // namespace troupe
