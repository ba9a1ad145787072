#include "search/engine/hit_highlights.hpp"

#include "search/engine/chosen_fields.hpp"
#include "search/engine/passage_snippet.hpp"
#include "search/text/highlighter.hpp"

#include <algorithm>
#include <set>

namespace troupe::search {

namespace {

std::size_t nodes_in(const query_node& query) {
  std::size_t count = 1;
  for (const auto& child : query.children)
    count += nodes_in(child);
  return count;
}

extracted searched_texts(const search_context& c, const document& d) {
  const auto& settings = c.index.settings;
  auto content = extract(d, settings.searched, settings.html, {}, settings.infix);
  if (!c.fields.empty())
    std::erase_if(content.texts, [&](const text_part& part) {
      return std::ranges::count(c.fields, part.field.view(), &weighted_field::name) == 0;
    });
  return content;
}

bool shows_all_words(const search_context& c, const search_snippet& snippet, const query_node& query) {
  if (c.request.syntax != search_syntax::plain) return true;
  const auto& words = (query.tag == query_node::type::preferred ? query.children.front() : query).children;
  std::set<std::string> shown;
  for (const auto& [begin, end] : snippet.marks)
    shown.insert(c.words().stem(c.words().fold(snippet.text.substr(begin, end - begin))));
  return std::ssize(shown) >= std::ranges::count(words, false, &query_node::unmarked);
}

std::string_view without_ellipses(std::string_view text) {
  constexpr std::string_view dots = "…";
  if (text.starts_with(dots)) text.remove_prefix(dots.size());
  if (text.ends_with(dots)) text.remove_suffix(dots.size());
  return text;
}

} // namespace

std::vector<search_snippet> highlights_of(const search_context& c, const document& d, const query_node* words,
                                          std::optional<vector_hit> nearest, std::size_t& bytes_left) {
  extracted content;
  snippet_settings settings;
  std::vector<search_snippet> marked;
  if (words != nullptr && words->tag != query_node::type::everything && bytes_left > 0) {
    c.pacing.spend(2'000 + (30 + 10 * nodes_in(*words)) * std::min(d.value.size(), bytes_left));
    content = searched_texts(c, d);
    settings.text_bytes_max = std::min(settings.text_bytes_max, bytes_left);
    bytes_left -= std::min(bytes_left, std::max<std::size_t>(d.value.size(), 1));
    marked = highlight(content, *words, c.words(), settings);
  }
  if (!nearest) return marked;
  const auto& passages = c.index.value_embeddings[nearest->doc].passages;
  if (nearest->passage >= passages.size()) return marked;
  const bool has_marks = words != nullptr && !marked.empty();
  if (has_marks && (passages.size() == 1 || (c.wants_text() && shows_all_words(c, marked.front(), *words))))
    return marked;
  c.pacing.spend(10 * d.value.size());
  const auto text = embeddable_text(d, c.index.settings.embedded, c.index.settings.html);
  auto found = passage_snippet(text, passages[nearest->passage]);
  if (!found) return marked;
  if (!has_marks) return {std::move(*found)};
  if (marked.front().text.find(without_ellipses(found->text)) != std::string::npos) return marked;
  // The passage comes first, with the words that it has, and under the name of its field if it lies in one.
  if (const auto whole = passage_snippet(text, passages[nearest->passage], SIZE_MAX))
    if (auto inside = highlight({{{"", whole->text}}, {}}, *words, c.words()); !inside.empty())
      found = std::move(inside.front());
  const auto shown = without_ellipses(found->text);
  for (const auto& part : content.texts)
    if (part.text.find(shown) != part.text.npos) found->field = part.field.view();
  std::erase_if(marked, [&](const search_snippet& other) { // what would repeat it
    const auto own = without_ellipses(other.text);
    const auto at = text.find(own), begin = text.find(shown);
    return at < begin + shown.size() && begin < at + own.size();
  });
  marked.insert(marked.begin(), std::move(*found));
  marked.resize(std::min(marked.size(), settings.snippets_max));
  return marked;
}

} // namespace troupe::search
