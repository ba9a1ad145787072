#pragma once

#include "command/outcome.hpp"
#include "command/query.hpp"
#include "storage/state/value_test.hpp"

#include <memory>
#include <optional>
#include <variant>

namespace troupe::storage {

class history_hold;
class state_machine;

/// A read of a range, or a transaction that only reads, that goes in steps. Its result is that of the state
/// in which it began: entries may be applied between two steps, and what they compact stays until it ends.
/// It belongs to the thread of its state machine, and cannot go on in another one.
class long_read {
public:
  using result = std::variant<query_result, command_result>;

  /// `now_ms` is as in state_machine::run(). With `pages`, the range is read at the revision that this holds,
  /// and without expiries or vectors. `is_shown` is as for a range_page.
  long_read(const state_machine& machine, const range_query& q, std::int64_t now_ms,
            const history_hold* pages, const value_test& is_shown = {});
  /// Precondition: the transaction only reads.
  long_read(const state_machine& machine, std::shared_ptr<const transaction> t);
  long_read(long_read&&) noexcept;
  long_read& operator=(long_read&&) noexcept;
  ~long_read();

  /// Returns the result after the last step.
  std::optional<result> advance(const state_machine& machine, work_budget& step);

private:
  struct progress;
  std::unique_ptr<progress> progress_;
};

} // namespace troupe::storage
