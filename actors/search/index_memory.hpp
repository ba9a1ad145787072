#pragma once

// Keys come before indexes: decides when the indexer gives its indexes up for lack of memory, and when it
// builds them again.

#include "actors/node_memory.hpp"
#include "base/ids.hpp"

#include <memory>
#include <optional>
#include <utility>

namespace troupe {

/// Returns whether `further_bytes` more fit into the memory, and no snapshot needs the room of the indexes.
/// May block, as node_memory::fits() does.
inline bool has_room_for_indexes(node_memory& memory, std::uint64_t further_bytes) {
  return !memory.snapshot_needs_room && memory.fits(further_bytes);
}

/// Measures the memory now and then while values are indexed. Each thread that indexes has its own.
class indexing_meter {
public:
  explicit indexing_meter(std::shared_ptr<node_memory> memory) : memory_(std::move(memory)) {}

  /// Returns false if the indexes have to be given up. Call it before indexing `bytes`. It measures only once
  /// in 64 KiB, and returns true in between.
  bool may_index(std::uint64_t bytes) {
    constexpr std::uint64_t bytes_between_measurements = 64 << 10;
    unmeasured_ += bytes;
    if (unmeasured_ < bytes_between_measurements) return true;
    unmeasured_ = 0;
    return has_room_for_indexes(*memory_, bytes);
  }

private:
  std::shared_ptr<node_memory> memory_;
  std::uint64_t unmeasured_ = 0;
};

/// Remembers whether the indexes are given up for lack of memory, and decides when to build them again.
class index_memory {
public:
  /// What decides the size of the indexes, besides the values.
  struct settings {
    index_t collections; ///< the version of the collection table
    model_id model;

    friend bool operator==(const settings&, const settings&) = default;
  };

  explicit index_memory(std::shared_ptr<node_memory> memory) : memory_(std::move(memory)) {}

  /// Measures the memory, and returns whether the indexes may stay.
  bool may_grow() { return has_room_for_indexes(*memory_, 0); }

  /// Records that the indexes were given up with the settings `now`. `were_new`: they were being built from
  /// nothing, so they do not fit at all, unless a snapshot took the room. Otherwise a second attempt may
  /// succeed: old indexes keep deleted words, and a changed collection has two.
  void given_up(bool were_new, settings now) {
    shortage_ = {were_new && !memory_->snapshot_needs_room, memory_->data_bytes, now};
  }
  /// Returns true from given_up() until try_again() succeeds.
  bool is_short() const { return shortage_.has_value(); }
  /// Ends the shortage and returns true if the indexes are to be built again. Call it about once a second.
  /// Returns false without a shortage, and while a snapshot needs the room. An attempt stops writes for a
  /// while, so indexes that did not fit at all are tried again only with other settings or a tenth less data.
  bool try_again(settings now) {
    if (!shortage_ || memory_->snapshot_needs_room) return false;
    if (shortage_->lasts && now == shortage_->with && memory_->data_bytes >= shortage_->data_bytes / 10 * 9)
      return false;
    shortage_.reset();
    return true;
  }

  /// Reports the state of the indexes to node_memory. `indexed` is the log index that they have reached, or
  /// none if they keep no documents. `ready` is ignored during a shortage.
  void publish(bool ready, std::optional<index_t> indexed) {
    memory_->indexed = indexed ? indexed->value : UINT64_MAX;
    if (shortage_)
      memory_->indexes = shortage_->lasts ? index_state::missing : index_state::building;
    else
      memory_->indexes = ready ? index_state::ready : index_state::building;
  }

private:
  struct shortage {
    bool lasts = false;           ///< the indexes do not fit at all, so trying again at once is useless
    std::uint64_t data_bytes = 0; ///< node_memory::data_bytes when they were given up
    settings with;
  };

  std::shared_ptr<node_memory> memory_;
  std::optional<shortage> shortage_;
};

} // namespace troupe
