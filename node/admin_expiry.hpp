#pragma once

// An administrator without a password cannot get a token after its last one has expired.

#include "actors/raft/raft_actor.hpp"
#include "node/expiry_warning.hpp"

#include <prometheus/gauge.h>
#include <prometheus/registry.h>

#include <map>
#include <optional>
#include <string>

namespace troupe {

/// Shows the next such expiry in the metrics and in the log. One that has passed counts only if no
/// administrator can log in any more. Times are Unix times in seconds. One thread at a time.
class admin_expiry {
public:
  explicit admin_expiry(prometheus::Registry& metrics);

  void show(const raft_report& report, std::int64_t now);

private:
  void read(const storage::access_table& table);

  prometheus::Gauge& gauge_;
  index_t version_;                                 ///< of the table that was read
  std::map<std::int64_t, std::string> last_tokens_; ///< their users, by expiry
  bool has_password_ = false;                       ///< an administrator has one
  /// The end of the log when a leader was first known. Older tables of a replayed log are not worth a
  /// warning.
  std::optional<index_t> current_from_;
  expiry_warning warning_;
};

} // namespace troupe
