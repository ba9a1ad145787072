#pragma once

#include <string_view>

namespace troupe::search {

/// Whether a folded word is an English stop word: too common to distinguish documents. Words that reverse the
/// meaning of a sentence ("not", "no", "without") are not stop words.
bool is_english_stop_word(std::string_view folded);
bool begins_english_stop_word(std::string_view folded);

} // namespace troupe::search
