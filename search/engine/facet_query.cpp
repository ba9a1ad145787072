#include "search/engine/facet_query.hpp"

#include "base/ascii.hpp"
#include "search/words/hangul.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

/// "oneill" for "o'neill" and "jcrew" for "j.crew", but "1.5" stays.
void append_without_signs(std::string_view word, std::string& out) {
  for (const char c : word)
    if (c != '\'' && c != '_' && (c != '.' || ascii::is_digit(word.front()))) out += c;
}

} // namespace

facet_query::facet_query(std::string_view text, analyzer& words, pace pacing)
    : text_(ascii::trimmed(text)), words_(&words), pacing_(pacing) {
  words.analyze(text, tokens_);
  for (const auto& t : tokens_) {
    std::string bare;
    append_without_signs(t.word, bare);
    if (bare.empty()) bare = t.word;
    typed_joined_ += bare;
    typed_.push_back({words.other_beginnings(bare, text.substr(t.begin, t.end - t.begin)),
                      hangul_continuations(&t == &tokens_.back() ? bare : ""), std::string{t.term}});
    typed_.back().beginnings.push_back(std::move(bare));
  }
}

bool facet_query::typed_word::begins(std::string_view word) const {
  const auto after = std::upper_bound(continuations.begin(), continuations.end(), word);
  return (after != continuations.begin() && word.starts_with(*std::prev(after))) ||
         std::ranges::any_of(beginnings, [&](const auto& one) { return word.starts_with(one); });
}

bool facet_query::has(const typed_word& typed) const {
  const std::string_view joined = joined_;
  return std::ranges::any_of(starts_, [&](auto at) { return typed.begins(joined.substr(at)); }) ||
         std::ranges::any_of(tokens_, [&](const token& t) {
           // Stemming is slow, and changes only the end of a word.
           return typed.begins(t.word) || (t.word.starts_with(std::string_view{typed.term}.substr(0, 2)) &&
                                           words_->stem(t.word) == typed.term);
         });
}

bool facet_query::operator()(std::string_view value) {
  pacing_.spend(100 + (10 + typed_.size()) * value.size());
  if (typed_.empty()) return value.find(text_) != std::string_view::npos;
  words_->split(value, tokens_);
  joined_.clear();
  starts_.clear();
  for (std::size_t i = 0; i < tokens_.size(); ++i) {
    const auto& t = tokens_[i];
    if (i > 0 && t.position == tokens_[i - 1].position) continue; // a part of a word
    starts_.push_back(joined_.size());
    // In French the word of "L'Oréal" lacks its article.
    const auto written = value.substr(t.begin, t.end - t.begin);
    const auto apostrophe = std::min(written.find('\''), written.find("\u2019"));
    if (apostrophe < written.size() && t.word.find('\'') == std::string_view::npos) {
      joined_ += words_->fold(written.substr(0, apostrophe));
      starts_.push_back(joined_.size());
    }
    if (t.word.find('\'') == 1) starts_.push_back(joined_.size() + 1); // the Neill of O'Neill
    append_without_signs(t.word, joined_);
  }
  return joined_.starts_with(typed_joined_) ||
         std::ranges::all_of(typed_, [&](const typed_word& typed) { return has(typed); });
}

} // namespace troupe::search
