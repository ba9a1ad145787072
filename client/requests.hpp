#pragma once

// What a program asks a cluster through the client, and the results. The blocking client takes them as
// arguments, the store actor as messages. The other requests and results are in command/request.hpp:
// search_request, status_request, snapshot_now_request, backup_request,
// transfer_request and member_request.

#include "command/request.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace troupe::client {

/// Conditions for a write. If one does not hold, nothing is written and the request fails with
/// failure_kind::conflict.
struct condition {
  std::optional<revision_t> mod_revision = {}; ///< the key was last written at this revision
  bool absent = false;                         ///< the key does not exist
};

struct read_options {
  consistency mode = consistency::linearizable;
  std::optional<revision_t> at = {}; ///< nullopt: the newest
  bool vectors = false;              ///< of get(): asks for get_done::vectors
};

struct put_request {
  std::string key;
  blob value = {};
  media_type type = media_type::bytes;
  condition when = {};
  /// The node embeds the value before it is written, so semantic search finds it as soon as the request is
  /// answered.
  bool embed = false;
  /// When the key ends by itself: key_end::after(30'000) ms, key_end::with(lease), or key_end::kept().
  key_end end = {};
  bool previous = false; ///< asks for put_done::previous, which needs read permission
  // A put that changes a value with a client's vector fails with failure_kind::conflict, unless it has one of
  // these.
  bool keep_vector = false; ///< that vector stays
  bool drop_vector = false; ///< it goes
};
struct put_done {
  revision_t revision;
  bool created = false; ///< the key was absent before
  /// `created` and `previous` say nothing: the user may not read the key, or the previous value was too large
  /// to be remembered for a retry.
  bool withheld = false;
  std::vector<std::string> warnings = {}; ///< for people: what was probably not meant
  std::optional<key_value> previous = {};
};

struct get_request {
  std::string key;
  read_options options = {};
};
struct get_done {
  std::optional<key_value> found;
  revision_t revision; ///< the revision that was read
  /// If the key ends by itself: what is left of its time, or its lease. Known for the newest revision only.
  std::optional<item_end> end = {};
  std::optional<item_vectors> vectors = {}; ///< if they were asked for, and the key was found
};

enum class patch_format : std::uint8_t {
  merge_patch, ///< RFC 7396; an absent key is created
  json_patch,  ///< RFC 6902, and `incr`; needs feature level 30
};

/// Changes a JSON value atomically. The key keeps its expiry and a client's vector. failure_kind::conflict if
/// the value is no JSON; for a JSON Patch also if the key is absent, a `test` fails or a path does not fit.
struct patch_request {
  std::string key;
  blob patch;
  condition when = {};
  patch_format format = patch_format::merge_patch;
};
struct patch_done {
  revision_t revision;
  bool created = false;                   ///< the key was absent before
  std::vector<std::string> warnings = {}; ///< as in put_done
};

/// Gives a key another end, and leaves its value.
struct touch_request {
  std::string key;
  std::optional<key_end> end = {}; ///< required; key_end{} removes the expiry
};
struct touch_done {
  revision_t revision;
  bool found = false; ///< the key exists
};

struct erase_request {
  std::string key;
  condition when = {};
  bool previous = false; ///< asks for erase_done::previous
};
struct erase_done {
  revision_t revision;
  bool deleted = false; ///< the key was there before
  std::optional<key_value> previous = {};
  bool withheld =
      false; ///< only `revision` is known: the previous value was too large to be remembered for a retry
};

/// Deletes all keys of a range, at one revision: erase_range_request{{.prefix = "session/"}}.
/// failure_kind::invalid if the range is without a bound and `all` is not set, or has more than
/// limits::deleted_range_keys_max keys; nothing is deleted then.
struct erase_range_request {
  range_to_delete range;
  bool previous = false; ///< asks for erase_range_done::previous
};
struct erase_range_done {
  revision_t revision;
  std::uint64_t deleted = 0; ///< keys that were there before
  std::vector<key_value> previous = {};
  bool withheld = false; ///< as in erase_done
};

/// Adds to the whole number in a value, atomically; an absent key counts as 0. failure_kind::conflict when
/// the value is no number or the sum does not fit 64 bits.
struct increment_request {
  std::string key;
  std::int64_t by = 1;
  key_end end = key_end::kept();
};
struct increment_done {
  std::int64_t value = 0; ///< after the increment
  revision_t revision;
};

/// Answers grant_lease (command/key_end.hpp). Keys that are written with key_end::with(lease) end when the
/// lease was not renewed for its length.
struct lease_granted {
  lease_id lease;
  revision_t revision;
};
/// Answers revoke_lease. failure_kind::conflict if there is no such lease, or no longer.
struct lease_revoked {
  std::uint64_t deleted = 0; ///< keys that ended with it
  revision_t revision;
};

/// Writes all or nothing, at one revision.
struct bulk_request {
  std::vector<put_operation> puts = {};
  std::vector<std::string> deletes = {}; ///< applied after the puts
};
struct bulk_done {
  revision_t revision;
  std::vector<std::string> warnings = {}; ///< as in put_done
};

/// Answered with a command_result: `succeeded` tells which branch ran. The results of its operations may be
/// missing; `truncated` is set then.
struct transaction_request {
  transaction what;
  bool embed = false; ///< as in put_request
};

/// Answered with one page, a query_result: at most `limit` items and `bytes_max` bytes, and in `ends` what is
/// left of those that end by themselves. next_page() returns
/// the range that continues it.
struct scan_request {
  range_query range;
  consistency mode = consistency::linearizable;
};

struct count_done {
  std::uint64_t count = 0;
  revision_t revision; ///< that was read
};

/// What a watch shows: what happens to one key, or to all that begin with `prefix`.
struct watch_keys {
  std::string prefix = {}; ///< empty: all keys
  std::string key = {};    ///< not empty: this key alone
  /// The first revision of interest. nullopt: the one after the newest write that was acknowledged before the
  /// watch began.
  std::optional<revision_t> from = {};
  std::string filter = {}; ///< only values that match this filter of a search before or after the change
  bool values = true;      ///< of the changed keys
  bool previous = false;   ///< also what the keys were before
};

/// Gives 1 to limits::leases_at_once_max leases their full time again.
struct renew_request {
  std::vector<lease_id> leases;
  /// Replaces the client's timeout if it is shorter. Give what is left of the leases: a silent node is left
  /// after a quarter of it.
  std::chrono::milliseconds timeout = std::chrono::milliseconds::max();
};

/// One step of a watch, a chain of requests (client/watch_chain.hpp): answered when there are changes, or
/// without any after `wait` or half of the client's timeout.
struct watch_step {
  watch_request what;
  std::chrono::milliseconds wait = std::chrono::minutes(1);
  cluster_id cluster = {}; ///< whose revision `what.from` is; another one answers as compacted
};

/// The query for the page after `page`, at the same revision; nullopt when it was the last one.
std::optional<range_query> next_page(range_query range, const query_result& page);

} // namespace troupe::client
