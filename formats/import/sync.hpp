#pragma once

// Makes the keys with a prefix equal to the records of a file, for the command line and for HTTP.

#include "command/collection_table.hpp"
#include "command/outcome.hpp"
#include "command/query.hpp"
#include "formats/import/check.hpp"
#include "formats/import/field_sets.hpp"
#include "formats/import/stored_values.hpp"

#include <deque>

namespace troupe::importer {

/// The cluster. A sync passes its errors on as they are.
struct sync_store {
  range_reader scan;
  /// Fails unless the transaction was applied.
  std::function<result<command_result>(transaction)> apply;
  /// Returns those that the caller may see.
  std::function<result<collection_table>()> collections;
};

struct sync_counts {
  std::uint64_t created = 0;
  std::uint64_t updated = 0;
  std::uint64_t unchanged = 0;
  std::uint64_t deleted = 0;
  std::uint64_t kept = 0; ///< keys that are left alone because they were written or removed meanwhile
  std::vector<std::string> first_deleted; ///< as planned
  revision_t begun;                       ///< Keys that were written later are not deleted.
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
  /// This is for options::each_stored.
  result<void> each_stored(const record_visitor& visit) const;
  /// For each item while the file is checked.
  void add(const item& one, const description& about);
  /// Refuses a file that no prefix should be made equal to.
  result<void> accept(const description& about, const checked_input& checked);
  /// For a sync whose earlier attempt or dry run began at this revision: later writes are not overwritten
  /// either.
  void repeat_from(revision_t first);
  /// Compares the records with the stored ones, and refuses to delete or to empty too many.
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
    std::uint32_t fields = 0;  ///< This is its number in fields_.
    bool stays = false;
    bool read_again = false;
  };

  static record record_of(std::string_view key, std::string_view value);
  /// Null if the file has none.
  record* find_key(const record& wanted);
  record* find_equal(const record& wanted);
  using page_visitor = std::function<result<void>(const query_result&)>;
  result<void> each_page(range_query range, const page_visitor& use) const;
  void compare_with(const key_value& stored, bool expires, std::string_view key_field);
  result<std::string> emptied_collection();
  result<void> check_losses(const description& about);
  error needs_max_deletes(const std::string& why, std::uint64_t count) const;
  result<void> send_deletions(transaction deletions);

  sync_store store_;
  const options& given_;
  std::optional<std::uint64_t> max_deletes_;
  bool repeats_ = false;
  std::deque<record> records_; ///< sorted by accept()
  record last_;                ///< in the file
  field_sets fields_;
  sync_counts counts_;
  /// plan() finds this among the stored values.
  struct {
    std::uint64_t keys = 0;
    std::uint64_t objects = 0;
    std::uint64_t emptied = 0; ///< These objects would lose all their fields but the key.
    std::string first_emptied;
  } stored_;
  std::uint64_t deleted_ = 0;
};

} // namespace troupe::importer
