// Warnings about names in a search that were probably meant otherwise.

#include "base/utf8.hpp"
#include "search/engine/engine_impl.hpp"
#include "search/text/known_fields.hpp"
#include "search/words/query_lexer.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

/// Of one answer: each may be compared with all names of fields.
constexpr std::size_t search_warnings_max = 8;

class warning_list {
public:
  warning_list(const inverted_index& index, const index_view* view) : known_(index, view) {}

  /// `or_inside`: a field inside it would do.
  void check_field(std::string_view part, const std::string& name, bool or_inside = false) {
    if (!is_first(part, name) || (or_inside ? known_.contains_path(name) : known_.contains(name))) return;
    auto text = std::string{part} + ": no value has the field " + shown(name);
    if (const auto meant = known_.nearest(name); !meant.empty())
      text += "; did you mean " + shown(meant) + "?";
    out_.push_back(std::move(text));
  }

  void check_fields(std::string_view part, const query_node& tree) {
    if (!tree.field.empty()) check_field(part, tree.field, tree.tag == query_node::type::has_field);
    for (const auto& child : tree.children)
      check_fields(part, child);
  }

  /// `in_stock`, `price gt 5` and `colour=red or blue` are valid filters that look for words.
  void check_word(const std::string& word) {
    if (!is_first("word", word)) return;
    const auto begin = "filter: " + shown(word) + " is looked for as a word; ";
    if (is_connective(word))
      out_.push_back(begin + "as an operator it is written in capitals");
    else if (known_.contains(word))
      out_.push_back(begin + "for the field write " + word + "=VALUE or has:" + word);
  }

  std::vector<std::string> take() { return std::move(out_); }

private:
  static std::string shown(std::string_view name) {
    return '"' + std::string{cut_utf8(name, field_bytes_max)} + '"';
  }

  bool is_first(std::string_view part, std::string_view name) {
    const std::pair one{part, name};
    if (out_.size() == search_warnings_max || std::ranges::find(seen_, one) != seen_.end()) return false;
    seen_.push_back(one);
    return true;
  }

  known_fields known_;
  std::vector<std::pair<std::string_view, std::string_view>> seen_;
  std::vector<std::string> out_;
};

} // namespace

std::vector<std::string> engine::impl::warnings(const plan& p) const {
  const auto& request = p.request;
  warning_list list{text->inverted(), p.view};
  const bool by_words = request.mode != search_mode::semantic;
  if (p.filter) list.check_fields("filter", *p.filter);
  for (const auto& key : p.order)
    if (key.field != sort_by_revision && key.field != sort_by_score) list.check_field("sort", key.field);
  for (const auto& facet : request.facets)
    list.check_field("facets", facet.field);
  if (by_words)
    for (const auto& field : p.fields)
      list.check_field("fields", field.name);
  if (by_words && p.query && request.syntax == search_syntax::query) list.check_fields("q", *p.query);
  for (const auto& word : p.filter_words)
    list.check_word(word);
  return list.take();
}

} // namespace troupe::search
