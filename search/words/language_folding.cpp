#include "search/words/language_folding.hpp"

#include "base/utf8.hpp"

#include <unicode/normalizer2.h>
#include <unicode/uchar.h>
#include <unicode/unistr.h>

#include <algorithm>
#include <array>
#include <utility>

namespace troupe::search {

namespace {

// The languages of libstemmer whose readers take "cafe" for "café".
constexpr std::array<std::string_view, 11> with_accents_left_out{
    "english", "porter",  "french", "spanish",  "portuguese", "italian",
    "dutch",   "catalan", "irish",  "romanian", "german"};
constexpr std::array<std::string_view, 7> with_accents_in_endings{
    "french", "spanish", "portuguese", "italian", "catalan", "irish", "romanian"};
constexpr std::array<std::string_view, 13> french{"l", "m", "t",     "qu",     "n",      "s",     "j",
                                                  "d", "c", "jusqu", "quoiqu", "lorsqu", "puisqu"};
constexpr std::array<std::string_view, 12> italian{"l",    "d",    "un",   "all",   "dall", "dell",
                                                   "nell", "sull", "coll", "quell", "c",    "gl"};
constexpr std::array<std::string_view, 6> catalan{"d", "l", "m", "n", "s", "t"};

/// Whether German may have an umlaut for this letter, with or without an e after it. Not in "Bauer" and
/// "Quelle".
bool may_be_umlaut(std::string_view word, std::size_t at) {
  if (word[at] == 'a' || word[at] == 'o') return true;
  return word[at] == 'u' && (at == 0 || std::string_view{"aeiouyq"}.find(word[at - 1]) == word.npos);
}

void replace_letter(std::string& word, std::string_view letter, std::string_view by) {
  for (auto at = word.find(letter); at != std::string::npos; at = word.find(letter, at + by.size()))
    word.replace(at, letter.size(), by);
}

bool is_latin(UChar32 c) {
  return c < 0x250 || (c >= 0x1E00 && c < 0x1F00);
}

/// Returns 0 for a character that is left out.
char32_t unified_form(char32_t c) {
  switch (c) {
  case 0x2019: return '\'';   // the curved apostrophe
  case 0x00D7: return 'x';    // the multiplication sign
  case 0x06CC: return 0x064A; // Persian yeh
  case 0x06A9: return 0x0643; // Persian kaf
  case 0x066B: return '.';    // the Arabic decimal separator
  case 0x066C: return ',';    // the Arabic thousands separator
  default: break;
  }
  if (c >= 0x1F3FB && c <= 0x1F3FF) return 0; // the skin tones of emoji
  const auto digit = c < 0x660 ? -1 : u_charDigitValue(static_cast<UChar32>(c));
  return digit < 0 ? c : U'0' + static_cast<char32_t>(digit);
}

} // namespace

void unify_forms(std::string& word) {
  for (std::size_t at = 0; at < word.size();) {
    const auto c = decode_utf8(word, at);
    const auto unified = c.size == 1 ? c.value : unified_form(c.value);
    if (unified == c.value) {
      at += c.size;
      continue;
    }
    std::string other;
    if (unified != 0) append_utf8(unified, other);
    word.replace(at, c.size, other);
    at += other.size();
  }
}

std::string_view full_name(std::string_view language) {
  constexpr std::pair<std::string_view, std::string_view> names[]{
      {"en", "english"},    {"eng", "english"},    {"fr", "french"},     {"fra", "french"},
      {"fre", "french"},    {"es", "spanish"},     {"esl", "spanish"},   {"spa", "spanish"},
      {"pt", "portuguese"}, {"por", "portuguese"}, {"it", "italian"},    {"ita", "italian"},
      {"nl", "dutch"},      {"nld", "dutch"},      {"dut", "dutch"},     {"ca", "catalan"},
      {"cat", "catalan"},   {"ga", "irish"},       {"gle", "irish"},     {"ro", "romanian"},
      {"ron", "romanian"},  {"rum", "romanian"},   {"de", "german"},     {"deu", "german"},
      {"ger", "german"},    {"tr", "turkish"},     {"tur", "turkish"},   {"da", "danish"},
      {"dan", "danish"},    {"fi", "finnish"},     {"fin", "finnish"},   {"hu", "hungarian"},
      {"hun", "hungarian"}, {"no", "norwegian"},   {"nor", "norwegian"}, {"ru", "russian"},
      {"rus", "russian"},   {"sv", "swedish"},     {"swe", "swedish"}};
  const auto found =
      std::ranges::find(names, language, &std::pair<std::string_view, std::string_view>::first);
  return found != std::end(names) ? found->second : language;
}

bool folds_accents(std::string_view language) {
  return std::ranges::find(with_accents_left_out, language) != with_accents_left_out.end();
}

bool has_accents_in_endings(std::string_view language) {
  return std::ranges::find(with_accents_in_endings, language) != with_accents_in_endings.end();
}

void spell_for_second_term(std::string_view language, std::string& word) {
  if (language == "german") {
    const auto typed = word;
    for (const auto& [umlaut, with_e] : {std::pair{"ä", "ae"}, {"ö", "oe"}, {"ü", "ue"}})
      replace_letter(word, umlaut, with_e);
    if (word == typed) word = without_umlaut_e(word);
    return;
  }
  constexpr std::array<std::string_view, 3> endings[]{{"spanish", "acion", "ación"},
                                                      {"spanish", "ucion", "ución"},
                                                      {"portuguese", "acao", "ação"},
                                                      {"portuguese", "acoes", "ações"}};
  for (const auto& [of, typed, meant] : endings)
    if (of == language && word.ends_with(typed)) word.replace(word.size() - typed.size(), word.npos, meant);
  if (language != "romanian") return;
  replace_letter(word, "ș", "ş");
  replace_letter(word, "ț", "ţ");
}

void lower_turkish_i(std::string& word, std::string_view small_of_plain_i) {
  replace_letter(word, "I\u0307", "i");
  replace_letter(word, "İ", "i");
  replace_letter(word, "I", small_of_plain_i);
}

std::string with_dotted_i(std::string_view word) {
  std::string out{word};
  replace_letter(out, "ı", "i");
  return out;
}

std::string without_umlaut_e(std::string_view word) {
  std::string out;
  for (std::size_t at = 0; at < word.size(); ++at)
    if (word[at] != 'e' || at == 0 || !may_be_umlaut(word, at - 1)) out += word[at];
  return out;
}

std::vector<std::string> umlaut_spellings(std::string_view beginning) {
  constexpr std::size_t spellings_max = 8;
  const auto plain = without_umlaut_e(beginning);
  std::vector<std::string> all{plain};
  for (std::size_t at = 0; at + 1 < plain.size() && all.size() < spellings_max; ++at) {
    if (!may_be_umlaut(plain, at)) continue;
    for (std::size_t i = 0, before = all.size(); i < before; ++i) {
      auto longer = all[i];
      longer.insert(longer.size() - (plain.size() - at - 1), 1, 'e');
      all.push_back(std::move(longer));
    }
  }
  std::erase(all, beginning);
  return all;
}

std::vector<std::string> yo_spellings(std::string_view beginning) {
  constexpr std::string_view ye = "е";
  constexpr std::string_view yo = "ё";
  std::string plain{beginning};
  replace_letter(plain, yo, ye);
  if (plain != beginning) return {plain};
  std::vector<std::string> all;
  for (auto at = plain.find(ye); at != std::string::npos; at = plain.find(ye, at + ye.size()))
    all.emplace_back(plain).replace(at, ye.size(), yo);
  return all;
}

std::span<const std::string_view> joined_articles(std::string_view language) {
  if (language == "french") return french;
  if (language == "italian") return italian;
  if (language == "catalan") return catalan;
  return {};
}

void remove_accents(std::string_view term, std::string& out) {
  out.assign(term);
  UErrorCode status = U_ZERO_ERROR;
  const auto* decomposing = icu::Normalizer2::getNFDInstance(status);
  const auto unicode =
      icu::UnicodeString::fromUTF8(icu::StringPiece{term.data(), static_cast<std::int32_t>(term.size())});
  const auto apart = U_SUCCESS(status) ? decomposing->normalize(unicode, status) : unicode;
  // Fails only without memory or without ICU's data. The term keeps its accents then.
  if (U_FAILURE(status)) return;
  icu::UnicodeString bare;
  bool latin = false;
  for (std::int32_t i = 0; i < apart.length(); i = apart.moveIndex32(i, 1)) {
    const auto c = apart.char32At(i);
    if (latin && u_charType(c) == U_NON_SPACING_MARK) continue;
    latin = is_latin(c);
    switch (c) {
    case 0x0153: bare.append("oe"); break;
    case 0x00E6: bare.append("ae"); break;
    case 0x00F8: bare.append(UChar{'o'}); break;
    case 0x0142: bare.append(UChar{'l'}); break;
    case 0x0111: bare.append(UChar{'d'}); break;
    default: bare.append(c);
    }
  }
  out.clear();
  // Marks of other scripts are put back where they were.
  const auto* composing = icu::Normalizer2::getNFCInstance(status);
  (U_SUCCESS(status) ? composing->normalize(bare, status) : bare).toUTF8String(out);
}

} // namespace troupe::search
