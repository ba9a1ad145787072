#include "search/words/english_plurals.hpp"

#include "base/ascii.hpp"

#include <algorithm>
#include <array>

namespace troupe::search {

namespace {

/// The stemmer takes the s of these for an ending, or leaves the e of their plurals.
constexpr auto singulars_with_s = std::to_array<std::string_view>(
    {"alias", "amaryllis", "bus", "canvas", "chrysalis", "clematis", "gas", "ibis", "iris", "lens", "mantis",
     "metropolis", "pancreas", "pelvis", "plus", "rhinoceros", "thermos", "trellis"});
/// Without their s, these would be other words or abbreviations.
constexpr auto no_plurals = std::to_array<std::string_view>(
    {"asus", "cms", "dns", "dts", "fps", "ftps", "gbps", "gps",  "gts",  "https", "lts", "mbps", "mms",
     "mrs",  "nfs", "nhs", "pbs", "rds", "sms",  "sns",  "this", "thus", "tls",   "vhs", "xls",  "xps"});

bool has_vowel(std::string_view letters) {
  return letters.find_first_of("aeiouy") != std::string_view::npos;
}

/// The stemmer keeps an s that follows a u, or that no vowel precedes but the letter directly before it.
bool is_plural_with_s(std::string_view word, const word_list& words) {
  if (word.size() < 3 || word.ends_with("ss") || !ascii::is_letter(word[0]) || !ascii::is_letter(word[1]) ||
      std::ranges::count(no_plurals, word) > 0)
    return false;
  const auto singular = word.substr(0, word.size() - 1);
  if (word.size() == 3) return !has_vowel(singular);
  if (!has_vowel(word.substr(0, word.size() - 2))) return true;
  if (!singular.ends_with('u')) return false;
  // The list has no words of three letters, and no abbreviations such as APUs.
  if (singular == "emu" || singular == "gnu") return true;
  const bool like_abbreviation = word.size() == 4 && !has_vowel(word.substr(1, 1)) && !words.contains(word);
  return like_abbreviation || words.contains(singular);
}

} // namespace

std::string_view with_english_plural(std::string_view word, std::string_view stem, const word_list& words) {
  if (!word.ends_with('s')) return stem;
  for (const auto singular : singulars_with_s) {
    const auto ending = word.starts_with(singular) ? word.substr(singular.size()) : "-";
    if (ending.empty() || ending == "es" || ending == "'s") return word.substr(0, singular.size());
  }
  return stem == word && is_plural_with_s(word, words) ? word.substr(0, word.size() - 1) : stem;
}

} // namespace troupe::search
