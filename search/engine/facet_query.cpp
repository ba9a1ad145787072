#include "search/engine/facet_query.hpp"

#include "base/ascii.hpp"

#include <algorithm>

namespace troupe::search {

facet_query::facet_query(std::string_view text, analyzer& words, pace pacing)
    : text_(ascii::trimmed(text)), words_(&words), pacing_(pacing) {
  words.analyze(text, tokens_);
  for (const auto& t : tokens_) {
    typed_.push_back(
        {words.other_beginnings(t.word, text.substr(t.begin, t.end - t.begin)), std::string{t.term}});
    typed_.back().beginnings.emplace_back(t.word);
  }
}

bool facet_query::operator()(std::string_view value) {
  pacing_.spend(100 + (10 + typed_.size()) * value.size());
  if (typed_.empty()) return value.find(text_) != std::string_view::npos;
  words_->split(value, tokens_);
  std::string joined; // "redb" begins "Red Bull"
  for (std::size_t i = 0; typed_.size() == 1 && i < tokens_.size(); ++i)
    joined += tokens_[i].word;
  if (joined.starts_with(typed_.front().beginnings.back())) return true;
  return std::ranges::all_of(typed_, [&](const typed_word& typed) {
    return std::ranges::any_of(tokens_, [&](const token& t) {
      // Stemming is slow, and changes only the end of a word.
      return std::ranges::any_of(typed.beginnings,
                                 [&](const auto& one) { return t.word.starts_with(one); }) ||
             (t.word.starts_with(std::string_view{typed.term}.substr(0, 2)) &&
              words_->stem(t.word) == typed.term);
    });
  });
}

} // namespace troupe::search
