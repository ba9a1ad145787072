#pragma once

// In a later import an unchanged row keeps its record, although other rows would give its columns another
// type. Nothing is stored for that. Instead some cells are paired with the stored values of their rows, and a
// column gets the reading that reproduces most of those values.

#include "formats/import/cell.hpp"

#include <array>
#include <map>

namespace troupe::importer {

/// Returns the type with the other decimal mark or the other order of day and month, or else the same type.
column_type other_reading_of(column_type type);

/// First add the cells of the file, then the values of the stored records, and then ask. Rows are named by a
/// hash of their key.
class stored_column {
public:
  /// It keeps so many cells of each kind, so that the rare ones which tell two readings apart are among them.
  explicit stored_column(std::size_t cells_max) : cells_max_(cells_max) {}

  void add_cell(std::uint64_t row, std::string_view cell);
  /// `json` is empty if the record lacks the field.
  void add_stored(std::uint64_t row, std::string_view json);

  /// Returns the reading of the stored records if it is another one than the file's `own`. If the file is
  /// ambiguous, `own` is not `decided`, and the stored records have to settle the question.
  std::optional<cell_reading> reading_instead_of(const cell_reading& own, bool decided) const;
  /// Counts how many more cells such as 03/04/2024 or 1.250 were stored by this reading than by the other
  /// one.
  std::size_t witnesses_of(const cell_reading& reading) const;
  bool proves(const cell_reading& reading) const { return witnesses_of(reading) > 0; }

  /// Two cells that give the stored values of their rows by opposite readings.
  struct conflict {
    std::string cell;       ///< This one needs the reading that was asked about.
    std::string other_cell; ///< This one needs the other decimal mark, or the other order of day and month.
    bool has_one_reading = false; ///< It is false if no reading fits both cells.
    /// Both readings fit all such cells, and more support the one that was asked about. So the others are
    /// probably corrections.
    bool is_outvoted = false;
  };
  std::optional<conflict> conflict_in(const cell_reading& reading) const;

private:
  struct sample {
    std::string cell;
    std::optional<std::string> stored = {}; ///< It is none if the row is new.
  };

  std::string likely_separators() const;
  std::vector<cell_reading> candidates(const cell_reading& own, bool decided) const;
  /// Counts the cells that the reading turns into their stored values. With a `rival`, it counts only those
  /// that both can read.
  std::size_t reproduced_by(const cell_reading& reading, const cell_reading* rival = nullptr) const;
  std::size_t fitting(const cell_reading& reading) const;
  bool has_two_readings(const cell_reading& reading) const;

  std::size_t cells_max_;
  /// These are the rows with the least hashes, so they are spread over the file.
  std::array<std::map<std::uint64_t, sample>, cell_kind_count> samples_;
  std::map<column_type, std::uint64_t> stored_types_; ///< It counts the values of all records.
  std::optional<std::size_t> fraction_digits_;        ///< No stored time has fewer.
  bool has_convertible_text_ = false; ///< A stored string such as "12" or "yes" is no mere placeholder.
};

/// The same for all columns of a file.
class stored_columns {
public:
  /// Nested fields are named by their paths.
  explicit stored_columns(std::vector<std::string> names);

  /// `key` lacks the prefix.
  static std::uint64_t row_of(std::string_view key);
  stored_column& operator[](std::size_t column) { return columns_[column]; }
  /// Reads all records of options::each_stored.
  result<void> add_stored(const options& given);

private:
  std::vector<std::string> names_;
  std::vector<stored_column> columns_;
};

} // namespace troupe::importer
