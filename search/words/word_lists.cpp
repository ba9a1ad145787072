#include "search/words/word_lists.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

/// The lines from the first one on that is not less than the word.
std::string_view lines_from(std::string_view lines, std::string_view word) {
  std::size_t from = 0;
  for (auto to = lines.size(); from < to;) {
    const auto end = lines.find('\n', from + (to - from) / 2);
    const auto begin = lines.rfind('\n', end - 1) + 1;
    if (lines.substr(begin, end - begin) < word)
      from = end + 1;
    else
      to = begin;
  }
  return lines.substr(from);
}

} // namespace

bool word_list::contains(std::string_view word) const {
  const auto rest = lines_from(lines, word);
  return !rest.empty() && rest.substr(0, rest.find('\n')) == word;
}

std::vector<std::string_view> word_list::beginning_with(std::string_view beginning, std::size_t most) const {
  std::vector<std::string_view> found;
  for (auto rest = lines_from(lines, beginning);
       found.size() < most && !rest.empty() && rest.starts_with(beginning);)
    rest.remove_prefix(found.emplace_back(rest.substr(0, rest.find('\n'))).size() + 1);
  return found;
}

language_lists lists_of_language(std::string_view language) {
  const auto all = all_language_lists();
  const auto found =
      std::ranges::find(all, language == "porter" ? "english" : language, &language_lists::language);
  return found != all.end() ? *found : language_lists{};
}

} // namespace troupe::search
