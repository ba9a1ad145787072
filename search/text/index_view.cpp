#include "search/text/index_view.hpp"

#include "search/text/posting_cursor.hpp"

namespace troupe::search {

index_view::index_view(const inverted_index& index, const doc_set& visible)
    : index_(index), visible_(index.slots().end()) {
  visible.each([&](doc_id d) {
    const auto s = index.slots().slot_of(d);
    if (!s) return;
    visible_->insert(*s);
    ++documents_;
    total_length_ += index.slots().length(*s);
  });
}

/// Visible documents with the term, in the form of `word` if that is given. Stops counting at `most`.
std::uint64_t index_view::count(term_number t, std::optional<term_id> word, std::uint64_t most) const {
  if (t == no_term) return 0;
  std::uint64_t found = 0;
  for (posting_cursor at(index_.postings(t), index_.slots()); at.slot() != no_slot && found < most; at.next())
    if (!hides(at.slot()) && (!word || index_.has_word(at.slot(), *word))) ++found;
  return found;
}

std::uint64_t index_view::documents_with_term(term_number t) const {
  return visible_ ? count(t, {}, UINT64_MAX) : index_.postings(t).live();
}

std::uint64_t index_view::documents_with(term_id word) const {
  return visible_ ? count(index_.term_of(word), word, UINT64_MAX) : index_.documents_with(word);
}

term_number index_view::term_of(term_id word) const {
  const auto t = index_.term_of(word);
  return !visible_ || count(t, word, 1) > 0 ? t : no_term;
}

term_number index_view::find_term(std::string_view term) const {
  const auto t = index_.find_term(term);
  return !visible_ || count(t, {}, 1) > 0 ? t : no_term;
}

double index_view::average_words(field_number f) const {
  if (!visible_) return index_.average_words(f);
  if (field_totals_.empty()) {
    field_totals_.resize(1);
    for (auto s = visible_->next(0); s != no_slot; s = visible_->next(s + 1))
      index_.each_field(s, [&](field_number field, std::uint32_t words) {
        if (field >= field_totals_.size()) field_totals_.resize(field + std::size_t{1});
        field_totals_[field].words += words;
        ++field_totals_[field].documents;
      });
  }
  if (f >= field_totals_.size() || field_totals_[f].documents == 0) return 0;
  return static_cast<double>(field_totals_[f].words) / static_cast<double>(field_totals_[f].documents);
}

} // namespace troupe::search
