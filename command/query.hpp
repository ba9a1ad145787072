#pragma once

// Reads of the key space. They are not written to the log.

#include "base/compiled_variant.hpp"
#include "command/transaction.hpp"

#include <algorithm>
#include <optional>

namespace troupe {

struct get_query {
  std::string key;
  std::optional<revision_t> at; ///< none: the newest
  bool vectors = false;         ///< asks for query_result::vectors

  friend bool operator==(const get_query&, const get_query&) = default;
};

/// Whether a range_query asks for query_result::count.
enum class count_mode : std::uint8_t { none = 0, with_items = 1, only = 2 };

/// Keys k with start <= k < end (empty end: no upper bound), in byte order.
struct range_query {
  std::string start;
  std::string end;
  std::uint32_t limit = 1000;            ///< items, at least 1
  std::uint32_t bytes_max = 1024 * 1024; ///< of keys and values; the first item is returned in any case
  bool keys_only = false;
  bool reverse = false; ///< from the largest key down
  std::optional<revision_t> at;
  count_mode count = count_mode::none;
  // A page that is sorted by something else than the key cannot be continued.
  sort_target sort = sort_target::key;
  revision_filter filter = {}; ///< does not change the count
  bool vectors = false;        ///< as in get_query; they count towards bytes_max
  /// With `vectors`: those that the cluster has made are left out. Part of feature level 25.
  bool only_client_vectors = false;
  /// `at` is only that of an earlier page. A caller who may not read old revisions gets the newest. Never
  /// encoded.
  bool continues = false;

  /// Whether it may have to visit many more keys than it returns.
  bool scans() const { return sort != sort_target::key || filter != revision_filter{}; }
  friend bool operator==(const range_query&, const range_query&) = default;
};

/// Which leases exist.
struct lease_query {
  /// These; empty: all after `after`, ascending by id, at most limits::leases_at_once_max.
  std::vector<lease_id> ids;
  lease_id after;
  /// Asks for lease_status::left_ms, which only the leader knows.
  bool with_time_left = false;
  /// Leases have no history.
  static constexpr std::optional<revision_t> at{};

  friend bool operator==(const lease_query&, const lease_query&) = default;
};

/// The keys that hang on a lease, in byte order, without their values.
struct lease_keys_query {
  lease_id lease;
  std::string after;          ///< only keys behind this one
  std::uint32_t limit = 1000; ///< at least 1
  static constexpr std::optional<revision_t> at{};

  friend bool operator==(const lease_keys_query&, const lease_keys_query&) = default;
};

/// A range in which keys are grouped into directories. A key belongs to one if `delimiter` occurs in it
/// behind its first `prefix_bytes` bytes; the directory is the key up to and with that occurrence.
struct directory_query {
  std::string start;
  std::string end; ///< empty: no upper bound
  std::uint32_t prefix_bytes = 0;
  std::string delimiter;                 ///< empty: no key belongs to a directory
  std::uint32_t limit = 1000;            ///< of keys and directories together, at least 1
  std::uint32_t bytes_max = 1024 * 1024; ///< as in range_query
  bool keys_only = false;
  /// Only the counts of the newest revision are at hand.
  static constexpr std::optional<revision_t> at{};

  friend bool operator==(const directory_query&, const directory_query&) = default;
};

/// The versions of a key that the history still has, newest first.
struct versions_query {
  std::string key;
  std::optional<revision_t> before;      ///< only those that were written earlier
  std::uint32_t limit = 1000;            ///< of values and deletions together, at least 1
  std::uint32_t bytes_max = 1024 * 1024; ///< as in range_query
  bool keys_only = false;
  static constexpr std::optional<revision_t> at{};

  friend bool operator==(const versions_query&, const versions_query&) = default;
};

using query =
    compiled_variant<get_query, range_query, lease_query, lease_keys_query, directory_query, versions_query>;

bool asks_for_vectors(const query& q);

/// The smallest key that is larger than every key with this prefix; empty when there is none (all 0xff).
std::string prefix_end(std::string_view prefix);
/// Narrows the range from `start` to `end` (empty: no upper bound) to the keys with this prefix. If there are
/// none, the range becomes empty: start == end.
void narrow_to_prefix(std::string& start, std::string& end, std::string_view prefix);

enum class query_outcome : std::uint8_t {
  ok = 0,
  compacted = 1, ///< the revision asked for is older than `compacted`
  future = 2,    ///< the revision asked for does not exist yet
  too_large = 3, ///< sorting or filtering would visit more than limits::scanned_keys_max keys
};

/// When a key of an answer ends.
struct item_end {
  std::uint32_t item = 0; ///< its place in query_result::items
  /// What is left of its time, at least 0. The key is there until the cluster has removed it. 0 if it hangs
  /// on a lease.
  std::int64_t left_ms = 0;
  lease_id lease;

  friend bool operator==(const item_end&, const item_end&) = default;
};

/// The vectors of a value in an answer.
struct item_vectors {
  blob vectors; ///< for decode_vectors (command/vectors.hpp); empty: it has none
  /// The key has been written since, and the history keeps no vectors: whether this value had one is unknown.
  bool superseded = false;
  bool from_client = false; ///< and not made by the cluster's model

  friend bool operator==(const item_vectors&, const item_vectors&) = default;
};

struct key_directory {
  std::string prefix;
  std::uint64_t keys = 0; ///< within the range that was asked for, at any depth; at least 1

  friend bool operator==(const key_directory&, const key_directory&) = default;
};

struct key_deletion {
  revision_t revision;
  bool expired = false;

  friend bool operator==(const key_deletion&, const key_deletion&) = default;
};

/// Upper bounds for the revisions at which a range was written, up to the compacted one.
struct write_bounds {
  revision_t last_put;
  revision_t last_deletion;

  friend bool operator==(const write_bounds&, const write_bounds&) = default;
};

struct query_result {
  query_outcome code = query_outcome::ok;
  revision_t revision;  ///< the revision that was read
  revision_t compacted; ///< oldest revision that can still be read
  std::vector<key_value> items;
  bool more = false; ///< the range has more items than limit or bytes_max allowed
  /// Of those items that end by themselves, ascending; at an older revision, the ends that they had then.
  std::vector<item_end> ends = {};
  std::vector<lease_status> leases = {}; ///< answers a lease_query
  /// If a range_query asked for it: the number of all keys from its start to its end, at `revision`.
  std::optional<std::uint64_t> count = {};
  std::vector<key_directory> directories = {}; ///< answers a directory_query, ascending
  /// With `more`, where a directory_query goes on. The work for a page is bounded, so it may be short or
  /// empty.
  std::string next_start = {};
  std::vector<key_deletion> deletions = {}; ///< answers a versions_query, newest first
  std::vector<item_vectors> vectors = {};   ///< if they were asked for: one for each item
  // These stay within the node, and are never encoded.
  revision_t compacted_by_client = {};               ///< as compact_history::keep_changes has recorded it
  std::optional<write_bounds> compacted_writes = {}; ///< for local_options::resumes_from; none: unknown
  revision_t changes_kept_after = {};                ///< `compacted`, or one less after a client's compaction

  /// Null if the item at this place lasts.
  const item_end* end_of(std::size_t item) const {
    const auto found = std::ranges::lower_bound(ends, item, {}, &item_end::item);
    return found != ends.end() && found->item == item ? &*found : nullptr;
  }

  /// Null if vectors were not asked for.
  const item_vectors* vectors_of(std::size_t item) const {
    return item < vectors.size() ? &vectors[item] : nullptr;
  }

  friend bool operator==(const query_result&, const query_result&) = default;
};

} // namespace troupe
