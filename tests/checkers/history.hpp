#pragma once

// The operations that clients sent to a cluster and the answers they got, as the checkers read them. A
// history is recorded outside of the system under test: times come from one clock that all clients share,
// read before the request is sent and after its answer has arrived.
//
// Every operation is one atomic step of a map from keys to values, described by three lists of cells:
//   expected   values that the step compares; it writes only if all of them match (operation::matched)
//   writes     values that it puts, or deletes where the value is none
//   reads      values that it read, before its own writes
// A put has only writes, a get only reads, a compare-and-set both expected and writes, and so on; the
// functions below make the usual ones. An increment is a compare-and-set that was told its sum; without an
// answer it has no cells. All keys are absent at the beginning.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::checkers {

enum class operation_kind {
  get,         ///< one key, linearizable
  put,         ///< one key, whatever was there
  erase,       ///< one key
  erase_range, ///< all keys under the prefix `word`, which are only ever written and deleted together
  cas,         ///< one key, only if it holds what is expected
  txn,         ///< several keys
  transfer,    ///< a txn that moves between accounts: their sum stays
  snapshot,    ///< several keys at one revision; accounts are checked on these
  increment,   ///< adds 1 to the number in `key`, which only increments write; absent is 0
  append,      ///< adds the element `word` to the list in `key`; once acknowledged, it is in there
  list,        ///< the elements of the list in `key`, in order
  search,      ///< linearizable: the keys whose value has `word` among its blank-separated words
  count,       ///< linearizable: the number of keys under the prefix `word`
  past_count,  ///< the same at a revision that the client chose
  final_read,  ///< a node's whole state under a prefix when all faults are healed and all clients have ended
  exchange,    ///< a put that reads the previous value
  take,        ///< an erase that reads the previous value
  take_range,  ///< an erase_range that reads the previous values
  range,       ///< a txn that reads the prefix `word` after its writes; `reads` are the items as answered
  nested,      ///< a txn whose compares and writes are spread over nested ones; reads if they do not hold
  read_txn,    ///< a txn that compares and reads, and writes in neither branch
  patch,       ///< the merge patch `word` of the document `key`; each member is a cell, KEY/MEMBER
};
std::string_view to_string(operation_kind kind);
/// Whether the answer tells if anything was deleted (operation::matched), and so took a revision.
constexpr bool is_erase(operation_kind kind) {
  return kind == operation_kind::erase || kind == operation_kind::erase_range ||
         kind == operation_kind::take || kind == operation_kind::take_range;
}
constexpr bool is_count(operation_kind kind) {
  return kind == operation_kind::count || kind == operation_kind::past_count;
}

enum class outcome_kind {
  ok,      ///< took effect between call and return
  failed,  ///< certainly took no effect, now or later. A compare that did not hold is ok, and not matched.
  unknown, ///< took effect at some point after the call, even after the return, or never
};
std::string_view to_string(outcome_kind outcome);

/// A key and its value.
struct cell {
  std::string key{};
  std::optional<std::string> value{}; ///< none: absent, or deleted
  std::uint64_t revision = 0;         ///< of reads: the mod revision; 0: not known, or absent
  bool anything = false;              ///< of expected, and of a range of keys only: present, with any value

  friend bool operator==(const cell&, const cell&) = default;
};

/// How a range was read.
struct range_shape {
  std::uint32_t limit = 0; ///< 0: none
  bool reverse = false;
  bool keys_only = false;
  bool more = false; ///< of the answer: the limit left keys out

  friend bool operator==(const range_shape&, const range_shape&) = default;
};

/// Times may have any unit. An operation precedes another when it returned before the other was called; equal
/// times count as overlapping.
struct operation {
  std::uint32_t client = 0; ///< has at most one operation in progress
  operation_kind kind = operation_kind::get;
  outcome_kind outcome = outcome_kind::ok;
  std::int64_t called = 0;
  std::int64_t returned = 0;  ///< at least `called`; of an unknown outcome when the client gave up
  std::uint64_t revision = 0; ///< of a write: its own; of a read: the revision that was read; 0: not known
  bool matched = true;        ///< all of `expected` held
  std::vector<cell> expected;
  std::vector<cell> writes;
  std::vector<cell> reads;           ///< of a search the hits, without values
  std::string key;                   ///< of increment, append and list
  std::vector<std::string> elements; ///< of list
  /// Of append the element, of search the word, of ranges, counts and final_read the prefix.
  std::string word;
  std::string node;        ///< the node that was asked; may be empty, except for final_read
  std::uint64_t count = 0; ///< of count and past_count
  range_shape shape;       ///< of range

  friend bool operator==(const operation&, const operation&) = default;
};

/// The values of all keys that begin with `prefix` are whole numbers, whose sum is `total` from the first
/// acknowledged write of one on. Text after a blank is ignored; it can make each written value different.
struct account_group {
  std::string prefix;
  std::int64_t total = 0;

  friend bool operator==(const account_group&, const account_group&) = default;
};

struct history {
  std::vector<operation> operations; ///< in any order
  std::vector<account_group> accounts;

  friend bool operator==(const history&, const history&) = default;
};

// These functions leave client, outcome, times and revision to the caller. A comparison by revision is given
// as the value that was written at that revision; all values written to such a key then have to differ.

operation make_get(std::string key, std::optional<std::string> value, std::uint64_t mod_revision = 0);
operation make_put(std::string key, std::string value);
/// `deleted`: whether the key was present, if that is known.
operation make_erase(std::string key, bool deleted = true);
operation make_erase_range(std::string prefix, const std::vector<std::string>& keys, bool deleted = true);
/// `expected` none: the key has to be absent.
operation make_cas(std::string key, std::optional<std::string> expected, std::string value,
                   bool matched = true);
operation make_txn(std::vector<cell> expected, std::vector<cell> writes, bool matched = true);
operation make_transfer(std::vector<cell> expected, std::vector<cell> writes, bool matched = true);
operation make_snapshot(std::vector<cell> reads);
operation make_increment(std::string key);
operation make_increment(std::string key, std::int64_t sum);
/// Adds to an increment what its answer says: the number after it.
void set_sum(operation& increment, std::int64_t sum);
operation make_append(std::string key, std::string element);
operation make_list(std::string key, std::vector<std::string> elements);
operation make_search(std::string word, std::vector<cell> hits);
operation make_count(std::string prefix, std::uint64_t count = 0, bool past = false);
operation make_final_read(std::string node, std::string prefix, std::vector<cell> reads);

/// One operation as text for people, cut to about 400 bytes.
std::string describe(const operation& op);

} // namespace troupe::checkers
