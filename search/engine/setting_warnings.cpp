// Warnings about the settings of a collection: in its status, and in the searches that they disappoint.

#include "search/engine/boost_decay.hpp"
#include "search/engine/warnings.hpp"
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

/// Calls check(part, field) for the fields in which the tree looks for words.
void check_word_fields(std::string_view part, const query_node& tree, const auto& check) {
  if (matches_words(tree) && !tree.field.empty() && !tree.implied) check(part, tree.field);
  for (const auto& child : tree.children)
    check_word_fields(part, child, check);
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
std::string invalid_points(const search_context& c, const std::string& field) {
  const field_places places{c.inverted(), c.pacing, field};
  if (!places.may_have_invalid()) return {};
  const auto invalid = places.invalid_among(c.index.text->slots_matching(c.matching({})));
  std::optional<std::string_view> first;
  invalid.each([&](slot_t s) {
    const auto key = c.index.docs.at(c.slots().doc(s)).key;
    first = std::min(key, first.value_or(key));
  });
  if (!first) return {};
  return "values with an invalid point in " + quoted_key(field) + ": " + std::to_string(invalid.count()) +
         ", such as " + quoted_key(*first) +
         R"(; write {"lat": -90 to 90, "lng": -180 to 180}, "LAT,LNG", or a GeoJSON point)";
}

} // namespace

std::vector<std::string> collection_warnings(const search_plan& p, bool found_nothing) {
  if (!p.index.of || !p.index.text || p.view()->documents() == 0) return {};
  const auto& request = p.request;
  const auto known = p.known();
  std::vector<std::string> out;
  const auto warn = [&](std::string_view part, const std::string& text) {
    auto whole = std::string{part} + ": in the collection " + p.index.of->name + ", " + text;
    if (std::ranges::count(out, whole) == 0) out.push_back(std::move(whole));
  };
  const auto check_searched = [&](std::string_view part, const std::string& field) {
    if (!p.index.settings.searched.empty() && std::ranges::count(p.index.settings.searched, field) == 0 &&
        known.contains(field))
      warn(part, "the words of " + quoted_key(field) +
                     " are not searched; add it to the collection's fields, or use the filter " + field +
                     "=VALUE");
  };
  const bool has_words = p.wants_text() && p.query.tree->tag != query_node::type::everything;
  // A field that only some collections of its kind use is no mistake, unless it looks like one.
  for (const auto& name : p.index.settings.searched) {
    if (!has_words || known.contains(name)) continue;
    if (const auto remedy = remedy_for_field(known, name); found_nothing || !remedy.empty())
      warn("q", "no value has the searched field " + quoted_key(name) +
                    (remedy.empty() ? "; correct the collection's fields" : remedy));
  }
  if (has_words && request.syntax == search_syntax::plain)
    for (const auto& field : names_before_colons(request.query))
      check_searched("q", field);
  for (const auto& [part, tree] : p.conditions())
    if (tree != nullptr) check_word_fields(part, *tree, check_searched);
  for (const auto& boost : p.boosts.asked)
    check_word_fields("boost", boost, check_searched);
  for (const auto& field : p.fields)
    if (has_words) check_searched("fields", field.name);
  const auto check_points = [&](std::string_view part, const std::string& field) {
    const auto& geo = p.index.of->settings.geo;
    const auto& name = field.empty() && !geo.empty() ? geo.front() : field;
    if (const auto wrong = invalid_points(p, name); !wrong.empty()) warn(part, wrong);
    if (found_nothing && std::ranges::count(geo, name) > 0 && !known.contains_path(name))
      warn(part, "no value has the field " + quoted_key(name) + "; correct the collection's setting geo");
  };
  if (request.near) check_points("near", request.near->field);
  if (request.box) check_points("box", request.box->field);
  return out;
}

std::vector<std::string> setting_warnings(const engine_indexes& index, const key_ranges* readable) {
  if (!index.text || !index.of) return {};
  const auto& s = index.of->settings;
  workspace space;
  const search_request nothing;
  const search_context c{index, nothing, readable, space};
  const auto known = c.known();
  std::vector<std::string> out;
  const auto check = [&](const char* setting, const std::string& name, bool or_inside = false) {
    if (c.view()->documents() == 0 || (or_inside ? known.contains_path(name) : known.contains(name))) return;
    out.push_back(setting + (": no value has the field " + quoted_key(name)) + remedy_for_field(known, name));
  };
  for (const auto& [setting, names] : {std::pair{"fields", &index.settings.searched},
                                       {"embed", &s.embedded_fields},
                                       {"html", &s.html},
                                       {"infix", &s.infix}})
    for (const auto& name : *names)
      check(setting, name);
  if (s.tie_break && s.tie_break->field != sort_by_revision) check("tie_break", s.tie_break->field);
  for (const auto& field : s.geo) {
    check("geo", field, true);
    if (auto wrong = invalid_points(c, field); !wrong.empty()) out.push_back("geo: " + wrong);
  }
  for (const auto& written : s.boosts) {
    const auto boost = read_boost(written).value();
    if (const auto decay = decay_of(boost, c)) {
      if (decay->field != sort_by_distance) check("boost", decay->field);
      if (!decay->problem.empty()) out.push_back("boost: " + decay->problem);
      continue;
    }
    if (!boost.field.empty()) check("boost", boost.field);
    if (const auto wrong = known.problem_of_boosted(boost.field); !boost.field.empty() && !wrong.empty())
      out.push_back("boost: " + wrong);
    const auto condition = parse_boost_condition(boost.condition, c.words(), 0);
    if (const auto* wrong = std::get_if<query_problem>(&condition))
      out.push_back("boost: " + quoted_key(written) + " is not used: " + wrong->detail);
    else if (const auto& field = std::get<query_node>(condition).field; !field.empty())
      check("boost", field, true);
  }
  for (std::size_t rule = 0; rule < s.rules.size(); ++rule)
    if (index.rules.never_applies(rule))
      out.push_back("rules: " + quoted_key(s.rules[rule].query) +
                    " has no words, so its rule never applies; * stands for a search without words");
  if (!s.collation.empty() && !collation::of_language(s.collation))
    out.push_back("collation: " + quoted_key(s.collation) +
                  " is no known language, so the common order is used");
  return out;
}

} // namespace troupe::search
