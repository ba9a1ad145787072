#include "formats/import/table_end.hpp"

#include <array>

namespace troupe::importer {

namespace {

constexpr auto words_for_notes = std::to_array<std::string_view>(
    {"source", "sources", "data source", "note", "notes", "footnote", "footnotes", "copyright", "quelle",
     "quellen", "hinweis", "anmerkung", "anmerkungen", "fuente", "fonte", "nota", "kilde", "bron"});
constexpr auto signs_of_notes =
    std::to_array<std::string_view>({"*", "#", "(", "[1]", "1)", "\u00A9", "\u2020"});

/// Whether the text is a word such as "Source", with or without a colon and more text.
bool begins_with_word_for_note(std::string_view text) {
  const auto word = trimmed(text.substr(0, text.find(':')));
  return std::ranges::any_of(words_for_notes, [word](std::string_view one) { return same_name(one, word); });
}

} // namespace

table_end::table_end(const table_layout& layout, const std::vector<column>& columns)
    : layout_(layout), columns_(columns), extent_(layout.names.size()) {
  while (extent_ > 0 && layout.names[extent_ - 1].empty())
    --extent_;
  while (indent_ < extent_ && layout.names[indent_].empty())
    ++indent_;
  keeps_doubtful_ = indent_ < columns.size() && columns[indent_].is_text_by_option();
}

/// A record may have only its first cell too, so a note needs a mark, or has to be a sentence.
bool table_end::is_note(const csv_rows& row) const {
  if (!has_record_ || columns_.size() < 2 || notes_ == notes_max) return false;
  const bool is_apart = row.follows_gap() || notes_line_ != 0;
  // Most rows end here.
  if (!is_apart && row.size() > indent_ + 1 && !row[indent_ + 1].empty() && !row[0].ends_with(':') &&
      (layout_.is_spaced || !row.is_spaced()))
    return false;
  const row_look seen{row};
  if (seen.indent() > indent_ || is_typed(seen[seen.indent()]) || seen.filled == 0) return false;
  const auto text = trimmed(row[seen.indent()]);
  const bool has_word =
      begins_with_word_for_note(text) && (is_apart || text.find(':') != std::string_view::npos);
  const bool is_divided = seen.is_spaced && !layout_.is_spaced;
  if (seen.filled > 1 && !is_divided)
    return seen.is_label && (is_apart || extent_ - indent_ > 2) && (has_word || notes_line_ != 0);
  if (has_word || notes_line_ != 0) return !has_marked_record_ || is_apart;
  if (keeps_doubtful_) return false;
  const bool is_short = row.size() < extent_;
  const bool has_sign =
      std::ranges::any_of(signs_of_notes, [text](auto sign) { return text.starts_with(sign); });
  if (has_sign && !has_marked_record_ && seen.words > (is_apart || is_short ? 1 : 2)) return true;
  if (is_apart && seen.filled == 1 && columns_[seen.indent()].has_mostly_values()) return true;
  const bool is_long = words_in(text) > words_max_;
  const bool is_sentence = trimmed(row[seen.extent() - 1]).ends_with('.') || (is_short && seen.filled == 1);
  return seen.words > 2 && is_sentence && (is_apart || is_long);
}

/// One word in a column of numbers is rather a record's, such as "free" for a price.
bool table_end::heads_other_table(const row_look& names, const row_look& record) const {
  std::size_t headed = 0;
  for (std::size_t i = 0; i < names.cells.size(); ++i) {
    if (names[i] != look::word || !is_typed(record[i])) continue;
    if (i < columns_.size() && !columns_[i].has_mostly_values() && columns_[i].cells() > 2) return true;
    if (headed == 0 || std::ranges::count(names.texts, names.texts[i]) == 1) ++headed;
  }
  const bool has_other_width = names.extent() != extent_ && record.extent() == names.extent();
  return headed > 1 || (has_other_width && (headed > 0 || names.cells.size() < extent_));
}

void table_end::observe(const csv_rows& row) {
  if (is_note(row)) {
    if (notes_++ == 0) notes_line_ = row.line();
  } else {
    has_marked_record_ = has_marked_record_ || (notes_line_ != 0 && !row.follows_gap());
    notes_ = 0;
    notes_line_ = 0;
    has_record_ = true;
    if (row.size() > indent_) words_max_ = std::max(words_max_, words_in(row[indent_]));
  }
  is_after_gap_ = is_after_gap_ || row.follows_gap();
  if (!is_after_gap_ && !possible_header_) return;
  row_look seen{row};
  if (possible_header_ && !seen.follows_gap && heads_other_table(*possible_header_, seen))
    second_header_ = possible_header_;
  possible_header_.reset();
  if (!is_after_gap_ || seen.filled < 2 || notes_line_ != 0) return;
  is_after_gap_ = false;
  if (!seen.could_be_names() || seen.has(look::date)) return;
  if (seen.extent() > columns_.size()) second_header_ = seen;
  possible_header_ = std::move(seen);
}

} // namespace troupe::importer
