#pragma once

// The view that the operations of one transaction have of the state: they read, write and may refuse.
//
// Writes go into the key space at once, as versions of the next revision, so later operations see them. The
// key space can undo them, with its expiry index, lease counts, key counts and memory accounting. The change
// feed and the embeddings cannot be undone, so their changes wait in a journal until the commit.
//
// Not thread-safe. Nothing else may use the state between the constructor and finish().

#include "command/outcome.hpp"
#include "storage/state/access_table.hpp"
#include "storage/state/key_space.hpp"
#include "storage/state/transaction_limits.hpp"

#include <forward_list>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::storage {

struct state_parts;

/// The keys and operations that it is given must stay valid until finish().
class write_transaction : public transaction_limits {
public:
  /// `budget`: what the compares of `t` have left.
  write_transaction(state_parts& state, const transaction& t, const access_rights& rights,
                    scan_budget budget);
  write_transaction(const write_transaction&) = delete;
  write_transaction& operator=(const write_transaction&) = delete;

  /// Applies and commits a put without a lease, which nothing can refuse, without a journal. Returns whether
  /// the key was absent.
  static bool put_alone(state_parts& state, put_operation& op);

  /// Returns whether keeps_vector() has to decide about this put.
  static bool may_lose_vector(const state_parts& state, const put_operation& op);

  /// With the writes of this transaction. Its revision() is the one before them.
  const key_space& keys() const { return keys_; }
  /// The revision that the writes get.
  revision_t writing() const { return keys_.revision() + 1; }
  /// Whether the result of an operation has to be a hidden_result.
  bool hides(const key_footprint& f) const {
    return is_rich() && rights_.user && !f.reads && !rights_.read.contains(f.keys.start);
  }

  /// Refuses unless the key exists.
  bool require(std::string_view key);
  /// Refuses a put that is to keep the expiry of an absent key: that key has probably just expired.
  bool require_expiry(std::string_view key);
  /// Call before a put. Returns whether the new value gets the vector that a client has stored for the former
  /// one. If that vector would be lost by mistake, finish() refuses.
  bool keeps_vector(const put_operation& op);
  /// Call before a write that sets an expiry. Refuses unless its lease exists and has room for the key.
  bool admit(std::string_view key, const key_end& expiry);
  /// Returns whether the key was absent. `keep_vector`: a client's vector of the former value stays. One that
  /// the nodes have made stays if the embedded text does. `has_same_strings` saves reading both values for
  /// that: the caller knows that they are JSON with the same strings in the same fields.
  bool put(std::string_view key, blob value, media_type type, const key_end& expiry, bool keep_vector,
           bool has_same_strings = false);
  /// Writes `v`, the newest version of the key, once more. It keeps its embedding.
  void rewrite(std::string_view key, const version& v, const key_end& expiry);
  /// Returns whether the key existed.
  bool erase(std::string_view key);
  /// Returns the number of deleted keys. Refuses beyond the limits of command/limits.hpp. Adds their values
  /// to `previous`, unless it is null.
  std::size_t erase_range(std::string_view start, std::string_view end, std::vector<key_value>* previous);
  /// Returns put_embedding_result::accepted.
  bool put_embedding(put_embedding_operation& op);

  /// Commits and returns outcome::applied, or rolls back and returns the refusal.
  outcome finish();
  /// For the audit log: the first ranges in which keys were deleted; empty if there were none.
  std::string describe_erased_ranges() const;
  /// As command_result::foreign_lease.
  bool foreign_lease() const { return foreign_lease_; }

private:
  static constexpr std::size_t described_ranges_max = 8;
  static constexpr std::size_t described_bound_bytes = 256;

  /// What one write means for the change feed and the embeddings.
  struct side_effect {
    /// A rewrite leaves the value as it is, and its stored embedding. An inheriting put keeps its vectors.
    enum class kind { put, inheriting_put, rewrite, erase, erase_own_write, embedding };
    kind what;
    std::string_view key;
    revision_t replaced; ///< mod_revision of the former value; 0: none, or the cluster keeps no vectors
    revision_t revision; ///< of the key space after the write
    put_embedding_operation* embedding = nullptr;
  };
  struct lease_use {
    std::size_t keys = 0;
    std::size_t bytes = 0;
    bool allowed = false;
  };

  /// A refusal must not tell a caller who may only write a key whether it exists, or what its value is. So
  /// such a caller always gets it.
  bool may_read(std::string_view key) const { return !rights_.user || rights_.read.contains(key); }
  static void publish(state_parts& state, const side_effect& effect);
  revision_t before_write(std::string_view key);
  revision_t before_write(const version& replaced);
  lease_use& use_of(lease_id id);
  void record(side_effect::kind what, std::string_view key, revision_t replaced);
  void note_order();

  state_parts& state_;
  key_space& keys_;
  const access_rights& rights_;
  const bool keeps_order_;
  std::vector<side_effect> journal_;
  std::forward_list<std::string> erased_keys_; ///< of ranges, for the journal
  std::size_t erased_ranges_ = 0;              ///< that had keys
  std::string erased_text_;
  std::set<std::string_view> losing_vectors_; ///< keys whose put needs a new vector to follow it
  bool wrote_ = false;
  bool foreign_lease_ = false;
  bool stores_vectors_ = false;

  // Limits count the keys as they were before the transaction: its own deletes make no room.
  std::map<lease_id, lease_use> leases_;                  ///< what they had then, and what admit() has added
  std::size_t ranges_left_ = limits::range_deletions_max; ///< unless it is rich
  std::size_t deletable_keys_ = limits::deleted_range_keys_max;
  std::size_t deletable_bytes_ = limits::deleted_range_bytes_max;
  std::size_t comparable_bytes_ = limits::compared_text_bytes_max;
};

} // namespace troupe::storage
