#include "search/words/analyzer.hpp"

#include "base/ascii.hpp"
#include "base/utf8.hpp"
#include "search/words/ascii_forms.hpp"
#include "search/words/english_plurals.hpp"
#include "search/words/language_folding.hpp"
#include "search/words/stem_cache.hpp"
#include "search/words/stop_words.hpp"
#include "search/words/word_lists.hpp"
#include "search/words/word_parts.hpp"
#include "search/words/word_signs.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <libstemmer.h>
#include <limits>
#include <unicode/bytestream.h>
#include <unicode/normalizer2.h>
#include <unicode/stringpiece.h>
#include <utility>

namespace troupe::search {

namespace {

constexpr std::array<char, 128> make_lower() {
  std::array<char, 128> lower{};
  for (std::size_t c = 0; c < lower.size(); ++c)
    lower[c] = static_cast<char>(c >= 'A' && c <= 'Z' ? c - 'A' + 'a' : c);
  return lower;
}
constexpr auto lower = make_lower();

constexpr std::string_view fraction_slash = "\u2044";

struct stemmer_closer {
  void operator()(sb_stemmer* s) const { sb_stemmer_delete(s); }
};

/// Memory for the terms of one call, in chunks that never move. The next call reuses it.
class term_arena {
public:
  void clear() {
    if (chunks_.size() > chunks_kept) chunks_.resize(chunks_kept);
    chunk_ = 0;
    used_ = 0;
  }

  /// Copies a term of at most term_bytes_max bytes.
  std::string_view keep(const char* term, std::size_t size) {
    char* place = room_for(size);
    std::memcpy(place, term, size);
    return {place, size};
  }
  /// The same for a term in an array of at least stem_cache::word_bytes_max bytes: mostly two instructions.
  std::string_view keep_padded(const char* term, std::size_t size) {
    if (size > stem_cache::word_bytes_max) return keep(term, size);
    char* place = room_for(size);
    std::memcpy(place, term, stem_cache::word_bytes_max);
    return {place, size};
  }

  std::size_t memory_bytes() const { return chunks_.size() * chunk_bytes; }

private:
  static constexpr std::size_t chunk_bytes = 4 * 1024;
  static constexpr std::size_t chunks_kept = 256; // 1 MiB stays allocated between calls

  char* room_for(std::size_t size) {
    if (chunks_.empty() || used_ + std::max(size, stem_cache::word_bytes_max) > chunk_bytes) next_chunk();
    return chunks_[chunk_].get() + std::exchange(used_, used_ + size);
  }
  [[gnu::noinline]] void next_chunk() {
    if (!chunks_.empty()) ++chunk_;
    if (chunk_ == chunks_.size()) chunks_.push_back(std::make_unique<char[]>(chunk_bytes));
    used_ = 0;
  }

  std::vector<std::unique_ptr<char[]>> chunks_;
  std::size_t chunk_ = 0;
  std::size_t used_ = 0;
};

/// A folded word, followed by zeros up to the width of a stem_cache key.
struct folded_word {
  std::array<char, term_bytes_max> bytes;
  std::size_t size = 0;

  std::string_view view() const { return {bytes.data(), size}; }
  void assign(std::string_view word) {
    size = word.size();
    std::memset(bytes.data(), 0, stem_cache::word_bytes_max);
    if (size != 0) std::memcpy(bytes.data(), word.data(), size);
  }
};

/// What a word may consist of: a bit for each kind of character.
enum : std::uint8_t { has_capital = 1, has_small = 2, has_separator = 4 };

constexpr std::array<std::uint8_t, 128> make_kinds() {
  std::array<std::uint8_t, 128> kinds{};
  for (std::size_t c = 0; c < kinds.size(); ++c)
    kinds[c] = c >= 'A' && c <= 'Z' ? has_capital : c >= 'a' && c <= 'z' ? has_small : 0;
  kinds['_'] = kinds['.'] = kinds[','] = kinds[';'] = kinds['+'] = has_separator;
  return kinds;
}
constexpr auto kinds = make_kinds();

/// Returns whether the word may have parts (search/words/word_parts.hpp).
bool fold_ascii(std::string_view word, folded_word& out) {
  out.size = std::min(word.size(), term_bytes_max);
  std::memset(out.bytes.data(), 0, stem_cache::word_bytes_max);
  std::uint8_t found = 0;
  for (std::size_t i = 0; i < out.size; ++i) {
    const auto c = static_cast<std::uint8_t>(word[i]) & 0x7F;
    out.bytes[i] = lower[c];
    if (i > 0) found |= kinds[c]; // one capital at the beginning separates nothing
  }
  return (found & has_separator) != 0 || found == (has_capital | has_small) || word.starts_with('.') ||
         (found != 0 && ascii::is_digit(word.front()));
}

} // namespace

struct analyzer::impl {
  std::unique_ptr<sb_stemmer, stemmer_closer> stemmer; ///< null: no stemming
  const icu::Normalizer2* folding = nullptr;           ///< owned by ICU, valid until the process ends
  bool leave_stop_words = false;
  bool without_accents = false;
  bool is_english = false;
  bool is_turkish = false;
  bool has_umlaut_e = false;
  bool has_second_terms = false;
  std::string language; ///< its full name
  language_lists lists;
  std::span<const std::string_view> articles;
  std::string accented; ///< with has_second_terms: the second spelling of the word folded last
  std::string spelt;    ///< a Turkish word before it is folded
  std::string bare;     ///< a term without accents
  stem_cache cache;
  term_arena arena;
  std::string scratch;

  /// Into `scratch`.
  void fold_case(std::string_view word) {
    scratch.clear();
    icu::StringByteSink<std::string> sink(&scratch);
    UErrorCode status = U_ZERO_ERROR;
    folding->normalizeUTF8(0, icu::StringPiece(word.data(), static_cast<std::int32_t>(word.size())), sink,
                           nullptr, status);
    if (U_FAILURE(status)) scratch.clear();
    unify_forms(scratch);
  }

  /// The same by the rules of the language.
  void fold_letters(std::string_view word) {
    if (!is_turkish) return fold_case(word);
    lower_turkish_i(spelt.assign(word), "ı");
    fold_case(spelt);
  }

  [[gnu::noinline]] void fold_unicode(std::string_view word, folded_word& out) {
    word = cut_utf8(word, word_bytes_max);
    if (is_turkish) {
      lower_turkish_i(spelt.assign(word), "i");
      fold_case(spelt);
      accented = cut_utf8(scratch, term_bytes_max);
    }
    fold_letters(word);
    if (has_second_terms && !is_turkish) accented = cut_utf8(scratch, term_bytes_max);
    if (without_accents) {
      // Before the stemmer, which would else find other stems with accents than without.
      remove_accents(scratch, bare);
      scratch.swap(bare);
    }
    out.assign(cut_utf8(scratch, term_bytes_max));
  }

  /// Returns whether the word may have parts.
  bool fold(std::string_view text, const word_range& word, folded_word& out) {
    auto bytes = text.substr(word.begin, word.end - word.begin);
    bool may_have_parts = false;
    if (word.ascii) {
      may_have_parts = fold_ascii(bytes, out);
      if (has_second_terms) accented = out.view();
      if (is_turkish && bytes.find('I') != std::string_view::npos) fold_unicode(bytes, out);
    } else {
      fold_unicode(bytes, out);
      may_have_parts =
          bytes.find_first_of("_.") != std::string_view::npos || part_rule::may_have_pieces(bytes);
    }
    if (!articles.empty()) drop_article(out);
    return may_have_parts;
  }

  /// Valid until the next call.
  [[gnu::noinline]] std::string_view stem(std::string_view folded) {
    if (!stemmer) return folded;
    const auto* bytes = sb_stemmer_stem(stemmer.get(), reinterpret_cast<const sb_symbol*>(folded.data()),
                                        static_cast<int>(folded.size()));
    const auto size = sb_stemmer_length(stemmer.get());
    if (bytes != nullptr && size > 0) {
      const std::string_view made{reinterpret_cast<const char*>(bytes), static_cast<std::size_t>(size)};
      folded = is_english ? with_english_plural(folded, made, lists.words) : made;
    }
    if (has_second_terms && without_accents &&
        std::ranges::any_of(folded, [](char c) { return (c & 0x80) != 0; })) {
      remove_accents(folded, bare);
      folded = bare;
    }
    return cut_utf8(folded, term_bytes_max);
  }

  /// Removes an article that is joined to the word: "l'avion" is "avion".
  [[gnu::noinline]] void drop_article(folded_word& word) {
    const auto apostrophe = word.view().find('\'');
    if (apostrophe == std::string_view::npos || apostrophe + 1 == word.size) return;
    if (std::ranges::find(articles, word.view().substr(0, apostrophe)) == articles.end()) return;
    const std::string rest{word.view().substr(apostrophe + 1)};
    word.assign(rest);
    accented.erase(0, accented.find('\'') + 1);
  }

  /// The term of a folded word; `kept` is the word in the arena. Valid until the next call of analyze().
  std::string_view term_of(const folded_word& word, std::string_view kept) {
    if (!stemmer) return kept;
    if (word.size > stem_cache::word_bytes_max) {
      auto made = stem(word.view());
      return arena.keep(made.data(), made.size());
    }
    stem_cache::key key;
    std::memcpy(&key.low, word.bytes.data(), sizeof key.low);
    std::memcpy(&key.high, word.bytes.data() + sizeof key.low, sizeof key.high);
    if (const auto& known = cache.at(key); known.word == key)
      return arena.keep_padded(known.stem.data(), known.size);
    const auto made = stem(word.view());
    if (auto& slot = cache.missed(key); made.size() <= slot.stem.size()) {
      slot.word = key;
      slot.size = static_cast<std::uint8_t>(made.size());
      std::memcpy(slot.stem.data(), made.data(), made.size());
    }
    return arena.keep(made.data(), made.size());
  }

  /// For the last token, which is the word that was folded last.
  template <bool with_terms>
  [[gnu::noinline]] void add_second_term(const folded_word& folded, std::vector<token>& out) {
    if (has_umlaut_e && accented == folded.view() && lists.words.contains(accented)) return; // as in "Poet"
    spell_for_second_term(language, accented);
    if (accented == folded.view() || accented.size() > term_bytes_max) return;
    folded_word with_accents;
    with_accents.assign(accented);
    auto second = out.back();
    second.word = arena.keep(accented.data(), accented.size());
    const auto term = term_of(with_accents, second.word);
    if (term == term_of(folded, out.back().word)) return;
    if (with_terms)
      out.back().second_term = term;
    else
      out.push_back(second);
  }

  /// A fraction such as ½ is two words, as 1/2 is. The second has no bytes of its own. Returns whether the
  /// word is a fraction.
  [[gnu::noinline]] bool add_fraction(std::string_view folded, const word_range& range, bool with_terms,
                                      std::uint32_t& position, std::vector<token>& out) {
    const auto slash = folded.find(fraction_slash);
    if (slash == std::string_view::npos || slash == 0 || slash + fraction_slash.size() == folded.size())
      return false;
    const auto end = static_cast<std::uint32_t>(range.end);
    auto begin = static_cast<std::uint32_t>(range.begin);
    for (const auto number : {folded.substr(0, slash), folded.substr(slash + fraction_slash.size())}) {
      const auto word = arena.keep(number.data(), number.size());
      const auto term = with_terms ? stem(word) : std::string_view{};
      out.push_back({word, with_terms ? arena.keep(term.data(), term.size()) : term, position++,
                     std::exchange(begin, end), end, false});
    }
    return true;
  }

  /// `with_terms` false: with the parts of words instead. All that most words need is inlined here, and the
  /// rest is marked so that it is not.
  template <bool with_terms>
  [[gnu::flatten]] void read_words(std::string_view text, std::vector<token>& out) {
    out.clear();
    arena.clear();
    word_range range;
    folded_word folded;
    std::uint32_t position = 0;
    for (std::size_t at = 0; find_word_with_signs(text, at, range); at = range.end) {
      const bool may_have_parts = fold(text, range, folded);
      if (folded.size == 0) continue; // the word has only invisible characters
      if (!range.ascii && add_fraction(folded.view(), range, with_terms, position, out)) continue;
      const auto add = [&](std::size_t begin, std::size_t end) {
        const auto word = arena.keep_padded(folded.bytes.data(), folded.size);
        const auto term = with_terms ? term_of(folded, word) : std::string_view{};
        out.push_back({word, term, position, static_cast<std::uint32_t>(begin),
                       static_cast<std::uint32_t>(end), may_have_parts});
      };
      add(range.begin, range.end);
      // Both German spellings of the query are words of their own, so the index needs no second one.
      if (has_second_terms && (with_terms || !has_umlaut_e)) add_second_term<with_terms>(folded, out);
      if (!with_terms && may_have_parts) {
        const auto whole = text.substr(range.begin, range.end - range.begin);
        each_part(whole, [&](std::size_t begin, std::size_t end) {
          if (range.ascii && !is_turkish)
            fold_ascii(whole.substr(begin, end - begin), folded);
          else
            fold_unicode(whole.substr(begin, end - begin), folded);
          if (folded.size == 0) return;
          add(range.begin + begin, range.begin + end);
        });
      }
      ++position;
    }
  }

  template <bool with_terms>
  void read(std::string_view text, std::vector<token>& out) {
    text = text.substr(0, std::numeric_limits<std::uint32_t>::max());
    is_all_ascii(text) ? read_words<with_terms>(text, out) : read_ascii_forms<with_terms>(text, out);
  }
  template <bool with_terms>
  [[gnu::noinline]] void read_ascii_forms(std::string_view text, std::vector<token>& out) {
    const ascii_forms plain{text};
    read_words<with_terms>(plain.text(), out);
    if (!plain.differs()) return;
    for (auto& one : out) {
      one.begin = plain.source_offset(one.begin);
      one.end = plain.source_offset(one.end);
    }
  }
};

analyzer::analyzer(std::unique_ptr<impl> parts) : impl_(std::move(parts)) {}
analyzer::analyzer(analyzer&&) noexcept = default;
analyzer& analyzer::operator=(analyzer&&) noexcept = default;
analyzer::~analyzer() = default;

result<analyzer> analyzer::make(const analyzer_settings& settings) {
  auto parts = std::make_unique<impl>();
  const auto& language = settings.language;
  if (language != "none") {
    const bool whole = language.find('\0') == std::string::npos;
    parts->stemmer.reset(whole ? sb_stemmer_new(language.c_str(), "UTF_8") : nullptr);
    if (!parts->stemmer)
      return error{errc::invalid_argument,
                   "no stemmer for the language \"" + language +
                       "\"; give a name that libstemmer knows, such as english, or none"};
  }
  UErrorCode status = U_ZERO_ERROR;
  parts->folding = icu::Normalizer2::getNFKCCasefoldInstance(status);
  if (U_FAILURE(status))
    return error{errc::unavailable,
                 std::string{u_errorName(status)} + ": ICU's normalization data cannot be read"};
  const auto name = full_name(language);
  parts->language = name;
  parts->is_english = name == "english" || name == "porter";
  parts->is_turkish = name == "turkish";
  parts->leave_stop_words = settings.stop_words && parts->is_english;
  parts->without_accents = settings.fold_accents && folds_accents(name);
  parts->has_umlaut_e = parts->without_accents && name == "german";
  parts->has_second_terms =
      parts->is_turkish || parts->has_umlaut_e || (parts->without_accents && has_accents_in_endings(name));
  parts->articles = joined_articles(name);
  parts->lists = lists_of_language(name);
  return analyzer{std::move(parts)};
}

void analyzer::analyze(std::string_view text, std::vector<token>& out) {
  impl_->read<true>(text, out);
}

void analyzer::split(std::string_view text, std::vector<token>& out) {
  impl_->read<false>(text, out);
}

void analyzer::analyze_query(std::string_view text, std::vector<token>& out) {
  impl_->read<true>(text, out);
  if (impl_->leave_stop_words)
    std::erase_if(out, [](const token& t) { return is_english_stop_word(t.word); });
}

std::string analyzer::fold(std::string_view word) {
  const ascii_forms plain{word};
  word = plain.text();
  word_range only, second;
  if (!find_word_with_signs(word, 0, only) || find_word(word, only.end, second)) return {};
  folded_word folded;
  impl_->fold(word, only, folded);
  return std::string{folded.view()};
}

std::string analyzer::stem(std::string_view folded) {
  folded = cut_utf8(folded, term_bytes_max);
  return std::string{folded.empty() ? folded : impl_->stem(folded)};
}

bool analyzer::is_stop_word(std::string_view typed) {
  if (impl_->is_english) {
    folded_word folded;
    fold_ascii(typed, folded);
    return std::ranges::all_of(typed, ascii::is_letter) && is_english_stop_word(folded.view());
  }
  impl_->fold_letters(cut_utf8(typed, word_bytes_max));
  return impl_->lists.stop_words.contains(impl_->scratch) ||
         (impl_->without_accents && impl_->lists.bare_stop_words.contains(impl_->scratch));
}

bool analyzer::begins_stop_word(std::string_view beginning) const {
  if (impl_->is_english) return begins_english_stop_word(beginning);
  return !impl_->lists.stop_words.beginning_with(beginning, 1).empty();
}

std::vector<std::string> analyzer::variants_of(std::string_view word) const {
  std::vector<std::string> others;
  for (const auto line : impl_->lists.variants.beginning_with(std::string{word} + ' ', SIZE_MAX))
    others.emplace_back(line.substr(word.size() + 1));
  return others;
}

bool analyzer::is_correct(std::string_view word) const {
  const auto& lists = impl_->lists;
  return lists.words.contains(word) || (impl_->without_accents && lists.bare_words.contains(word)) ||
         (impl_->has_umlaut_e && lists.bare_words.contains(without_umlaut_e(word)));
}

std::vector<std::string_view> analyzer::correct_words_from(std::string_view beginning,
                                                           std::size_t most) const {
  return impl_->lists.words.beginning_with(beginning, most);
}

std::vector<std::string> analyzer::other_beginnings(std::string_view beginning,
                                                    std::string_view typed) const {
  if (impl_->is_turkish && typed.find('I') != std::string_view::npos) return {with_dotted_i(beginning)};
  return impl_->has_umlaut_e ? umlaut_spellings(beginning) : yo_spellings(beginning);
}

std::size_t analyzer::memory_bytes() const {
  return sizeof(impl) + impl_->cache.memory_bytes() + impl_->arena.memory_bytes();
}

} // namespace troupe::search
