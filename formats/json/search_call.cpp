#include "formats/json/search_call.hpp"

#include "base/ascii.hpp"
#include "command/check_search.hpp"
#include "command/limits.hpp"
#include "command/several_searches.hpp"
#include "command/sort_text.hpp"
#include "config/units.hpp"
#include "formats/json/members.hpp"
#include "formats/json/search_places.hpp"
#include "formats/json/text.hpp"

#include <algorithm>
#include <charconv>
#include <chrono>

namespace troupe::net {

namespace {

using kind = json_node::kind;

constexpr std::chrono::milliseconds timeout_max{60'000};

/// Sets what one parameter says. Returns what is wrong with its text, or nothing.
using setter = std::string (*)(search_call&, std::string_view);

template <auto Member>
std::string set_text(search_call& call, std::string_view text) {
  call.search.*Member = text;
  return {};
}

template <auto Member>
std::string set_words(search_call& call, std::string_view text) {
  if (!is_utf8(text)) return "is not valid UTF-8";
  return set_text<Member>(call, text);
}

template <auto Member>
std::string set_count(search_call& call, std::string_view text) {
  const auto number = parse_u64(without_zero_fraction(text));
  if (!number || *number > UINT32_MAX) return "must be a whole number that is not negative";
  call.search.*Member = static_cast<std::uint32_t>(*number);
  return {};
}

template <auto Member>
std::string set_flag(search_call& call, std::string_view text) {
  if (text != "true" && text != "false") return "must be true or false";
  call.search.*Member = text == "true";
  return {};
}

template <auto Member>
std::string set_number(search_call& call, std::string_view text) {
  double number = 0;
  const auto [end, code] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (code != std::errc{} || end != text.data() + text.size()) return "must be a number";
  call.search.*Member = number;
  return {};
}

std::string set_min_similarity(search_call& call, std::string_view text) {
  call.search.auto_similarity = text == "auto";
  if (call.search.auto_similarity) return {};
  return set_number<&search_request::min_similarity>(call, text).empty() ? "" : "must be a number or auto";
}

std::string set_mode(search_call& call, std::string_view text) {
  if (text != "text" && text != "semantic" && text != "hybrid") return "must be text, semantic or hybrid";
  call.search.mode = text == "text"       ? search_mode::text
                     : text == "semantic" ? search_mode::semantic
                                          : search_mode::hybrid;
  return {};
}

std::string set_syntax(search_call& call, std::string_view text) {
  if (text != "plain" && text != "query") return "must be plain or query";
  call.search.syntax = text == "plain" ? search_syntax::plain : search_syntax::query;
  return {};
}

std::string set_typos(search_call& call, std::string_view text) {
  call.search.typos = text == "auto" || text == "true";
  return call.search.typos || text == "0" || text == "false" ? "" : "must be auto or 0";
}

std::string set_highlights(search_call& call, std::string_view text) {
  call.html = text == "html";
  call.search.highlights = call.html || text == "true";
  return call.search.highlights || text == "false" ? "" : "must be true, false or html";
}

std::string set_sort(search_call& call, std::string_view text) {
  return read_sort(text, call.search);
}

/// Each of these gives the text for a member that is no string; nothing if it has no meaning.
using spelling = std::optional<std::string> (*)(const json_node&);

std::optional<std::string> typos_text(const json_node& node) {
  if (node.tag == kind::boolean) return node.truth ? "auto" : "0";
  return node.tag == kind::number ? std::optional{node.text} : std::nullopt;
}

std::optional<std::string> highlights_text(const json_node& node) {
  return node.tag == kind::string && node.text == "html" ? std::optional{node.text} : std::nullopt;
}

std::optional<std::string> auto_text(const json_node& node) {
  return node.tag == kind::string && node.text == "auto" ? std::optional{node.text} : std::nullopt;
}

std::optional<std::string> sort_text(const json_node& node) {
  if (node.tag != kind::array) return std::nullopt;
  std::string text;
  for (const auto& key : node.children) {
    if (key.tag != kind::string) return std::nullopt;
    text.append(&key == &node.children.front() ? "" : ",").append(key.text);
  }
  return text;
}

/// The index reads the array, so that no element can reach into another one.
std::optional<std::string> filter_array_text(const json_node& node) {
  if (node.tag != kind::array) return std::nullopt;
  std::string text = "[";
  for (const auto& element : node.children) {
    if (&element != &node.children.front()) text += ',';
    if (element.tag == kind::string)
      append_json_text(text, element.text);
    else if (const auto inner = filter_array_text(element))
      text += *inner;
    else
      return std::nullopt;
  }
  return text + ']';
}

std::string set_consistency(search_call& call, std::string_view text) {
  if (text != "linearizable" && text != "stale") return "must be linearizable or stale";
  call.search.freshness = text == "stale" ? consistency::stale : consistency::linearizable;
  return {};
}

std::string set_min_revision(search_call& call, std::string_view text) {
  const auto number = parse_u64(without_zero_fraction(text));
  if (!number) return "must be a revision: a whole number that is not negative";
  call.search.min_revision = revision_t{*number};
  return {};
}

std::string set_timeout(search_call& call, std::string_view text) {
  const auto time = config::parse_duration(text);
  if (!time) return "is invalid: " + time.error().detail;
  if (time->count() < 1 || *time > timeout_max) return "must be between 1ms and 60s";
  call.timeout_ms = static_cast<std::uint32_t>(time->count());
  return {};
}

std::string set_vectors(search_call& call, std::string_view text) {
  if (text != "wait") return "must be wait, or omitted";
  call.search.wait_vectors = true;
  return {};
}

std::string set_like(search_call& call, std::string_view key) {
  call.search.like = key;
  call.search.mode = search_mode::semantic;
  return {};
}

std::string set_vector_format(search_call& call, std::string_view text) {
  const auto format = vector_format_named(text);
  if (!format) return "must be list or base64";
  call.format = *format;
  return call.search.include_vectors || !call.search.cursor.empty() ? "" : "needs include_vectors";
}

/// A part of a search that has the same text as a parameter and as a member of the body.
struct scalar {
  std::string_view name;
  kind type; ///< of the member
  setter set;
  std::string_view help = {}; ///< not empty: it is a search_option
  std::string_view value_name = {};
  spelling other = nullptr;   ///< of a member that has another type
  std::string_view also = {}; ///< names those types
};

using r = search_request;
/// They are set in this order: `mode` overrides that of `like`, and `vector_format` looks at earlier ones.
constexpr std::array scalars{
    scalar{"q", kind::string, set_words<&r::query>},
    scalar{"like", kind::string, set_like, "search by meaning with the vector of this key, and leave it out",
           "KEY", read_json_bytes},
    scalar{"mode", kind::string, set_mode,
           "search by words (text), by meaning (semantic), or by both (hybrid)"},
    scalar{"syntax", kind::string, set_syntax,
           "plain, or query: \"phrases\", prefix*, fuzzy~1, -without, OR, field:word", "NAME"},
    scalar{"typos", kind::string, set_typos, "", "", typos_text, ", 0, true or false"},
    scalar{"as_you_type", kind::boolean, set_flag<&r::as_you_type>, "match the last word as a prefix"},
    scalar{"sort", kind::string, set_sort,
           "sort by up to four fields: price:desc,name; @revision:desc is newest first", "FIELDS", sort_text,
           " or an array of strings, such as [\"price:desc\",\"name\"]"},
    scalar{"limit", kind::number, set_count<&r::limit>, "maximum number of results"},
    scalar{"offset", kind::number, set_count<&r::offset>, "skip this many hits"},
    scalar{"prefix", kind::string, set_text<&r::prefix>, "only keys with this prefix", "", read_json_bytes},
    scalar{"filter", kind::string, set_words<&r::filter>,
           "conditions that hits must meet, without effect on the ranking: 'price<20 tags=blue'", "",
           filter_array_text, " such as \"price<20 colour=red\", or an array of strings"},
    scalar{"consistency", kind::string, set_consistency},
    scalar{"min_revision", kind::number, set_min_revision, "wait until the index includes this revision"},
    scalar{"timeout", kind::string, set_timeout},
    scalar{"vectors", kind::string, set_vectors},
    scalar{"explain", kind::boolean, set_flag<&r::explain>, "show the parts of each score"},
    scalar{"values", kind::boolean, set_flag<&r::values>},
    scalar{"highlights", kind::boolean, set_highlights, "", "", highlights_text, ", or \"html\""},
    scalar{"text_weight", kind::number, set_number<&r::text_weight>},
    scalar{"vector_weight", kind::number, set_number<&r::vector_weight>},
    scalar{"min_similarity", kind::number, set_min_similarity, "", "", auto_text, ", or \"auto\""},
    scalar{"paged", kind::boolean, set_flag<&r::paged>, "print a cursor for the next page, if there is one"},
    scalar{"cursor", kind::string, set_text<&r::cursor>,
           "continue an earlier paged search, on the same node"},
    scalar{"collection", kind::string, set_words<&r::collection>,
           "search only this collection, with its settings", "NAME"},
    scalar{"distinct", kind::string, set_words<&r::distinct>,
           "return one hit for each distinct value of this field", "FIELD"},
    scalar{"group_size", kind::number, set_count<&r::group_size>,
           "with --distinct: return this many hits of each group, and its count"},
    scalar{"relevant", kind::boolean, set_flag<&r::relevant>,
           "in semantic and hybrid mode, return and count only close matches"},
    scalar{"relevant_after_filter", kind::boolean, set_flag<&r::relevant_after_filter>,
           "as --relevant, but judge closeness among the values that pass the filter"},
    scalar{"fill", kind::number, set_count<&r::fill>,
           "add partial matches if fewer than this many values have all words; 0: never"},
    scalar{"optional_stop_words", kind::boolean, set_flag<&r::optional_stop_words>},
    scalar{"collation", kind::string, set_words<&r::collation>,
           "sort strings in the alphabetical order of this language: en", "LANGUAGE"},
    scalar{"passages", kind::number, set_count<&r::passages>,
           "in semantic and hybrid mode, return this many of the best passages of each hit"},
    scalar{"ef", kind::number, set_count<&r::ef>,
           "candidates to keep in the vector graph: more are slower, and miss less"},
    scalar{"text_fallback", kind::boolean, set_flag<&r::text_fallback>,
           "in hybrid mode, search by words alone while the model is unavailable"},
    scalar{"include_vectors", kind::boolean, set_flag<&r::include_vectors>, "return the vectors of each hit"},
    scalar{"vector_format", kind::string, set_vector_format, "list, or base64 of little-endian float32",
           "NAME"},
};
constexpr std::size_t lists = 8; ///< and objects: the other members of a body
/// Several searches have these in common.
constexpr std::array<std::string_view, 4> common_members{"consistency", "min_revision", "timeout", "vectors"};

constexpr auto with_scalars(std::array<std::string_view, lists + scalars.size()> names) {
  for (std::size_t i = 0; i < scalars.size(); ++i)
    names[lists + i] = scalars[i].name;
  return names;
}

result<facet_request> facet_of(json_node& node, const std::string& where) {
  if (node.tag == kind::string) return read_facet(node.text);
  if (node.tag != kind::object)
    return wrong(where, "must be \"field\", \"field:limit\" or {\"field\",\"limit\"}");
  auto found = members(node, std::array<std::string_view, 3>{"field", "limit", "query"}, where);
  if (!found) return found.error();
  auto [field, limit, query] = *found;
  if (!field || field->tag != kind::string) return wrong(where, "\"field\" must be a string");
  facet_request facet{std::move(field->text), facet_request{}.limit};
  if (query && query->tag != kind::string) return wrong(where, "\"query\" must be a string");
  if (query) facet.query = std::move(query->text);
  if (!limit) return facet;
  const auto number =
      limit->tag == kind::number ? parse_u64(without_zero_fraction(limit->text)) : std::nullopt;
  if (!number || *number > UINT32_MAX) return wrong(where, "\"limit\" must be a whole number");
  facet.limit = static_cast<std::uint32_t>(*number);
  return facet;
}

result<void> read_names(json_node* list, const std::string& name, std::vector<std::string>& into) {
  if (list && list->tag != kind::array) return wrong(name, "must be an array");
  for (std::size_t i = 0; list && i < list->children.size(); ++i) {
    auto& node = list->children[i];
    if (node.tag != kind::string) return wrong(name + "[" + std::to_string(i) + "]", "must be a string");
    into.push_back(std::move(node.text));
  }
  return {};
}

result<void> read_lists(json_node* facets, json_node* vector, search_request& into) {
  if (facets && facets->tag != kind::array) return wrong("facets", "must be an array");
  if (vector && vector->tag != kind::vector)
    return wrong("vector", "must be an array of numbers or {\"base64\": ...}");
  for (std::size_t i = 0; facets && i < facets->children.size(); ++i) {
    auto facet = facet_of(facets->children[i], "facets[" + std::to_string(i) + "]");
    if (!facet) return facet.error();
    into.facets.push_back(std::move(*facet));
  }
  if (vector) into.vector = std::move(vector->numbers);
  return {};
}

result<void> read_member(const scalar& one, json_node& node, search_call& call) {
  static constexpr std::string_view names[]{"null", "true or false", "a number", "a string"};
  const std::string name{one.name};
  const auto spelt = one.other != nullptr && node.tag != one.type ? one.other(node) : std::nullopt;
  if (spelt && spelt->empty() && node.tag == kind::array) return {};
  if (!spelt && node.tag != one.type)
    return wrong(name, "must be " + std::string{names[static_cast<std::size_t>(one.type)]}.append(one.also));
  const std::string_view text = spelt                       ? std::string_view{*spelt}
                                : node.tag != kind::boolean ? std::string_view{node.text}
                                : node.truth                ? "true"
                                                            : "false";
  if (auto bad = one.set(call, text); !bad.empty()) return error{errc::invalid_argument, name + " " + bad};
  return {};
}

} // namespace

std::vector<search_option> search_options() {
  std::vector<search_option> options;
  for (const auto& one : scalars)
    if (!one.help.empty()) options.push_back({one.name, one.type, one.help, one.value_name});
  return options;
}

std::span<const std::string_view> search_parameters() {
  static constexpr auto names =
      with_scalars({"fields", "select", "facets", "facet_query", "boost", "near", "box", "keys"});
  return names;
}

result<void> read_search(json_node& root, search_call& call) {
  static constexpr auto known =
      with_scalars({"fields", "select", "facets", "vector", "boost", "near", "box", "keys"});
  auto found = members(root, known, "the body");
  if (!found) return found.error();
  for (std::size_t i = 0; i < scalars.size(); ++i)
    if (auto* node = (*found)[lists + i])
      if (auto read = read_member(scalars[i], *node, call); !read) return read;
  if (auto read = read_names((*found)[0], "fields", call.search.fields); !read) return read;
  if (auto read = read_names((*found)[1], "select", call.search.select); !read) return read;
  if (auto read = read_names((*found)[4], "boost", call.search.boosts); !read) return read;
  if (auto read = read_places((*found)[5], (*found)[6], call.search); !read) return read;
  if (const auto* keys = (*found)[7])
    if (auto read = read_keys(keys, "keys", call.search.keys.emplace()); !read) return read;
  return read_lists((*found)[2], (*found)[3], call.search);
}

result<std::vector<search_call>> read_searches(json_node& root, const search_call& defaults) {
  const auto& common = common_members;
  auto found = members(
      root, std::array{common[0], common[1], common[2], common[3], std::string_view{"searches"}}, "the body");
  if (!found) return found.error();
  auto shared = defaults;
  for (std::size_t i = 0; i < common.size(); ++i)
    if (auto* node = (*found)[i])
      if (auto read = read_member(*std::ranges::find(scalars, common[i], &scalar::name), *node, shared);
          !read)
        return read.error();
  auto* list = found->back();
  if (!list || list->tag != kind::array || list->children.empty() ||
      list->children.size() > limits::searches_at_once_max)
    return wrong("searches",
                 "must be an array of 1 to " + std::to_string(limits::searches_at_once_max) + " searches");
  std::vector<search_call> calls;
  for (auto& one : list->children) {
    const auto where = "searches[" + std::to_string(calls.size()) + "]";
    if (one.tag != kind::object) return wrong(where, "must be an object");
    if (const auto own = std::ranges::find_first_of(one.names, common); own != one.names.end())
      return wrong(where, "\"" + *own + "\" applies to all searches, and belongs next to \"searches\"");
    if (auto read = read_search(one, calls.emplace_back(shared)); !read)
      return wrong(where, read.error().detail);
  }
  return calls;
}

facet_request read_facet(std::string_view text) {
  const auto colon = text.rfind(':');
  if (colon != std::string_view::npos)
    if (const auto limit = parse_u64(text.substr(colon + 1)); limit && *limit <= UINT32_MAX)
      return {std::string{text.substr(0, colon)}, static_cast<std::uint32_t>(*limit)};
  return {std::string{text}, facet_request{}.limit};
}

result<void> read_facet_query(std::string_view text, search_request& into) {
  for (auto& facet : into.facets)
    if (text.starts_with(facet.field + ':')) {
      facet.query = text.substr(facet.field.size() + 1);
      return {};
    }
  const auto colon = text.find(':');
  if (colon == std::string_view::npos)
    return error{errc::invalid_argument, "facet_query must be FIELD:TEXT, as in brand:moss"};
  into.facets.push_back(
      {std::string{text.substr(0, colon)}, facet_request{}.limit, std::string{text.substr(colon + 1)}});
  return {};
}

search_view view_of(const search_call& call) {
  search_view view{call.search};
  view.html = call.html;
  view.format = call.format;
  return view;
}

result<void> read_search(const std::function<std::optional<std::string_view>(std::string_view)>& parameter,
                         search_call& call) {
  for (auto& one : scalars)
    if (const auto given = parameter(one.name))
      if (auto bad = one.set(call, *given); !bad.empty())
        return error{errc::invalid_argument, std::string{one.name} + " " + bad};
  if (const auto given = parameter("fields"))
    each_part(*given,
              [&](std::string_view field) { call.search.fields.emplace_back(ascii::trimmed(field)); });
  if (const auto given = parameter("select"))
    each_part(*given, [&](std::string_view path) { call.search.select.emplace_back(ascii::trimmed(path)); });
  if (const auto given = parameter("facets"))
    each_part(*given, [&](std::string_view facet) {
      call.search.facets.push_back(read_facet(ascii::trimmed(facet)));
    });
  if (const auto given = parameter("facet_query"))
    if (auto read = read_facet_query(*given, call.search); !read) return read;
  if (const auto given = parameter("boost")) call.search.boosts.emplace_back(*given);
  if (const auto given = parameter("keys")) {
    auto& keys = call.search.keys.emplace();
    if (!given->empty()) each_part(*given, [&](std::string_view key) { keys.emplace_back(key); });
  }
  return read_places(parameter("near"), parameter("box"), call.search);
}

std::optional<search_result> check_json_search(const search_request& search) {
  if (auto bad = check_search(search)) return bad;
  for (auto one = search.facets.begin(); one != search.facets.end(); ++one) {
    if (std::find_if(search.facets.begin(), one, [&](auto& f) { return f.field == one->field; }) == one)
      continue;
    search_result bad;
    bad.code = search_outcome::bad_request;
    bad.part = "facets";
    bad.detail = "\"" + one->field + "\" is given twice";
    return bad;
  }
  return std::nullopt;
}

std::optional<search_result> check_json_searches(const std::vector<search_call>& calls) {
  for (std::size_t i = 0; i < calls.size(); ++i) {
    auto bad = check_no_cursor(calls[i].search);
    if (!bad) bad = check_json_search(calls[i].search);
    if (bad) return failure_of_search(i, *std::move(bad));
  }
  return std::nullopt;
}

std::string refusal_text(const search_result& refused) {
  return refused.part.empty() ? refused.detail : refused.part + ": " + refused.detail;
}

} // namespace troupe::net
