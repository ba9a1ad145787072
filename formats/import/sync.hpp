#pragma once

// Makes the keys with a prefix equal to the records of a file, for the command line and for HTTP.

#include "command/outcome.hpp"
#include "command/query.hpp"
#include "formats/import/check.hpp"

#include <deque>

namespace troupe::importer {

/// The cluster. A sync passes its errors on as they are.
struct sync_store {
  /// Linearizable.
  std::function<result<query_result>(const range_query&)> scan;
  /// Fails unless the transaction was applied.
  std::function<result<command_result>(transaction)> apply;
};

struct sync_counts {
  std::uint64_t created = 0;
  std::uint64_t updated = 0;
  std::uint64_t unchanged = 0;
  std::uint64_t deleted = 0;
  std::uint64_t kept = 0; ///< keys that are left alone because they were written or removed meanwhile
  std::vector<std::string> first_deleted; ///< as planned
};

/// Call the functions in their order, and none after an error; a dry run ends after plan(). It keeps 24 bytes
/// for each record. It reads only the newest revision, so a compaction cannot stop it.
class prefix_sync {
public:
  /// So few that a session remembers their results, and that other writes hardly wait.
  static constexpr std::size_t deletions_at_once_max = 200;

  /// Without `max_deletes`, half of the keys may be deleted. `given` has to live as long.
  prefix_sync(sync_store store, const options& given, std::optional<std::uint64_t> max_deletes)
      : store_(std::move(store)), given_(given), max_deletes_(max_deletes) {}

  /// Before the file is opened. No key that is written from now on is deleted.
  result<void> begin();
  /// For each item while the file is checked.
  void add(const item& one);
  /// Refuses a file that no prefix should be made equal to.
  result<void> accept(const description& about, const checked_input& checked);
  /// Only for a repetition of a sync that began at this revision: later writes are not overwritten either.
  void repeat_from(revision_t first);
  /// Compares the records with the stored ones, and refuses to delete too many.
  result<void> plan(const description& about);
  /// For each item while the file is read again.
  result<bool> must_write(const item& one);
  /// When these are written.
  result<void> delete_absent();

  /// As planned, until delete_absent() has succeeded.
  const sync_counts& counts() const { return counts_; }
  std::uint64_t deleted_so_far() const { return deleted_; }

private:
  /// Hashes. If two keys have the same one, the worst result is a key that is not deleted.
  struct record {
    std::uint64_t key = 0;
    std::uint64_t content = 0; ///< of key and value
    bool stays = false;
    bool read_again = false;
  };

  static record record_of(std::string_view key, std::string_view value);
  /// Null if the file has none.
  record* find_key(const record& wanted);
  record* find_equal(const record& wanted);
  result<void> each_page(bool keys_only, const std::function<result<void>(const query_result&)>& use) const;
  void compare_with(const key_value& stored, bool expires);
  result<void> check_deletions(const description& about, std::uint64_t stored);
  result<void> send_deletions(transaction deletions);

  sync_store store_;
  const options& given_;
  std::optional<std::uint64_t> max_deletes_;
  revision_t begun_;
  bool repeats_ = false;
  std::deque<record> records_; ///< sorted by accept()
  record last_;                ///< in the file
  sync_counts counts_;
  std::uint64_t deleted_ = 0;
};

} // namespace troupe::importer
