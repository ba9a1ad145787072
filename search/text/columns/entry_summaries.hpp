#pragma once

// Summarises, for each entry of a facet, the numbers that its documents have in other fields. Only the
// sources of count_facet() include this header.

#include "search/text/columns/field_counts.hpp"
#include "search/text/columns/number_columns.hpp"
#include "search/text/columns/number_summary.hpp"

namespace troupe::search {

/// Says that a document has an entry.
struct entry_member {
  slot_t slot;
  std::uint32_t entry;

  friend auto operator<=>(const entry_member&,
                          const entry_member&) = default; // NOLINT(modernize-use-nullptr)
};

/// Most facets have few entries, whose numbers are added up as their members come. A facet may also have
/// millions, of which few are listed. So the members of later entries are kept, and are summarised on
/// request.
class entry_summaries {
public:
  struct options {
    std::vector<std::string> fields;  ///< whose numbers are summarised; may be empty
    bool has_several_entries = false; ///< whether a document may have them, or one entry several times
  };

  entry_summaries(std::span<const counted_slots> all, pace pacing, options asked);

  /// Takes members in the index at this place. Their slots must ascend until the next end_column().
  /// `entries` is above the number of each entry so far.
  void add(std::size_t place, std::span<const entry_member> members, std::uint32_t entries);
  /// `may_repeat` says that add() may have got a member twice.
  void end_column(std::size_t place, bool may_repeat);

  /// Returns the summary of one of the fields for each of these entries.
  std::vector<number_summary> of(std::string_view field, std::span<const std::uint32_t> entries) const;
  /// Returns whether a document has several entries, and several numbers in one of the fields.
  bool has_several_of_both(std::string_view field) const;

private:
  struct summarised_field {
    std::string name;
    std::vector<number_columns> columns;    ///< in the order of `all_`
    std::vector<number_summary> early = {}; ///< by the number of the entry
  };

  const summarised_field& field_named(std::string_view name) const;
  /// Adds the numbers of each member to summary_of(entry), unless that is null.
  template <class SummaryOf>
  void add_numbers(const summarised_field& field, std::size_t place, std::span<const entry_member> members,
                   SummaryOf summary_of) const;

  std::span<const counted_slots> all_;
  pace pacing_;
  std::vector<summarised_field> fields_;
  std::uint32_t early_entries_; ///< The members of the entries from this number on are kept.
  std::uint32_t entries_ = 0;
  std::vector<std::vector<entry_member>>
      kept_;                         ///< for each index, in the order of their slots, and each once
  std::vector<std::size_t> ordered_; ///< how many each index had at the last end_column()
};

} // namespace troupe::search
