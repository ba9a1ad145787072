#pragma once

#include <spdlog/spdlog.h>

namespace troupe {

/// The name of the logger for audit lines. It has a level of its own, so that `[log] level` loses none.
inline constexpr const char* audit_logger_name = "audit";

/// Logs a line of the audit log (docs/operate/security.md, "Audit"). Any thread.
template <class... Arguments>
void audit(fmt::format_string<Arguments...> text, Arguments&&... arguments) {
  const auto own = spdlog::get(audit_logger_name);
  (own ? own : spdlog::default_logger())
      ->info("audit: {}", fmt::format(text, std::forward<Arguments>(arguments)...));
}

} // namespace troupe
