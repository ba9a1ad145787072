#include "search/text/text_index.hpp"

#include "base/utf8.hpp"

#include "search/text/columns/field_counts.hpp"
#include "search/text/inverted_index.hpp"
#include "search/text/matching/match_finder.hpp"
#include "search/text/matching/text_search.hpp"
#include "search/words/digit_groups.hpp"
#include "search/words/edit_distance.hpp"

#include <algorithm>
#include <cmath>
#include <tuple>
#include <unicode/uchar.h>

namespace troupe::search {

namespace {

/// Shorter words have too many neighbours to guess which one was meant.
constexpr std::size_t one_edit_letters = 4;
constexpr std::size_t two_edits_letters = 8;
/// One edit away from fewer letters is the beginning of too many words.
constexpr std::size_t near_beginning_letters = 5;

/// 0 if the word has anything else: a digit is seldom a mistake, and another number, emoji or ideograph never
/// what was meant.
std::size_t letters_in(std::string_view word) {
  std::size_t letters = 0;
  for (std::size_t at = 0; at < word.size(); ++letters) {
    const auto c = decode_utf8(word, at);
    const auto point = static_cast<UChar32>(c.value);
    const bool is_letter =
        point == '\'' || (u_isalpha(point) && !u_hasBinaryProperty(point, UCHAR_IDEOGRAPHIC));
    if (!c.valid || !is_letter) return 0;
    at += c.size;
  }
  return letters;
}

/// The words whose beginning is so many edits from what was typed; those that are so as a whole come first.
similar_words begun_near(const index_view& view, std::string_view typed, std::uint8_t distance,
                         std::size_t words_max) {
  const auto& dictionary = view.index().words();
  const auto& pacing = view.pacing();
  edit_distances distances{typed, distance};
  std::vector<std::tuple<bool, std::uint64_t, std::string_view, std::string_view>> found;
  for (const auto beginning : beginnings_near(view, typed, distance))
    dictionary.each_with_prefix(beginning, [&](term_id w) {
      pacing.spend(200);
      if (view.term_of(w) == no_term) return;
      const auto word = dictionary.text(w);
      found.emplace_back(distances.to(word) > distance, view.documents() - view.documents_with(w), word,
                         beginning);
    });
  std::sort(found.begin(), found.end(), pacing.comparing(std::less{}));
  similar_words out{distance, {}};
  for (const auto& [is_longer, without, word, beginning] : found) {
    if (out.words.size() < words_max) out.words.emplace_back(word);
    if (out.beginnings.size() == words_max) break;
    if (std::ranges::find(out.beginnings, beginning) == out.beginnings.end())
      out.beginnings.emplace_back(beginning);
  }
  return out;
}

} // namespace

struct text_index::impl {
  impl(const text_settings& s, std::shared_ptr<analyzer> a) : settings(s), words(std::move(a)) {}
  const index_view& or_all(const index_view* view) const { return view ? *view : all; }

  text_settings settings;
  std::shared_ptr<analyzer> words;
  inverted_index index;
  const index_view all{index};
  std::vector<token> tokens; ///< scratch
};

result<text_index> text_index::make(const text_settings& settings, std::shared_ptr<analyzer> words) {
  if (!std::isfinite(settings.k1) || settings.k1 < 0)
    return error{errc::invalid_argument, "k1 has to be a number of at least 0"};
  if (!(settings.b >= 0 && settings.b <= 1))
    return error{errc::invalid_argument, "b has to be a number from 0 to 1"};
  if (!words) {
    auto own = analyzer::make(settings.words);
    if (!own) return own.error();
    words = std::make_shared<analyzer>(*std::move(own));
  }
  return text_index(std::make_unique<impl>(settings, std::move(words)));
}

text_index text_index::empty_like() const {
  text_index empty{std::make_unique<impl>(impl_->settings, impl_->words)};
  empty.inverted().set_source(inverted().columns().source());
  return empty;
}

text_index::text_index(std::unique_ptr<impl> parts) : impl_(std::move(parts)) {}
text_index::text_index(text_index&&) noexcept = default;
text_index& text_index::operator=(text_index&&) noexcept = default;
text_index::~text_index() = default;

void text_index::put(doc_id d, const extracted& content, const blob& value, const blob& replaced) {
  auto& tokens = impl_->tokens;
  for (auto& part : content.texts) {
    impl_->words->split(part.text, tokens);
    const auto numbers = part.has_codes ? grouped_numbers(part.text) : std::vector<grouped_number>{};
    for (std::size_t at = 0, words = tokens.size(); const auto& number : numbers) {
      while (at < words && tokens[at].end <= number.begin)
        ++at;
      if (at < words) tokens.push_back({number.digits, {}, tokens[at].position}); // as a part of that word
      if (number.end - number.begin == part.text.size()) impl_->index.add_whole_text(number.digits);
    }
    if (!numbers.empty()) std::ranges::stable_sort(tokens, {}, &token::position);
    impl_->index.add_part(
        part.field.view(), tokens, [&](std::string_view word) { return impl_->words->stem(word); },
        part.is_number);
  }
  impl_->index.commit(d, content.facts, value, replaced);
  if (tokens.capacity() > impl_->index.scratch_kept()) tokens = std::vector<token>{};
}

void text_index::erase(doc_id d) {
  impl_->index.erase(d);
}

bool text_index::reclaim_some(std::size_t work) {
  return impl_->index.reclaim_some(work);
}

text_answer text_index::search(const text_request& ask) const {
  return find_best(impl_->or_all(ask.view), impl_->settings, ask);
}

doc_set text_index::matches(const text_request& ask) const {
  return documents_of(slots_matching(ask), impl_->index.slots());
}

slot_set text_index::slots_matching(const text_request& ask) const {
  return find_all(impl_->or_all(ask.view), impl_->settings, ask);
}

text_answer text_index::best_with_ties(const text_request& ask) const {
  return find_best_with_ties(impl_->or_all(ask.view), impl_->settings, ask);
}

bool text_index::matches_at_least(const text_request& ask, std::size_t count) const {
  return has_matches(impl_->or_all(ask.view), impl_->settings, ask, count);
}

const inverted_index& text_index::inverted() const {
  return impl_->index;
}

inverted_index& text_index::inverted() {
  return impl_->index;
}

bool text_index::contains(std::string_view term, const index_view* view) const {
  return impl_->or_all(view).find_term(term) != no_term;
}

bool text_index::contains_number(std::string_view word, const index_view* view) const {
  const auto found = find_large_number(impl_->or_all(view), word, {});
  return found && found->count() > 0;
}

bool text_index::contains_beginning(std::string_view beginning, const index_view* view) const {
  return impl_->or_all(view).has_completion(beginning);
}

std::uint64_t text_index::documents_with(std::string_view term, const index_view* view) const {
  const auto& seen = impl_->or_all(view);
  const auto id = seen.find_term(term);
  return id == no_term ? 0 : seen.documents_with_term(id);
}

bool text_index::is_common(std::string_view term, const index_view* view) const {
  return documents_with(term, view) * 2 > impl_->or_all(view).documents();
}

similar_words text_index::nearest(std::string_view word, std::size_t words_max,
                                  const index_view* view) const {
  const auto letters = letters_in(word);
  if (letters < one_edit_letters) return {};
  for (std::uint8_t distance = 1; distance <= (letters < two_edits_letters ? 1 : 2); ++distance) {
    auto found = words_near(impl_->or_all(view), word, distance);
    if (found.empty()) continue;
    const auto shown = found.begin() + static_cast<std::ptrdiff_t>(std::min(words_max, found.size()));
    std::partial_sort(found.begin(), shown, found.end());
    similar_words out{distance, {}};
    for (auto at = found.begin(); at != shown; ++at)
      out.words.emplace_back(at->second);
    return out;
  }
  return {};
}

similar_words text_index::nearest_beginning(std::string_view beginning, std::size_t words_max,
                                            const index_view* view) const {
  const auto letters = letters_in(beginning);
  if (letters < near_beginning_letters) return nearest(beginning, words_max, view);
  for (std::uint8_t distance = 1; distance <= (letters < two_edits_letters ? 1 : 2); ++distance)
    if (auto found = begun_near(impl_->or_all(view), beginning, distance, words_max); !found.words.empty())
      return found;
  return {};
}

std::vector<facet_value> text_index::facets(std::string_view field, const doc_set& over,
                                            std::size_t limit) const {
  const auto among = slots_of(over, impl_->index.slots());
  const counted_slots counted{&impl_->index, &among};
  return count_facet({&counted, 1}, {}, {std::string{field}, static_cast<std::uint32_t>(limit)})
      .value()
      .entries.values;
}

std::vector<std::vector<score_addend>> text_index::explain(const text_request& ask,
                                                           std::span<const doc_id> docs) const {
  return explain_scores(impl_->or_all(ask.view), impl_->settings, ask, docs);
}

std::uint64_t text_index::documents() const {
  return impl_->index.slots().documents();
}
std::uint64_t text_index::terms() const {
  return impl_->index.live_terms();
}
std::uint64_t text_index::memory_bytes() const {
  return sizeof(impl) + impl_->index.memory_bytes() + capacity_bytes(impl_->tokens);
}

void text_index::use_analyzer(std::shared_ptr<analyzer> words) {
  impl_->words = std::move(words);
}

analyzer& text_index::words() {
  return *impl_->words;
}

} // namespace troupe::search
