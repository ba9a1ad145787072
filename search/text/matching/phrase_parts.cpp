#include "search/text/matching/phrase_parts.hpp"

#include <algorithm>
#include <numeric>

namespace troupe::search {

namespace {

using part_type = query_node::type;

/// With so few occurrences left, their own words are read instead of all that have a beginning.
constexpr std::size_t few_phrase_starts = 128;

/// Where a phrase may begin.
struct phrase_start {
  slot_t slot;
  place_t place;
  field_number field; ///< of the text part that has this place

  friend auto operator<=>(const phrase_start&,
                          const phrase_start&) = default; // NOLINT(modernize-use-nullptr)
};

template <class T>
void sort_distinct(std::vector<T>& items, const pace& pacing) {
  std::sort(items.begin(), items.end(), pacing.comparing(std::less{}));
  items.erase(std::unique(items.begin(), items.end()), items.end());
}

std::vector<term_number> terms_in_documents(const index_view& view, const query_node& part,
                                            std::span<const phrase_start> starts) {
  const auto& index = view.index();
  std::vector<term_number> terms;
  for (const auto& start : starts)
    index.each_word(start.slot, [&](term_id w) {
      view.pacing().spend(10);
      if (fits_part(part, index.words().text(w))) terms.push_back(index.term_of(w));
    });
  sort_distinct(terms, view.pacing());
  return terms;
}

/// The starts that these terms at this offset imply, ascending. `among`: only these; null: any.
std::vector<phrase_start> starts_with_terms(const index_view& view, std::span<const term_number> terms,
                                            std::uint32_t offset, const field_choice& fields,
                                            const std::vector<phrase_start>* among) {
  const auto& index = view.index();
  std::vector<phrase_start> found;
  for (const auto term : terms) {
    view.pacing().spend(300);
    for (posting_cursor at(index.postings(term), index.slots(), view.pacing()); at.slot() != no_slot;) {
      if (among != nullptr) {
        const auto next = std::ranges::lower_bound(*among, at.slot(), {}, &phrase_start::slot);
        if (next == among->end()) break;
        if (next->slot != at.slot()) {
          at.seek(next->slot);
          continue;
        }
      }
      each_place(at.places(), at.count(), [&](place_t place, field_number f) {
        view.pacing().spend(20);
        const phrase_start start{at.slot(), place - offset, f};
        if (!view.hides(start.slot) && (place & UINT32_MAX) >= offset && fields.has(f) &&
            (among == nullptr || std::binary_search(among->begin(), among->end(), start)))
          found.push_back(start);
      });
      at.next();
    }
  }
  sort_distinct(found, view.pacing());
  return found;
}

/// Postings are those of terms, but "ring" is inside "watering" and not inside "water".
std::vector<found_match> with_fitting_word(const index_view& view, const query_node& part,
                                           std::vector<found_match> found) {
  if (!part.has_other_forms) return found;
  const auto& index = view.index();
  std::erase_if(found, [&](const found_match& match) {
    bool fits = false;
    index.each_word(match.slot, [&](term_id w) {
      view.pacing().spend(15);
      fits = fits || fits_part(part, index.words().text(w));
    });
    return !fits;
  });
  return found;
}

/// Words come first, the rarest of them; then what has the most letters.
std::vector<std::size_t> order_of_parts(const index_view& view, const query_node& phrase) {
  std::vector<std::pair<bool, std::uint64_t>> costs;
  for (const auto& part : phrase.parts) {
    std::uint64_t cost = part.tag == part_type::word ? 0 : UINT64_MAX - part.text.size();
    if (part.tag == part_type::word)
      for (const auto term : terms_of_part(view, part))
        cost += view.index().postings(term).live();
    costs.emplace_back(part.tag != part_type::word, cost);
  }
  std::vector<std::size_t> order(costs.size());
  std::iota(order.begin(), order.end(), 0);
  std::ranges::stable_sort(order, {}, [&](std::size_t i) { return costs[i]; });
  return order;
}

} // namespace

bool fits_part(const query_node& part, std::string_view word) {
  if (part.tag == part_type::suffix) return word.ends_with(part.text);
  const auto fits = [&](const std::string& text) {
    return part.tag == part_type::prefix ? word.starts_with(text) : word.find(text) != std::string_view::npos;
  };
  return fits(part.text) || std::ranges::any_of(part.terms, fits);
}

std::vector<term_number> terms_of_part(const index_view& view, const query_node& part) {
  if (part.found_terms) return *part.found_terms;
  const auto& index = view.index();
  std::vector<term_number> terms;
  const auto add = [&](const std::string& text) {
    if (part.tag == part_type::word) return terms.push_back(index.find_term(text));
    for (const auto& word : view.completions_of(text))
      terms.push_back(word.term);
  };
  if (part.tag == part_type::word || part.tag == part_type::prefix) {
    add(part.text);
    std::ranges::for_each(part.terms, add);
  } else {
    for (term_id w = 0; w < index.words().limit(); ++w) {
      view.pacing().spend(10);
      if (fits_part(part, index.words().text(w))) terms.push_back(view.term_of(w));
    }
  }
  std::erase(terms, no_term);
  sort_distinct(terms, view.pacing());
  return terms;
}

void look_up_part(const index_view& view, query_node& part) {
  const auto& index = view.index();
  auto terms = terms_of_part(view, part);
  std::vector<bool> is_found(terms.empty() ? 0 : index.term_limit());
  for (const auto term : terms)
    is_found[term] = true;
  view.pacing().spend(2 * is_found.size());
  for (term_id w = 0; w < is_found.size() && !part.has_other_forms; ++w)
    if (const auto term = index.term_of(w); term != no_term && is_found[term])
      part.has_other_forms = !fits_part(part, index.words().text(w));
  part.found_terms = std::make_shared<const std::vector<term_number>>(std::move(terms));
}

std::vector<found_match> find_phrase(const index_view& view, const query_node& phrase,
                                     const field_choice& fields) {
  if (phrase.parts.empty()) return find_phrase(view, phrase.terms, phrase.positions, fields);
  if (phrase.parts.size() == 1) {
    std::vector<expansion> terms;
    for (const auto term : terms_of_part(view, phrase.parts.front()))
      terms.push_back({term, 0});
    return with_fitting_word(view, phrase.parts.front(), find_any(view, terms, fields));
  }
  std::optional<std::vector<phrase_start>> starts;
  for (const auto i : order_of_parts(view, phrase)) {
    const auto& part = phrase.parts[i];
    const bool has_few = starts && starts->size() <= few_phrase_starts && part.tag != part_type::word;
    const auto terms = has_few ? terms_in_documents(view, part, *starts) : terms_of_part(view, part);
    starts = starts_with_terms(view, terms, phrase.positions[i], fields, starts ? &*starts : nullptr);
    if (starts->empty()) break;
  }
  std::vector<found_match> found;
  for (const auto& start : *starts) {
    if (found.empty() || found.back().slot != start.slot) found.push_back({start.slot, 0, 0});
    const auto sum = found.back().frequency + as_frequency(fields.weight(start.field));
    found.back().frequency = std::min(sum, found_frequency_max) & found_frequency_max;
  }
  return with_fitting_word(view, phrase.parts.front(), std::move(found));
}

} // namespace troupe::search
