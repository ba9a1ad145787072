#pragma once

// The state of a node's log and votes that must be on its disk, derived from the batches given to the log
// writer and its reports. It is kept outside of the node and survives its crashes.

#include "actors/messages/wal_writer_messages.hpp"
#include "raft/recovered.hpp"

#include <deque>
#include <map>
#include <string>
#include <variant>

namespace troupe::simulation {

class durable_image {
public:
  const hard_state& state() const { return state_; }
  index_t last() const { return last_; }
  index_t snapshot() const { return snapshot_; }
  /// The last index that an entry or the snapshot covers.
  bool holds(index_t index, term_t term) const;
  bool covers(index_t index) const { return index <= last_ || index <= snapshot_; }

  /// 0: there is no known entry at this index.
  term_t term_at(index_t index) const {
    auto found = terms_.find(index);
    return found == terms_.end() ? term_t{} : found->second;
  }

  /// Batches given to the writer, in this order.
  void given(const raft::persist_batch& batch) { waiting_.emplace_back(batch); }
  void given(const log_reset& reset) { waiting_.emplace_back(reset); }
  /// Reports of the writer.
  void durable(const persisted_notice& notice);
  void durable(const log_reset_done& done);

  /// The node starts with the log it recovered. Returns what is wrong with that log, or an empty string.
  std::string restarted(const raft::recovered* found);
  void apply(const raft::persist_batch& batch);
  void apply(const log_reset& reset);

private:
  hard_state state_;
  index_t last_;
  index_t snapshot_;                ///< entries up to here are known only to be covered by it
  std::map<index_t, term_t> terms_; ///< of the entries up to last_
  std::deque<std::variant<raft::persist_batch, log_reset>> waiting_;
};

} // namespace troupe::simulation
