#include "search/engine/misspelt_comparisons.hpp"

#include "base/ascii.hpp"
#include "base/utf8.hpp"
#include "command/check_search.hpp"
#include "command/facet_text.hpp"
#include "command/key_ranges.hpp"
#include "search/documents/scalars.hpp"
#include "search/text/columns/fact_comparison.hpp"
#include "search/words/query_scanner.hpp"

#include <unicode/uchar.h>

namespace troupe::search {

namespace {

/// Returns the length of the beginning of `text` that equals `wanted` but for letter case, or 0.
std::size_t caseless_beginning(std::string_view text, std::string_view wanted) {
  const auto take_folded = [](std::string_view from, std::size_t& at) {
    const auto c = decode_utf8(from, at);
    at += c.size;
    return u_foldCase(static_cast<UChar32>(c.value), U_FOLD_CASE_DEFAULT);
  };
  std::size_t length = 0;
  for (std::size_t at = 0; at < wanted.size();)
    if (length == text.size() || take_folded(text, length) != take_folded(wanted, at)) return 0;
  return length;
}

/// Returns the value of a comparison as it was typed, without its quotation marks.
facet_value compared_operand(const query_node& n) {
  using kind = query_node::type;
  if (n.tag == kind::keyword) return {n.text};
  auto text = n.text;
  if (const auto typed = query_scanner{n.written, 0}.value(); typed && text.empty()) text = typed->text;
  if (text.empty())
    text = n.tag == kind::time     ? "now"
           : n.tag == kind::number ? to_text(n.number)
           : n.number == 0         ? "false"
                                   : "true";
  return {text, 0, facet_value::type::number};
}

std::string comparison_with(const query_node& n, const facet_value& operand) {
  return filter_text(n.field, operand, spelling_of(n.op));
}

std::string listed_types(const field_types& has) {
  std::string text = has.string || has.text ? " and strings" : "";
  text.append(has.number ? " and numbers" : "").append(has.boolean ? " and booleans" : "");
  return text.substr(std::string_view{" and "}.size());
}

class spelling_check {
public:
  spelling_check(field_values& values, scrutiny depth) : values_(values), depth_(depth) {}

  /// `is_required` says that every match of the filter matches the parent. `others` are the alternatives to
  /// the node.
  void visit(const query_node& n, bool negated, bool is_required, std::span<const query_node> others) {
    negated = negated != n.negated;
    is_required = is_required && !n.negated;
    const bool is_choice = n.tag == kind::any_of;
    const auto before = found_.size();
    for (const auto& child : n.children) {
      if (child.continues_list && found_.size() > before && found_.back().why == cause::type) break;
      visit(child, negated, is_required && n.tag == kind::all_of,
            is_choice ? n.children : std::span<const query_node>{});
    }
    if (n.tag == kind::keyword && compares_order(n)) check_order(n);
    if (n.field.empty() ||
        (is_required && n.op != sign::not_equal && depth_ == scrutiny::of_search_with_hits))
      return;
    if (matches_words(n) && depth_ == scrutiny::of_change) check_words(n, negated);
    const bool compares = n.tag == kind::number || n.tag == kind::boolean || n.tag == kind::time ||
                          (n.tag == kind::keyword && !n.implied);
    if (!compares || !values_.has_field(n.field) || check_string(n, negated)) return;
    if (!has_type_of(n) && !is_hedged(n, others)) add_wrong_type(n, negated);
  }

  std::vector<misspelt_comparison> take() { return std::move(found_); }

private:
  using kind = query_node::type;
  using sign = query_node::comparison;
  using cause = misspelt_comparison::cause;

  std::size_t strings_max() const { return depth_ == scrutiny::of_change ? SIZE_MAX : 4'096; }

  void add(cause why, bool widens, const query_node& n, const std::string& text) {
    // As a whole filter, the advice would select just what was to be excluded.
    const bool is_negated = widens && n.op != sign::not_equal && text.find("; write ") != std::string::npos;
    found_.push_back({why, widens,
                      std::string{unmatched_comparison} + text + (is_negated ? " within the negation" : ""),
                      &n});
  }

  bool has_type_of(const query_node& n) {
    const auto has = values_.types_of(n.field);
    if (((n.tag == kind::number || n.tag == kind::time) && has.number) ||
        (n.tag == kind::boolean && has.boolean))
      return true;
    if (n.tag == kind::number && compares_order(n)) return values_.has_numbers(n.field);
    // A search that has to give up does not know that there is no such string.
    const auto has_string_that = [&](const auto& fits) {
      auto left = strings_max();
      return values_.find_string(n.field, left, [&](auto text) { return fits(text) || --left == 0; })
          .has_value();
    };
    if (n.tag == kind::time && compares_order(n))
      return has_string_that([](std::string_view text) { return time_of_string(text).has_value(); });
    if (n.op == sign::not_equal && n.tag != kind::keyword && has.string)
      return has_string_that(
          [&](std::string_view text) { return text == n.text || differs_from_string(n, text); });
    const bool takes_strings = n.tag == kind::keyword || !n.text.empty() || n.implied;
    return takes_strings && (has.string || has.text);
  }

  /// A program that does not know the type writes `id=1 OR id="1"`.
  bool is_hedged(const query_node& n, std::span<const query_node> others) {
    const auto typed = compared_operand(n).value;
    return others.size() <= query_nodes_max && std::ranges::any_of(others, [&](const query_node& other) {
             return other.field == n.field && other.tag != n.tag && other.op == n.op &&
                    !matches_words(other) && compared_operand(other).value == typed && has_type_of(other);
           });
  }

  void add_wrong_type(const query_node& n, bool negated) {
    const auto has = values_.types_of(n.field);
    const auto typed = compared_operand(n);
    const bool is_truth =
        ascii::equal_ignoring_case(typed.value, "true") || ascii::equal_ignoring_case(typed.value, "false");
    auto text = comparison_with(n, typed) + ", because the field has only " + listed_types(has);
    if (n.tag == kind::time && has.string)
      text += ", and no time such as 2024-06-01";
    else if (!compares_order(n) &&
             (has.string || (has.number && is_json_number(typed.value)) || (has.boolean && is_truth)))
      text += "; write " +
              comparison_with(
                  n, {typed.value, 0, has.string ? facet_value::type::string : facet_value::type::number});
    add(cause::type, negated, n, text);
  }

  bool has_any_time(const std::string& field) const {
    const auto is_time = [](std::string_view text) {
      return !text.ends_with("infinity") && time_of_string(text).has_value();
    };
    return values_.find_string(field, strings_max(), is_time).has_value();
  }

  /// A search is refused for this, and a title may be a date by chance. Times that begin with their year and
  /// month do not count if they are compared with a month such as "2024-06", which orders them rightly.
  bool has_mostly_times(const query_node& n) const {
    constexpr std::size_t examined_strings_max = 16;
    const auto is_month = [](std::string_view text) {
      return text.size() == 7 && time_of_string(std::string{text} + "-01");
    };
    const bool by_month = is_month(n.text);
    int lead_of_times = 0;
    values_.find_string(n.field, examined_strings_max, [&](std::string_view text) {
      lead_of_times += time_of_string(text) && !(by_month && is_month(text.substr(0, 7))) ? 1 : -1;
      return false;
    });
    return lead_of_times > 0;
  }

  /// All times come before "yesterday", and "10" comes before "9".
  void check_order(const query_node& n) {
    const bool is_change = depth_ == scrutiny::of_change;
    std::string why;
    if (is_change ? has_any_time(n.field) : has_mostly_times(n))
      why = "the field has times; write one such as 2024-06-01, or now-7d without quotation marks";
    else if (is_change && is_json_number(n.text) && values_.types_of(n.field).string)
      why = R"(as text "10" comes before "9")";
    else if (is_change && n.text.empty())
      why = "that text is empty";
    if (!why.empty())
      found_.push_back(
          {cause::order, true,
           quoted_key(n.field) + " is compared with the text " + quoted_key(n.text) + ", but " + why, &n});
  }

  /// Booleans have no words, and numbers only their digits.
  void check_words(const query_node& n, bool negated) {
    const auto has = values_.types_of(n.field);
    if (n.implied || has.string || has.text || has == field_types{}) return;
    if (has.number && !n.text.empty() && ascii::is_digit(n.text.front())) return;
    add(cause::type, negated, n,
        "the words for " + quoted_key(n.field) + ", because the field has only " + listed_types(has) +
            "; write " + n.field + "=VALUE");
  }

  /// Looks for a string that was meant instead, and returns whether there is one.
  bool check_string(const query_node& n, bool negated) {
    constexpr std::size_t examined_max = 8;
    const auto has = values_.types_of(n.field);
    if (compares_order(n) || n.implied || !has.string || (n.tag == kind::number && has.number) ||
        (n.tag == kind::boolean && has.boolean))
      return false;
    if ((n.continues_list || depth_ != scrutiny::of_change) && ++examined_ > examined_max) return false;
    const auto typed = compared_operand(n);
    if (values_.has_string(n.field, typed.value)) return false;
    const auto size = ascii::trimmed(typed.value).size();
    const auto written = ascii::trimmed(n.written.empty() ? typed.value : n.written);
    std::size_t length = 0;
    const auto meant = values_.find_string(n.field, strings_max(), [&](std::string_view stored) {
      length = caseless_beginning(written, ascii::trimmed(stored));
      return length > 0 && length >= size && query_scanner{written, length}.at_boundary();
    });
    if (!meant || (length == size && n.tag != kind::keyword)) return false;
    add(length > size ? cause::quotes : cause::letter_case, negated != (n.op == sign::not_equal), n,
        filter_text(n.field, typed) +
            (length > size ? ", and a value without quotation marks ends at a space" : "") + "; write " +
            comparison_with(n, {*meant}));
    return true;
  }

  field_values& values_;
  scrutiny depth_;
  std::size_t examined_ = 0;
  std::vector<misspelt_comparison> found_;
};

} // namespace

std::vector<misspelt_comparison> misspelt_comparisons(const query_node& filter, field_values& values,
                                                      scrutiny depth) {
  spelling_check check{values, depth};
  check.visit(filter, false, true, {});
  return check.take();
}

} // namespace troupe::search
