#include "search/engine/change_check.hpp"

#include "base/ascii.hpp"
#include "command/facet_text.hpp"
#include "search/documents/internal_fields.hpp"
#include "search/documents/times.hpp"
#include "search/engine/doubtful_units.hpp"
#include "search/engine/matches_within.hpp"
#include "search/engine/misspelt_comparisons.hpp"
#include "search/engine/unsearched_fields.hpp"
#include "search/engine/warnings.hpp"
#include "search/words/query_parser.hpp"
#include "search/words/query_scanner.hpp"

#include <array>

namespace troupe::search {

namespace {

/// A number such as 2024, 20240601 or 202406011200 is a year or a date, and 0 often stands for "never".
bool is_unlikely_unix_time(double number) {
  constexpr double microseconds_of_year = 365.25 * 86'400 * 1e6;
  const auto year = 1970 + microseconds_of(number) / microseconds_of_year;
  return year < 1980 || year > 2200;
}

constexpr std::size_t change_warnings_max = 8;

/// Such a word also finds others with the same beginning. The cut may leave out most of a character.
bool may_be_cut(const query_node& n) {
  const auto is_long = [](const std::string& term) { return term.size() + 4 > term_bytes_max; };
  return matches_words(n) && (is_long(n.text) || std::ranges::any_of(n.terms, is_long));
}

/// Every refusal of a strict change ends so.
constexpr const char* unless_meant =
    ". To go on with the filter as it is, turn strict off (strict: false, --no-strict)";

std::string match_of_words(const query_node& n) {
  if (n.field.empty())
    return "a text without a field matches words in any form and in all fields; to compare a whole value, "
           "write name=VALUE";
  return n.field +
         ": matches words, also in other forms and within longer texts; to compare the whole value, write " +
         filter_text(n.field, {"VALUE"});
}

/// The parser makes `has:name -has:name` of it.
bool is_empty_list(const query_node& n) {
  const auto& two = n.children;
  return two.size() == 2 && two[0].tag == query_node::type::has_field && two[1].tag == two[0].tag &&
         two[1].field == two[0].field && two[1].negated != two[0].negated;
}

/// Returns whether a program writes this text for a variable that has no value.
bool is_placeholder(std::string_view text) {
  constexpr std::array<std::string_view, 7> all{"undefined", "null",         "None",           "NaN",
                                                "<nil>",     "Invalid Date", "[object Object]"};
  return std::ranges::contains(all, text);
}

bool has_field_of(const known_fields& known, const query_node& n) {
  return n.tag == query_node::type::has_field || n.implied ? known.contains_path(n.field)
                                                           : known.contains(n.field);
}

/// Returns whether the field, or one around it, is there but has nothing in it: only null, [] or {}.
bool is_empty_field(std::span<const search_plan> plans, std::string field) {
  for (;; field.resize(field.rfind('.'))) {
    if (std::ranges::any_of(plans, [&](auto& p) { return p.known().contains_path(field); })) return false;
    if (std::ranges::any_of(plans, [&](auto& p) { return p.known().contains_path(shape_field(field)); }))
      return std::ranges::any_of(plans, [&](auto& p) { return p.known().contains(shape_field(field)); });
    if (!field.contains('.')) return false;
  }
}

/// A patch that adds a field naturally asks for the values that lack it, before any value has it.
bool asks_for_patched_field(const query_node& node, const search_request& request) {
  return node.tag == query_node::type::has_field && std::ranges::contains(request.patched_fields, node.field);
}

/// Returns the least key in the range whose value cannot be read, unless the filter has matched it.
std::optional<std::string_view> first_spared(const search_plan& p, const slot_set& matches) {
  if (!p.known().contains(unreadable_field)) return std::nullopt;
  query_node marked;
  marked.tag = query_node::type::has_field;
  marked.field = unreadable_field;
  auto spared = p.index.text->slots_matching(p.matching(marked));
  spared.subtract(matches);
  std::optional<std::string_view> first;
  spared.each([&](slot_t s) {
    p.pacing.spend(50);
    const auto key = p.index.docs.at(p.slots().doc(s)).key;
    first = std::min(key, first.value_or(key));
  });
  return first;
}

bool joins_conditions(std::string_view word) {
  return is_connective(word) || word == "&" || word == "|";
}

} // namespace

or_refusal<search_plan> plan_change(const search_context& c) {
  search_plan plan{c, {}, {}, {}, {}};
  c.pacing.spend(20 * c.request.filter.size());
  auto read = parse_whole_filter(c.request.filter, c.words(), c.request.now_ms);
  if (const auto* wrong = std::get_if<query_problem>(&read))
    return bad_search("filter", wrong->detail, wrong->begin, wrong->end);
  plan.query.tree.emplace();
  const auto& filter = plan.filter.tree.emplace(std::get<query_node>(std::move(read)));
  if (!has_condition(filter) && ascii::trimmed(c.request.filter) != "*")
    return bad_search("filter", "it has no condition; * stands for all values");
  if (const auto* words = find_node(filter, matches_words); words != nullptr && c.request.strict)
    return bad_search("filter",
                      "a change allows only comparisons, but " + match_of_words(*words) + unless_meant,
                      words->begin, words->end);
  if (find_node(filter, may_be_cut) != nullptr)
    return bad_search("filter", "words are compared by their first " + std::to_string(term_bytes_max) +
                                    " bytes only; compare the whole string, as in name=\"text\"");
  return plan;
}

void change_check::add(const engine_indexes& index, const key_ranges* readable, const key_ranges& keys) {
  const auto& own_keys = keys_.emplace_back(keys);
  auto plan = plan_change({index, request_, &own_keys, space_});
  if (!plan) {
    out_ = plan.error();
    return;
  }
  const auto& p = plans_.emplace_back(std::move(*plan));
  const auto& matches =
      matches_.emplace_back(matches_within(index, *p.view(), p.words(), *p.filter.tree, keys));
  has_matches_ = has_matches_ || matches.count() > 0;
  values_.add(p.inverted(), p.view()->visible());
  matched_values_.add(p.inverted(), &matches);
  if (const auto key = first_spared(p, matches))
    warn("values that cannot be read as JSON are left as they are, such as " + quoted_key(*key));
  if (const search_request all; !request_.strict)
    fields_elsewhere_.push_back(search_context{index, all, readable, space_}.known());
}

void change_check::refuse(std::string why, const query_node& at) {
  if (out_.code == search_outcome::ok) out_ = bad_search("filter", std::move(why), at.begin, at.end);
}

void change_check::warn(const std::string& text) {
  auto whole = "filter: " + text;
  if (out_.code == search_outcome::ok && out_.warnings.size() < change_warnings_max &&
      std::ranges::count(out_.warnings, whole) == 0)
    out_.warnings.push_back(std::move(whole));
}

void change_check::doubt(const std::string& text, const query_node& at) {
  if (request_.strict && has_matches_ && doubt_.code == search_outcome::ok)
    doubt_ = bad_search("filter", text + (unless_meant + (text.ends_with('?') ? 1 : 0)), at.begin, at.end);
  warn(text);
}

bool change_check::lacks_value(const query_node& n, bool excludes) {
  query_scanner in{n.written, 0};
  if (!in.skip_space()) return false;
  if (auto ahead = in; joins_conditions(n.text) && ahead.value()) {
    // OR may be Oregon. Then the filter ends, or an operator follows.
    if (!excludes && ascii::equal_ignoring_case(n.text, "or")) return false;
    const auto next = ahead.value();
    return next ? !joins_conditions(next->text) || ascii::equal_ignoring_case(next->text, "not")
                : ahead.take("(");
  }
  if (!in.take("-")) in.take("!");
  const auto name = in.name();
  return name && (in.take(":") || !in.comparison().empty()) &&
         (name->text == "has" || values_.has_field(name->text));
}

void change_check::check_string(const query_node& n, bool excludes) {
  if ((excludes || compares_order(n)) && !n.implied && is_placeholder(n.text) &&
      !values_.has_string(n.field, n.text))
    return doubt("no value has the string " + quoted_key(n.text) + " in " + quoted_key(n.field) +
                     ", which may be left by a variable without a value",
                 n);
  const bool is_missing = lacks_value(n, excludes);
  const auto advice = advice_for_string(n.text);
  if ((!is_missing && advice.empty()) || values_.has_string(n.field, n.text)) return;
  if (is_missing)
    return refuse("the comparison of " + quoted_key(n.field) + " has no value, so " + quoted_key(n.text) +
                      " would be taken for it; if that is meant, put it into quotation marks",
                  n);
  // "red,blue" is a list if red is a value. "Acme, Inc." is just a string that is not there.
  const auto comma = n.text.find_first_of("|,");
  if (n.quoted && comma != std::string::npos && !values_.has_string(n.field, n.text.substr(0, comma)) &&
      !values_.has_string(n.field,
                          ascii::trimmed(std::string_view{n.text}.substr(n.text.find_last_of("|,") + 1))))
    return;
  const auto text = "no value has the whole string " + quoted_key(n.text) + " in " + quoted_key(n.field) +
                    "; " + std::string{advice};
  if (excludes || !n.quoted) return refuse(text, n);
  warn(text);
}

void change_check::check_field(const query_node& n, bool negated) {
  if (std::ranges::any_of(plans_, [&](const search_plan& p) { return has_field_of(p.known(), n); }) ||
      (negated && asks_for_patched_field(n, request_)))
    return;
  std::string text;
  for (const auto& p : plans_)
    if (auto one = unknown_field(p.known(), n.field); one.size() > text.size()) text = std::move(one);
  const bool is_empty = is_empty_field(plans_, n.field);
  if (is_empty && !text.ends_with('?')) return;
  if (!negated || !has_matches_) return warn(text);
  if (is_empty) return doubt(text, n); // A field with a similar name has values.
  // The values of one tenant may all lack a field that those of others have.
  if (std::ranges::none_of(fields_elsewhere_, [&](auto& known) { return has_field_of(known, n); }))
    refuse(request_.strict && !text.ends_with('?') ? text + ", so it excludes nothing" + unless_meant : text,
           n);
  warn(text + (text.ends_with('?') ? "" : ", so it excludes nothing"));
}

void change_check::check_time(const query_node& n) {
  if (const auto text = early_unix_times(values_, n.field);
      !text.empty() && matched_values_.types_of(n.field).number)
    return refuse(text, n);
  if (const auto odd = matched_values_.find_number(n.field, is_unlikely_unix_time))
    doubt("the numbers in " + quoted_key(n.field) + " are compared as Unix times, but " + to_text(*odd) +
              " is none between 1980 and 2200",
          n);
}

void change_check::check_leaves(const query_node& n, bool negated) {
  negated = negated != n.negated;
  // Each string may cost a scan of its field, so the rest of a long list is trusted.
  for (const auto& child : std::span{n.children}.first(std::min(n.children.size(), query_nodes_max)))
    check_leaves(child, negated);
  if (n.tag == query_node::type::keyword)
    check_string(n, negated != (n.op == query_node::comparison::not_equal));
  if (n.tag == query_node::type::time && !n.continues_list) check_time(n);
  const auto has = values_.types_of(n.field);
  if (matches_words(n) && (n.field.empty() || has.string || has.text)) warn(match_of_words(n));
  if (!n.field.empty() && !n.continues_list) check_field(n, negated);
  if (!negated) return;
  if (n.implied && (n.text == "undefined" || n.text == "None"))
    doubt(n.text +
              " is read as null, but may be left by a variable without a value; write null if that is meant",
          n);
  if (is_empty_list(n))
    doubt("the list for " + quoted_key(n.children.front().field) + " is empty, so it excludes nothing", n);
}

search_result change_check::verdict() {
  if (out_.code != search_outcome::ok || plans_.empty()) return out_;
  const auto& filter = plans_.back().filter.tree.value();
  if (auto wrong = unsearched_field_in(plans_)) return *std::move(wrong);
  if (auto wrong = doubtful_unit_in("filter", filter, values_)) return *std::move(wrong);
  check_leaves(filter, false);
  for (const auto& one : misspelt_comparisons(filter, values_, scrutiny::of_change)) {
    using enum misspelt_comparison::cause;
    if (one.why == quotes || (one.widens && one.why == type))
      refuse(one.text, *one.node);
    else if (one.widens)
      doubt(one.text, *one.node);
    else
      warn(one.text);
  }
  if (out_.code != search_outcome::ok) return out_;
  return doubt_.code == search_outcome::ok ? out_ : doubt_;
}

} // namespace troupe::search
