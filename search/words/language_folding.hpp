#pragma once

// What people of a language leave out when they type: accents, and articles that are joined to a word.

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::search {

/// Gives one form to characters that differ by keyboard, and that NFKC keeps apart: apostrophes, the digits
/// of all scripts, Persian and Arabic letters, and emoji with skin tones.
void unify_forms(std::string& word);

/// The name of a language that libstemmer also knows by a short one ("fr", "fra").
std::string_view full_name(std::string_view language);

/// Whether letters with accents count as those without in this language of the stemmer. Not where they are
/// letters of their own, as in Swedish and Turkish, and not without a stemmer.
bool folds_accents(std::string_view language);

/// Whether the stemmer knows some endings only with their accents, as in Spanish "habitación".
bool has_accents_in_endings(std::string_view language);
/// Gives frequent endings the accents that people leave out, and letters the form that the stemmer knows. A
/// German word gets the other spelling of its umlauts.
void spell_for_second_term(std::string_view language, std::string& word);

/// Call before case folding: in Turkish, İ is the capital of i, and I that of ı except in foreign names.
void lower_turkish_i(std::string& word, std::string_view small_of_plain_i);
/// With i for each ı.
std::string with_dotted_i(std::string_view word);

/// German writes an umlaut as its vowel and an e, too: "mueller" becomes "muller".
std::string without_umlaut_e(std::string_view word);
/// The other ways in which a German word may begin, with and without such an e. At most 8.
std::vector<std::string> umlaut_spellings(std::string_view beginning);

/// The articles and similar words that stand in front of an apostrophe, as in "l'avion"; folded. Empty for
/// most languages.
std::span<const std::string_view> joined_articles(std::string_view language);

/// Removes the accents of Latin letters, and writes ligatures as two letters. `out` is overwritten.
void remove_accents(std::string_view term, std::string& out);

/// Russians often write е for ё, which a word has at most once. Returns the other spellings of a beginning.
std::vector<std::string> yo_spellings(std::string_view beginning);

} // namespace troupe::search
