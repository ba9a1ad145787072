#include "search/words/element_braces.hpp"

#include "base/ascii.hpp"

namespace troupe::search {

std::optional<lexeme> element_opening(query_scanner in) {
  auto name = in.name();
  if (!name) return std::nullopt;
  // Without quotation marks, the dot was read as a part of the name.
  const bool is_bare = name->tag == lexeme::type::word;
  if (is_bare ? !name->text.ends_with('.') || !in.rest().starts_with('{') : !in.rest().starts_with(".{"))
    return std::nullopt;
  if (is_bare) name->text.pop_back();
  name->end = in.at() + (is_bare ? 1 : 2);
  return name;
}

std::optional<std::size_t> closing_brace(std::string_view text, std::size_t at) {
  // Ranges mix both kinds of brackets: price:{1 TO 5].
  for (std::size_t depth = 0; at < text.size();) {
    const char c = text[at];
    const bool may_be_apostrophe =
        c != '"' && (ascii::is_letter(text[at - 1]) || ascii::is_digit(text[at - 1]));
    if (query_scanner in{text, at}; !may_be_apostrophe && in.quoted()) {
      at = in.at();
      continue;
    }
    if (c == '"') break;
    if (c == '}' && depth == 0) return at;
    if (c == '{' || c == '[') ++depth;
    if ((c == '}' || c == ']') && depth > 0) --depth;
    ++at;
  }
  return std::nullopt;
}

void qualify_names(const lexeme& element, std::span<lexeme> inside) {
  using type = lexeme::type;
  const auto is = [&](std::size_t i, type tag) { return i < inside.size() && inside[i].tag == tag; };
  for (std::size_t i = 0; i < inside.size(); ++i) {
    const bool asks_for_presence = is(i, type::word) && inside[i].text == "has" && is(i + 1, type::colon);
    if (asks_for_presence) i += 2;
    const bool is_name = (is(i, type::word) || is(i, type::quoted)) &&
                         (asks_for_presence || is(i + 1, type::colon) || is(i + 1, type::compare));
    if (!is_name && !(is(i, type::open) && !inside[i].text.empty())) continue;
    inside[i].text.insert(0, element.text + '.');
    if (is_name && element.tag == type::quoted) inside[i].tag = type::quoted;
  }
}

} // namespace troupe::search
