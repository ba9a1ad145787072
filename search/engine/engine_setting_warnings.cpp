// Warnings about the settings of a collection: in its status, and in the searches that they disappoint.

#include "command/ranking_options.hpp"
#include "search/engine/engine_impl.hpp"
#include "search/text/known_fields.hpp"
#include "search/words/query_parser.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

/// What follows "no value has the field X". Empty: no field is similar.
std::string remedy_for_field(const known_fields& known, const std::string& name) {
  const auto meant = known.nearest(name);
  if (meant.empty()) return {};
  return meant.starts_with(name + '.') ? "; name the fields inside it, such as " + quoted_key(meant)
                                       : "; did you mean " + quoted_key(meant) + "?";
}

/// The fields in which the query looks for words.
void add_word_fields(const query_node& tree, std::vector<std::string>& out) {
  using type = query_node::type;
  if (!tree.field.empty() && (tree.tag == type::word || tree.tag == type::phrase ||
                              tree.tag == type::prefix || tree.tag == type::fuzzy))
    out.push_back(tree.field);
  for (const auto& child : tree.children)
    add_word_fields(child, out);
}

/// The names in front of a colon in a plain query, as in "brand:acme".
std::vector<std::string> names_before_colons(std::string_view text) {
  constexpr std::size_t names_max = 8;
  std::vector<std::string> names;
  for (auto colon = text.find(':'); colon < text.size() - 1 && names.size() < names_max;
       colon = text.find(':')) {
    names.emplace_back(text.substr(0, colon).substr(text.rfind(' ', colon) + 1));
    text.remove_prefix(colon + 1);
  }
  return names;
}

/// Empty if all are valid.
std::string invalid_points(const text_index& text, const corpus& docs, const text_request& among,
                           const std::string& field) {
  const auto& index = text.inverted();
  const field_places places{index, among.view->pacing(), field};
  if (!places.may_have_invalid()) return {};
  const auto invalid = places.invalid_among(text.slots_matching(among));
  std::optional<std::string_view> first;
  invalid.each([&](slot_t s) {
    const auto key = docs.at(index.slots().doc(s)).key;
    first = std::min(key, first.value_or(key));
  });
  if (!first) return {};
  return "values with an invalid point in " + quoted_key(field) + ": " + std::to_string(invalid.count()) +
         ", such as " + quoted_key(*first) +
         R"(; write {"lat": -90 to 90, "lng": -180 to 180}, or a GeoJSON point)";
}

} // namespace

std::vector<std::string> engine::impl::collection_warnings(const plan& p, bool found_nothing) const {
  if (!of || p.view->documents() == 0) return {};
  const auto& request = p.request;
  const known_fields known{text->inverted(), p.view};
  std::vector<std::string> out;
  const auto warn = [&](std::string_view part, const std::string& text) {
    auto whole = std::string{part} + ": in the collection " + of->name + ", " + text;
    if (std::ranges::count(out, whole) == 0) out.push_back(std::move(whole));
  };
  const auto check_searched = [&](std::string_view part, const std::string& field) {
    if (!settings.searched.empty() && std::ranges::count(settings.searched, field) == 0 &&
        known.contains(field))
      warn(part, "the words of " + quoted_key(field) +
                     " are not searched; add it to the collection's fields, or use the filter " + field +
                     "=VALUE");
  };
  const bool has_words =
      request.mode != search_mode::semantic && p.query->tag != query_node::type::everything;
  // A field that only some collections of its kind use is no mistake, unless it looks like one.
  for (const auto& name : settings.searched) {
    if (!has_words || known.contains(name)) continue;
    if (const auto remedy = remedy_for_field(known, name); found_nothing || !remedy.empty())
      warn("q", "no value has the searched field " + quoted_key(name) +
                    (remedy.empty() ? "; correct the collection's fields" : remedy));
  }
  std::vector<std::string> in_query, in_filter;
  if (has_words && request.syntax == search_syntax::query) add_word_fields(*p.query, in_query);
  if (has_words && request.syntax == search_syntax::plain) in_query = names_before_colons(request.query);
  if (p.filter) add_word_fields(*p.filter, in_filter);
  for (const auto& field : in_query)
    check_searched("q", field);
  for (const auto& field : in_filter)
    check_searched("filter", field);
  std::vector<std::string> in_boosts;
  for (const auto& boost : p.boost_conditions)
    add_word_fields(boost, in_boosts);
  for (const auto& field : in_boosts)
    check_searched("boost", field);
  for (const auto& field : p.fields)
    if (has_words) check_searched("fields", field.name);
  const query_node all;
  const auto check_points = [&](std::string_view part, const std::string& field) {
    auto readable = p.matching(all);
    readable.among = nullptr;
    const auto& geo = of->settings.geo;
    const auto& name = field.empty() && !geo.empty() ? geo.front() : field;
    if (const auto wrong = invalid_points(*text, docs, readable, name); !wrong.empty()) warn(part, wrong);
    if (found_nothing && std::ranges::count(geo, name) > 0 && !known.contains_path(name))
      warn(part, "no value has the field " + quoted_key(name) + "; correct the collection's setting geo");
  };
  if (request.near) check_points("near", request.near->field);
  if (request.box) check_points("box", request.box->field);
  return out;
}

std::vector<std::string> engine::setting_warnings(const key_ranges* readable) const {
  const auto& i = *impl_;
  if (!i.text || !i.of) return {};
  const auto& s = i.of->settings;
  workspace space;
  const search_request nothing;
  const impl::plan p{i, nothing, readable, space};
  const known_fields known{i.text->inverted(), p.view};
  std::vector<std::string> out;
  const auto check = [&](const char* setting, const std::string& name, bool or_inside = false) {
    if (p.view->documents() == 0 || (or_inside ? known.contains_path(name) : known.contains(name))) return;
    out.push_back(setting + (": no value has the field " + quoted_key(name)) + remedy_for_field(known, name));
  };
  for (const auto& [setting, names] : {std::pair{"fields", &i.settings.searched},
                                       {"embed", &s.embedded_fields},
                                       {"html", &s.html},
                                       {"infix", &s.infix}})
    for (const auto& name : *names)
      check(setting, name);
  if (s.tie_break && s.tie_break->field != sort_by_revision) check("tie_break", s.tie_break->field);
  const query_node all;
  for (const auto& field : s.geo) {
    check("geo", field, true);
    if (auto wrong = invalid_points(*i.text, i.docs, p.matching(all), field); !wrong.empty())
      out.push_back("geo: " + wrong);
  }
  for (const auto& written : s.boosts) {
    const auto boost = read_boost(written).value();
    if (!boost.field.empty()) check("boost", boost.field);
    if (const auto wrong = known.problem_of_boosted(boost.field); !boost.field.empty() && !wrong.empty())
      out.push_back("boost: " + wrong);
    const auto condition = parse_filter(boost.condition, *p.caches->words);
    if (const auto* wrong = std::get_if<query_problem>(&condition))
      out.push_back("boost: " + quoted_key(written) + " is not used: " + wrong->detail);
    else if (const auto& field = std::get<query_node>(condition).field; !field.empty())
      check("boost", field, true);
  }
  for (std::size_t rule = 0; rule < s.rules.size(); ++rule)
    if (i.rules.never_applies(rule))
      out.push_back("rules: " + quoted_key(s.rules[rule].query) +
                    " has no words, so its rule never applies; * stands for a search without words");
  if (!s.collation.empty() && !collation::of_language(s.collation))
    out.push_back("collation: " + quoted_key(s.collation) +
                  " is no known language, so the common order is used");
  return out;
}

} // namespace troupe::search
