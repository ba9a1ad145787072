#pragma once

#include "base/ids.hpp"
#include "command/collection_table.hpp"
#include "command/request.hpp"
#include "storage/state/access_table.hpp"

#include <atomic>
#include <mutex>

namespace troupe {

/// The id of the cluster that this process belongs to, for those who put it on answers. It is learned once,
/// before the first request can be answered, and never changes. One thread sets it; any thread may read it.
class known_cluster {
public:
  /// Without effect once the id is known.
  void set(cluster_id id) {
    if (!id || known_.load(std::memory_order_relaxed)) return;
    id_ = id;
    known_.store(true, std::memory_order_release);
  }
  /// None while the cluster forms.
  cluster_id get() const { return known_.load(std::memory_order_acquire) ? id_ : cluster_id{}; }

  /// Unlike the id, these change.
  void set_leader(leader_state now) { leader_.store(now, std::memory_order_relaxed); }
  leader_state leader() const { return leader_.load(std::memory_order_relaxed); }
  /// Of the last applied entry. It is set before anything is answered from that entry.
  void set_term(term_t now) { term_.store(now, std::memory_order_relaxed); }
  term_t term() const { return term_.load(std::memory_order_relaxed); }

  /// Says which values are embedded, and by which model.
  struct embedded_values {
    collection_table collections;
    bool has_model = false; ///< the cluster has one
  };
  void set_embedded(const collection_table& collections, bool has_model) {
    // The only thread that writes may read without the lock.
    if (collections.version() == embedded_.collections.version() && has_model == embedded_.has_model) return;
    const std::scoped_lock lock{mutex_};
    embedded_ = {collections, has_model};
  }
  embedded_values embedded() const {
    const std::scoped_lock lock{mutex_};
    return embedded_;
  }

  /// A copy of the table by which the Raft actor admits requests. It may be a moment behind.
  void set_access(const storage::access_table& table) {
    if (table.version() == access_.version()) return;
    const std::scoped_lock lock{mutex_};
    access_ = table;
  }
  storage::access_table access() const {
    const std::scoped_lock lock{mutex_};
    return access_;
  }

private:
  mutable std::mutex mutex_; ///< guards access_ and embedded_
  storage::access_table access_;
  embedded_values embedded_;
  std::atomic<term_t> term_;
  std::atomic<leader_state> leader_{leader_state::awaited};
  cluster_id id_;
  std::atomic<bool> known_{false};
};

} // namespace troupe
