#pragma once

// Collects from the stream which rows have to be read again. Pure.

#include "client/follow/source.hpp"

#include <map>

namespace troupe::follow {

struct changed_rows {
  /// For each join of the source: the values of its columns in the rows that have changed.
  std::vector<std::set<text_row>> by_join;
  bool concerns_all = false;                 ///< Any row may have changed, as after TRUNCATE.
  bool may_be_redefined = false;             ///< The definition of a table may have changed.
  std::set<std::uint32_t> transactions = {}; ///< Rows may be read only once all of these are visible.
  std::int64_t first_commit_unix_ms = 0;     ///< of those transactions
  std::size_t bytes = 0;                     ///< about what the values and the transactions take

  bool empty() const { return transactions.empty(); }
};

/// The joins must outlive it.
class change_collector {
public:
  /// The stream begins at `start`.
  change_collector(std::span<const join> joins, log_position start);

  void add(const stream::message& message);
  const changed_rows& changes() const { return changes_; }
  /// Returns the changes so far, and forgets them.
  changed_rows take();
  /// Returns the position before which all commits have been added whole.
  log_position received() const { return received_; }
  bool is_within_transaction() const { return open_.has_value(); }

private:
  /// Says where a table has the columns of a join.
  struct joined_columns {
    std::size_t join = 0;
    std::vector<std::size_t> places; ///< empty: its changes do not tell which rows they concern
  };

  void note(const stream::keepalive& message);
  void note(const stream::begin& message) { open_ = message; }
  void note(const stream::commit& message);
  void note(const stream::relation& message);
  void note(const stream::row_change& message);
  void note(const stream::truncate& message);
  void note(const stream::remark& /*message*/) {}
  void note_transaction();

  std::span<const join> joins_;
  std::map<relation_id, std::vector<joined_columns>> tables_;
  std::optional<stream::begin> open_;
  log_position received_;
  changed_rows changes_;
};

} // namespace troupe::follow
