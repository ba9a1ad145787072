#include "node/ca_expiry.hpp"

#include "base/utc_text.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>

namespace troupe {

ca_expiry::ca_expiry(prometheus::Registry& metrics, std::string setting)
    : family_(&prometheus::BuildGauge()
                   .Name("troupe_ca_expiry_timestamp_seconds")
                   .Help("Unix time at which a CA certificate in the file of this setting expires")
                   .Register(metrics)),
      setting_(std::move(setting)) {}

void ca_expiry::show(std::vector<net::certificate_info> certificates, std::int64_t now) {
  std::ranges::sort(certificates);
  if (certificates.size() > certificates_max) certificates.resize(certificates_max);
  auto former = std::exchange(shown_, {});
  for (const auto& one : certificates) {
    const std::pair name{one.subject, one.serial};
    if (shown_.contains(name)) continue;
    shown_.insert(former.extract(name));
    auto& [gauge, warning] = shown_[name];
    const auto expires = static_cast<double>(one.expires);
    // With its value from the beginning: 0 would raise an alert.
    if (!gauge)
      gauge =
          &family_->Add({{"setting", setting_}, {"subject", one.subject}, {"serial", one.serial}}, expires);
    gauge->Set(expires);
    if (!warning.is_due(one.expires, now)) continue;
    if (now > one.expires)
      spdlog::error("{}: the CA \"{}\" (serial {}) expired at {}: certificates that rely on it are refused",
                    setting_, one.subject, one.serial, utc_text(one.expires));
    else
      spdlog::warn(
          "{}: the CA \"{}\" (serial {}) expires in {} days, at {}: replace it, or remove it if it is unused",
          setting_, one.subject, one.serial, (one.expires - now) / expiry_warning::day,
          utc_text(one.expires));
  }
  for (const auto& gone : former)
    family_->Remove(gone.second.gauge);
}

} // namespace troupe
