#pragma once

#include "search/text/inverted_index.hpp"
#include "search/text/slot_set.hpp"

namespace troupe::search {

/// The dictionary and the statistics of an index, as they would be if it had only some of its documents. A
/// search that asks nothing else tells nothing about the other documents, not even by its scores. Valid until
/// the index changes.
class index_view {
public:
  /// All documents; costs nothing.
  explicit index_view(const inverted_index& index)
      : index_(index), documents_(index.slots().documents()), total_length_(index.slots().total_length()) {}
  /// Takes time for each visible document. Questions about a word then read its postings.
  index_view(const inverted_index& index, const doc_set& visible);

  const inverted_index& index() const { return index_; }
  /// Null: all.
  const slot_set* visible() const { return visible_ ? &*visible_ : nullptr; }
  bool hides(slot_t s) const { return visible_ && !visible_->contains(s); }

  std::uint64_t documents() const { return documents_; }
  std::uint64_t total_length() const { return total_length_; }
  std::uint64_t documents_with_term(term_number t) const;
  // As in inverted_index.
  std::uint64_t documents_with(term_id word) const;
  term_number term_of(term_id word) const;
  term_number find_term(std::string_view term) const;
  double average_words(field_number f) const;

private:
  std::uint64_t count(term_number t, std::optional<term_id> word, std::uint64_t most) const;

  struct field_total {
    std::uint64_t words = 0;
    std::uint64_t documents = 0;
  };

  const inverted_index& index_;
  std::optional<slot_set> visible_;
  std::uint64_t documents_ = 0;
  std::uint64_t total_length_ = 0;
  mutable std::vector<field_total> field_totals_; ///< by field number; counted when first needed
};

} // namespace troupe::search
