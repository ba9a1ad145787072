#pragma once

// Compares a file with the records that are stored already, so that an import continues the earlier ones, and
// loses nothing of them that it was not told to replace.

#include "formats/import/check.hpp"
#include "formats/import/field_sets.hpp"
#include "formats/import/stored_values.hpp"
#include "formats/import/target.hpp"

#include <deque>
#include <map>

namespace troupe::importer {

/// Call the functions in their order, and none after an error. If the prefix has keys, it keeps 56 bytes for
/// each record, and up to `listed_key_bytes_max` of their keys. Errors of the reader are passed on as they
/// are.
class overwrite_check {
public:
  /// With more, all stored keys between the first and the last of the file are read.
  static constexpr std::size_t listed_key_bytes_max = std::size_t{32} << 20;

  /// `given` has to live as long.
  overwrite_check(range_reader read, user_rights rights, options& given)
      : read_(std::move(read)), rights_(std::move(rights)), given_(given) {}
  overwrite_check(overwrite_check&&) = delete;

  /// Before the file is opened. Reads the first stored records, and tells them to the options.
  result<void> begin();
  /// For each item while the file is checked.
  result<void> add(const item& one, const description& about);
  /// Refuses the file if a stored value would lose what the options do not give up.
  result<void> finish(const description& about, const checked_input& checked);

private:
  struct record {
    record_hashes hashes;
    std::uint32_t line = 0;
    std::uint32_t fields = 0; ///< This is its number in fields_; `no_object` for another value.
    // Only a line of a dump has these.
    std::uint32_t vector = 0;  ///< a hash of its vectors; 0: it has none
    bool names_vector = false; ///< It has one, or says what becomes of the stored one.
    key_end end = {};
  };
  static constexpr std::uint32_t no_object = UINT32_MAX;
  struct loss {
    std::string text;
    std::optional<choice> remedy = {}; ///< other than replacing
  };

  bool replaces() const { return given_.existing == existing_records::replace; }
  bool syncs() const { return given_.existing == existing_records::sync; }
  result<void> check_comparable(const item& one, const description& about) const;
  void visit_sample(const record_visitor& visit) const;
  void find_key_fields();
  std::uint32_t fields_of(const item& one, const description& about);
  void list_key(const std::string& key);
  result<void> compare_range(const key_ranges::range& keys, const description& about);
  bool compare(const query_result& page, std::size_t item, const description& about);
  bool may_be_other_record(const description& about) const;
  std::optional<std::string> stale_point(std::string_view object, const description& about) const;
  std::optional<loss> loss_of(const key_value& stored, const record& own, const description& about) const;
  error ask_about_losses(const description& about, const std::vector<std::string>& unique_fields) const;

  range_reader read_;
  user_rights rights_;
  options& given_;
  std::vector<key_value> sample_;       ///< the first stored values with the prefix
  std::vector<std::string> key_fields_; ///< in which these have their keys
  bool may_have_row_numbers_ = false;   ///< as their keys
  std::deque<record> records_;          ///< sorted by finish()
  std::vector<std::string> keys_;       ///< of records_; only the least and the greatest if they are too many
  std::size_t key_bytes_ = 0;
  field_sets fields_;
  /// For a merge: one record for each number of fields_ that has a name with a dot.
  std::map<std::uint32_t, std::string> dotted_records_;
  std::uint32_t fields_of_table_ = 0;
  std::uint64_t losses_ = 0;
  loss first_loss_;
  std::string first_vector_; ///< says which record is the first that would lose a client's vector
  std::string coordinates_;  ///< "=LAT,LNG" for two columns of the file that no option makes a point of
};

} // namespace troupe::importer
