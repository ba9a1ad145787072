#include "search/text/matching/match_finder.hpp"

#include "search/documents/internal_fields.hpp"
#include "search/text/matching/filter_plan.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <numeric>

namespace troupe::search {

namespace {

/// With more matches than one in so many slots, an array over all slots is faster than sorting.
constexpr std::uint64_t dense_share = 64;
/// A term of a phrase is frequent if one in so many documents has it.
constexpr std::uint64_t frequent_share = 8;

void join(found_match& into, const found_match& more) {
  if (into.frequency == 0 || more.distance < into.distance)
    into = more;
  else if (more.distance == into.distance && more.distance == 0)
    into.frequency =
        std::min<std::uint32_t>(into.frequency + more.frequency, found_frequency_max) & found_frequency_max;
}

double occurrences_in(posting_cursor& at, const field_choice& fields) {
  if (fields.everywhere()) return at.count();
  double n = 0;
  each_place(at.places(), at.count(), [&](place_t, field_number f) { n += fields.weight(f); });
  return n;
}

template <class Use>
void each_match(const index_view& view, std::span<const expansion> terms, const field_choice& fields,
                const slot_set* among, Use use) {
  const auto& index = view.index();
  const auto* wanted = among != nullptr ? among : view.visible();
  for (auto& e : terms)
    for (posting_cursor at(index.postings(e.term), index.slots(), view.pacing()); seek_among(at, wanted);
         at.next()) {
      const auto n = occurrences_in(at, fields);
      if (n > 0)
        use(found_match{at.slot(), as_frequency(e.distance == 0 ? n : 1) & found_frequency_max,
                        e.distance & 3U});
    }
}

/// A distinct term of a phrase, which may contain it more than once.
struct phrase_term {
  posting_cursor at;
  std::uint32_t live;
  std::vector<std::uint32_t> offsets; ///< from the phrase's first position
  std::vector<place_t> places = {};   ///< in the current document
};

/// Keeps those of the places at which the phrase may start that have this term in the current document. The
/// first term makes the list. Returns whether any are left.
bool narrow_starts(phrase_term& t, const field_choice& fields, const pace& pacing, bool first,
                   std::vector<place_t>& starts) {
  t.places.clear();
  pacing.spend(4 * std::size_t{t.at.count()});
  each_place(t.at.places(), t.at.count(), [&](place_t p, field_number f) {
    if (fields.everywhere() || fields.has(f)) t.places.push_back(p);
  });
  for (const auto offset : t.offsets) {
    pacing.spend(16 + 2 * t.places.size());
    if (std::exchange(first, false)) {
      starts.clear();
      for (const auto p : t.places) // A phrase cannot begin before the start of its text part.
        if ((p & UINT32_MAX) >= offset) starts.push_back(p - offset);
    } else {
      auto next = t.places.begin();
      std::erase_if(starts, [&](place_t start) {
        while (next != t.places.end() && *next < start + offset)
          ++next;
        return next == t.places.end() || *next != start + offset;
      });
    }
    if (starts.empty()) return false;
  }
  return true;
}

/// Returns the occurrences of a phrase that begins at these places, each weighted by its field. `t` is one of
/// its terms, and stands at the document.
double weighted_occurrences(phrase_term& t, const field_choice& fields, const pace& pacing,
                            std::span<const place_t> starts) {
  if (fields.everywhere()) return static_cast<double>(starts.size());
  pacing.spend(8 * std::size_t{t.at.count()});
  double sum = 0;
  each_place(t.at.places(), t.at.count(), [&](place_t p, field_number f) {
    if (std::ranges::binary_search(starts, p - t.offsets.front())) sum += fields.weight(f);
  });
  return sum;
}

/// Advances all cursors to the first slot at or after target that contains every term.
slot_t align(std::span<phrase_term> terms, slot_t target) {
  for (std::size_t standing = 0; standing < terms.size();) {
    auto& at = terms[standing].at;
    at.seek(target);
    if (at.slot() == no_slot) return no_slot;
    if (at.slot() == target) {
      ++standing;
    } else {
      target = at.slot();
      standing = standing == 0 ? 1 : 0;
    }
  }
  return target;
}

std::vector<found_match> read_phrase(const index_view& view, const phrase_terms& wanted,
                                     const field_choice& fields, const slot_set* among) {
  const auto& index = view.index();
  std::vector<phrase_term> parts;
  for (std::size_t i = 0; i < wanted.size(); ++i) {
    if (i == 0 || wanted[i].first != wanted[i - 1].first) {
      auto& list = index.postings(wanted[i].first);
      parts.push_back({posting_cursor(list, index.slots(), view.pacing()), list.live(), {}});
    }
    parts.back().offsets.push_back(wanted[i].second);
  }
  std::stable_sort(parts.begin(), parts.end(), [](auto& a, auto& b) { return a.live < b.live; });
  // A frequent term rules out few documents, so it is only sought where the others stand in their places.
  auto rare = std::min<std::size_t>(2, parts.size());
  while (rare < parts.size() && parts[rare].live < index.slots().documents() / frequent_share)
    ++rare;
  const auto aligned = std::span{parts}.first(rare);
  std::vector<found_match> found;
  std::vector<place_t> starts;
  const auto next_from = [&](slot_t s) {
    if (among != nullptr) s = among->next(s);
    return s == no_slot ? s : align(aligned, s);
  };
  for (auto s = next_from(0); s != no_slot; s = next_from(s + 1)) {
    const bool occurs = std::ranges::all_of(parts, [&](phrase_term& t) {
      t.at.seek(s);
      return t.at.slot() == s && narrow_starts(t, fields, view.pacing(), &t == &parts.front(), starts);
    });
    if (!occurs) continue;
    const auto occurrences = weighted_occurrences(parts.front(), fields, view.pacing(), starts);
    found.push_back({s, as_frequency(occurrences) & found_frequency_max, 0});
  }
  return found;
}

} // namespace

std::optional<slot_set> find_large_number(const index_view& view, std::string_view word,
                                          const field_choice& fields) {
  const auto& index = view.index();
  std::uint64_t whole = 0;
  const auto read = std::from_chars(word.begin(), word.end(), whole);
  if (read.ec != std::errc{} || read.ptr != word.end() || static_cast<double>(whole) <= number_word_max ||
      !index.columns().source().searches_all_fields)
    return std::nullopt;
  query_node equal;
  equal.tag = query_node::type::number;
  equal.number = parse_json_number(std::to_string(whole)).value();
  slot_set found(index.slots().end());
  index.fields().each([&](std::string_view name, field_number f) {
    view.pacing().spend(200);
    if (!fields.has(f) || name.starts_with(internal_mark)) return;
    const fact_filter filter{index.columns(), index.slots(), view.pacing(), f, fact_filter::kind::compare,
                             {&equal}};
    if (filter.estimate() > 0)
      found.unite(filter.matches(cheapest_way(filter, view.visible()), view.visible(), view.requests()));
  });
  found.keep_live(index.slots());
  return found;
}

std::uint32_t as_frequency(double occurrences) {
  return static_cast<std::uint32_t>(
      std::min(std::ceil(occurrences * frequency_unit), static_cast<double>(found_frequency_max)));
}

field_choice::field_choice(std::vector<weighted> fields, double heaviest)
    : everywhere_(false), heaviest_(heaviest), fields_(std::move(fields)) {
  // Of a field that is named twice the first weight counts, whichever other fields exist.
  std::stable_sort(fields_.begin(), fields_.end(), [](auto& a, auto& b) { return a.field < b.field; });
}

double field_choice::weight(field_number f) const {
  if (everywhere_) return 1;
  const auto found =
      std::lower_bound(fields_.begin(), fields_.end(), f,
                       [](const weighted& w, field_number wanted) { return w.field < wanted; });
  return found != fields_.end() && found->field == f ? found->weight : 0;
}

double field_choice::share_of_field_with(const inverted_index& index, slot_t s, std::size_t words) const {
  if (everywhere_) return 1;
  double most = 0;
  index.each_field(s, [&](field_number f, std::uint32_t in_it) {
    if (in_it == words) most = std::max(most, weight(f));
  });
  return most / heaviest_;
}

double field_choice::length(const inverted_index& index, slot_t s) const {
  if (everywhere_) return index.slots().length(s);
  double sum = 0;
  index.each_field(s, [&](field_number f, std::uint32_t words) { sum += weight(f) * words; });
  return sum;
}

double field_choice::average_length(const index_view& view) const {
  std::vector<double> parts;
  for (auto& w : fields_)
    parts.push_back(w.weight * view.average_words(w.field));
  // The order of the fields, and with it the rounding of the sum, depends on documents that the view hides.
  std::ranges::sort(parts);
  return std::accumulate(parts.begin(), parts.end(), 0.0);
}

std::vector<found_match> find_any(const index_view& view, std::span<const expansion> terms,
                                  const field_choice& fields, const slot_set* among) {
  const auto& index = view.index();
  std::vector<found_match> found;
  if (fields.nowhere()) return found;
  std::uint64_t postings = 0;
  const std::uint64_t documents = among != nullptr ? among->count() : view.documents();
  for (auto& e : terms)
    postings += std::min<std::uint64_t>(index.postings(e.term).live(), documents);
  const auto end = index.slots().end();
  if (terms.size() > 1 && postings > end / dense_share) {
    const auto& pacing = view.pacing();
    std::vector<found_match> dense;
    dense.reserve(end);
    while (dense.size() < end) { // touching so much fresh memory takes milliseconds
      dense.resize(std::min<std::size_t>(end, dense.size() + 4'096));
      pacing.spend(20'000);
    }
    each_match(view, terms, fields, among, [&](const found_match& m) { join(dense[m.slot], m); });
    found.reserve(std::min<std::uint64_t>(postings, end));
    for (auto& m : dense) {
      pacing.spend(3);
      if (m.frequency > 0) found.push_back(m);
    }
    return found;
  }
  found.reserve(postings);
  each_match(view, terms, fields, among, [&](const found_match& m) { found.push_back(m); });
  if (terms.size() <= 1) return found;
  std::sort(found.begin(), found.end(),
            view.pacing().comparing([](auto& a, auto& b) { return a.slot < b.slot; }));
  std::size_t kept = 0;
  for (std::size_t i = 0; i < found.size(); ++i) {
    if (kept > 0 && found[kept - 1].slot == found[i].slot)
      join(found[kept - 1], found[i]);
    else
      found[kept++] = found[i];
  }
  found.resize(kept);
  return found;
}

std::vector<found_match> find_phrase(const index_view& view, std::span<const std::string> terms,
                                     std::span<const std::uint32_t> positions, const field_choice& fields,
                                     const slot_set* among) {
  if (fields.nowhere() || terms.empty() || terms.size() != positions.size()) return {};
  phrase_terms wanted;
  for (std::size_t i = 0; i < terms.size(); ++i) {
    const auto id = view.index().find_term(terms[i]);
    if (id == no_term || positions[i] < positions[0]) return {};
    wanted.emplace_back(id, positions[i] - positions[0]);
  }
  std::sort(wanted.begin(), wanted.end());
  if (among == nullptr && view.has_few()) among = view.visible();
  const auto find = [&] { return read_phrase(view, wanted, fields, among); };
  return fields.everywhere() && among == nullptr ? view.phrase_matches(wanted, find) : find();
}

} // namespace troupe::search
