#include "search/words/conditions.hpp"

#include "base/ascii.hpp"
#include "base/utf8.hpp"
#include "command/limits.hpp"
#include "search/documents/document.hpp"
#include "search/documents/scalars.hpp"
#include "search/words/condition_writer.hpp"
#include "search/words/foreign_syntax.hpp"
#include "search/words/query_scanner.hpp"

#include <cmath>
#include <optional>
#include <utility>

namespace troupe::search {

namespace {

using condition = std::variant<no_condition, std::vector<lexeme>, query_problem>;

bool is_bare(const lexeme& value) {
  return value.tag == lexeme::type::word;
}

/// Whether `<` compares with it.
bool is_ordered(const lexeme& value) {
  return ((is_bare(value) || value.loose) && is_json_number(value.text)) || time_of_string(value.text) ||
         is_relative_time(value);
}

/// A number or boolean that `field:value` would not find, since the index has no word for it.
bool has_no_word(const lexeme& value) {
  if (!is_bare(value)) return false;
  if (ascii::equal_ignoring_case(value.text, "true") || ascii::equal_ignoring_case(value.text, "false"))
    return true;
  const auto number = is_json_number(value.text) ? parse_json_number(value.text) : std::nullopt;
  return number && (to_text(*number) != value.text || *number < 0 || *number > number_word_max ||
                    number->nearest != std::trunc(number->nearest));
}

/// Reads the value that follows the sign of a comparison.
std::optional<lexeme> compared_value(query_scanner& in) {
  const auto written = cut_utf8(in.rest(), keyword_bytes_max + 2);
  auto value = in.value();
  if (value && is_bare(*value)) value->written = written;
  return value;
}

struct value_range {
  lexeme low;
  lexeme high;
};

/// Reads what follows the name of a field.
class condition_reader {
public:
  condition_reader(query_scanner in, lexeme name, std::uint32_t begin, bool in_filter)
      : in_(in), out_(std::move(name), begin), in_filter_(in_filter) {}

  condition after_name() {
    const auto before = in_.rest();
    const auto& name = out_.name();
    const bool connects = is_bare(name) && is_connective(name.text);
    const bool apart = query_scanner{in_}.skip_space();
    if (const auto sign = in_.comparison(); !sign.empty()) {
      if (connects && apart && (name.text.front() < 'a' || (sign != "=" && sign != "!=")))
        return query_problem{"Each comparison needs a field's name, as in price>1 AND price<5.", name.begin,
                             in_.at()};
      return comparison(sign,
                        sign == "!=" || before.substr(0, before.size() - in_.rest().size()).ends_with("=="));
    }
    if (connects) return no_condition{};
    if (in_filter_ ? in_.take(":") : in_.rest().starts_with(':') && in_.take(":")) return after_colon();
    if (!in_filter_) return no_condition{};
    if (in_.take("{")) return needs_dot();
    if (auto wrong = foreign_predicate(out_.name(), in_)) return *std::move(wrong);
    return predicate();
  }

  /// `1<price`, `1<price<5`
  condition after_bound(std::string_view sign, lexeme bound) {
    const std::string turned = (sign.front() == '<' ? ">" : "<") + std::string{sign.substr(1)};
    bound.end = in_.at();
    out_.open_range();
    out_.compare(turned, std::move(bound));
    if (const auto next = in_.comparison(); !next.empty()) {
      auto value = in_.value();
      if (!value) return needs_value(next);
      out_.compare(next, *std::move(value));
    }
    out_.close();
    return done();
  }

private:
  condition done() {
    if (in_.at_boundary() || in_.rest().find_first_of("\"(,;") == 0) return out_.take(in_.at());
    return problem("A condition ends here; join the next one with a space, AND or OR.");
  }
  /// At the next character.
  query_problem problem(std::string detail) const {
    return {std::move(detail), in_.at(), in_.at() + (in_.rest().empty() ? 0U : 1U)};
  }
  condition needs_value(std::string_view sign) {
    const auto end = in_.at();
    in_.skip_space();
    if (in_.at_quote()) return problem("This quotation mark is not closed.");
    return query_problem{std::string{sign} + " needs a value after it.",
                         end - static_cast<std::uint32_t>(sign.size()), end};
  }

  /// Whether `author=ada` or `body:late` follows, and no bound such as `2024-06-01T12:00`.
  bool at_named_condition() const {
    auto ahead = in_;
    ahead.skip_space();
    if (const auto value = query_scanner{ahead}.value(",]}"); value && is_ordered(*value)) return false;
    ahead.take("-");
    return ahead.name() && (ahead.take(":") || !ahead.comparison().empty());
  }
  condition needs_dot() const {
    return query_problem{"A condition on one element has a dot before its brace: comments.{author=ada}.",
                         out_.name().begin, in_.at()};
  }

  /// `from_code`: the sign is one of a programming language, in which None and undefined are null.
  condition comparison(std::string_view sign, bool from_code) {
    const auto after_sign = in_;
    auto value = compared_value(in_);
    if (!value) return needs_value(sign);
    if (in_filter_)
      if (auto wrong = foreign_value(out_.name(), sign, *value, after_sign, in_)) return *std::move(wrong);
    const auto& text = value->text;
    const bool is_null =
        ascii::equal_ignoring_case(text, "null") || (from_code && (text == "None" || text == "undefined"));
    if (is_bare(*value) && is_null && (sign == "=" || sign == "!=")) {
      value->implied = true;
      out_.negated_if(sign == "!=", [&] {
        out_.open();
        out_.all_but([&] { out_.has(); });
        out_.either();
        out_.compare("=", *value);
        out_.close();
      });
    } else {
      out_.compare(sign, *std::move(value));
    }
    return done();
  }

  condition after_colon() {
    if (in_.rest().starts_with(':') || in_.rest().starts_with("//")) return no_condition{};
    const bool spaced = in_.at() != out_.name().end + 1 || query_scanner{in_}.skip_space();
    if (const auto sign = in_.comparison(); !sign.empty()) return typesense_comparison(sign);
    if (spaced && !in_filter_) return no_condition{};
    const bool negated = in_filter_ && in_.take("!");
    if (in_.take("[")) return list(negated, false, true);
    if (in_.take("{")) return at_named_condition() ? needs_dot() : list(negated, false, false);
    if (const auto bounds = range({})) {
      out_.negated_if(negated, [&] { write(*bounds, true, true); });
      return done();
    }
    const auto value = in_.value();
    if (!value && spaced && in_.take("("))
      return query_problem{"Parentheses follow the colon directly: colour:(red OR blue).", out_.name().begin,
                           in_.at()};
    if (!value) return negated ? needs_value("!") : no_condition{};
    if (out_.name().text == "_exists_" && !negated) {
      out_ = condition_writer{*value, out_.name().begin};
      out_.has();
    } else if (spaced && !negated) {
      return match_after_space(*value);
    } else if (negated || !is_bare(*value) || (in_filter_ && (value->text == "*" || has_no_word(*value)))) {
      if (!negated && in_.rest().find_first_of("*~") == 0) return no_condition{};
      out_.negated_if(negated, [&] { write_match(*value); });
    } else {
      return no_condition{};
    }
    return done();
  }

  /// `colour: red` is `colour:red`, unless the next condition begins where the value should.
  condition match_after_space(const lexeme& value) {
    const bool begins_another = value.text.find_first_of("=<>:") != std::string::npos ||
                                (value.text.starts_with('-') && !is_json_number(value.text)) ||
                                is_connective(value.text);
    if ((is_bare(value) && begins_another) || !in_.at_boundary() || !query_scanner{in_}.comparison().empty())
      return no_condition{};
    write_match(value);
    return done();
  }

  /// `colour:=red`, `price:>5`. `tags:!=blue` finds values without that tag.
  condition typesense_comparison(std::string_view sign) {
    const bool equality = sign == "=" || sign == "!=";
    if (equality && in_.take("[")) return list(sign == "!=", true, true);
    auto value = compared_value(in_);
    if (!value) return needs_value(sign);
    if (equality && is_bare(*value)) {
      add_further_words(*value, {});
      if (value->text.ends_with('*'))
        return query_problem{":= compares whole strings. The beginning of a word is name:begin*.",
                             value->begin, value->end};
    }
    out_.negated_if(sign == "!=", [&] { out_.compare(equality ? "=" : sign, *std::move(value)); });
    return done();
  }

  /// Typesense has no quotation marks around several words, nor around digits of a string.
  void add_further_words(lexeme& value, std::string_view stops) {
    value.loose = true;
    while (true) {
      auto ahead = in_;
      const auto next = ahead.value(stops);
      if (!next || !is_bare(*next)) return;
      const bool is_other_item = is_connective(next->text) ||
                                 next->text.find_first_of("=<>:") != std::string::npos ||
                                 (next->text.size() > 1 && next->text.starts_with('-')) ||
                                 !query_scanner{ahead}.comparison().empty();
      if (stops.empty() && is_other_item) return;
      value.text += in_.rest().substr(0, ahead.at() - in_.at());
      value.tag = lexeme::type::quoted;
      value.end = ahead.at();
      in_ = ahead;
    }
  }

  void write_match(lexeme value) {
    if (is_bare(value) && value.text == "*") return out_.has();
    if (!in_filter_ || !has_no_word(value)) return out_.words(value);
    value.implied = true;
    out_.open();
    out_.compare("=", value);
    out_.either();
    out_.words(value);
    if (value.text.starts_with('-')) { // its word is that of the positive number
      auto positive = value;
      positive.text.erase(0, 1);
      out_.minus();
      out_.compare("=", std::move(positive));
    }
    out_.close();
  }

  /// `1..5`, `1 TO 5`; * is no bound.
  std::optional<value_range> range(std::string_view stops) {
    const auto is_bound = [&](const std::optional<lexeme>& v) {
      return v && (v->text == "*" || is_ordered(*v) || (in_filter_ && !is_bare(*v)));
    };
    auto ahead = in_;
    const auto low = ahead.value(std::string{stops} + '.');
    const bool with_to = ahead.take_capitals("TO");
    if (!with_to && !ahead.take("..")) return std::nullopt;
    const auto high = ahead.value(stops);
    // In a list, TO is meant even with wrong bounds, which the parser then refuses.
    if (with_to && !stops.empty() ? !(low && high) : !(is_bound(low) && is_bound(high))) return std::nullopt;
    in_ = ahead;
    return value_range{*low, *high};
  }

  void write(const value_range& bounds, bool with_low, bool with_high) {
    out_.open_range();
    if (bounds.low.text != "*") out_.compare(with_low ? ">=" : ">", bounds.low);
    if (bounds.high.text != "*") out_.compare(with_high ? "<=" : "<", bounds.high);
    if (bounds.low.text == "*" && bounds.high.text == "*") out_.has();
    out_.close();
  }

  /// Writes the elements of a list up to `closing`. read_one() writes one of them, or returns false.
  template <class ReadOne>
  bool elements(bool negated, std::string_view closing, ReadOne read_one) {
    const auto at_end = [&] { return in_.take(closing) || (closing == "]" && in_.take("}")); };
    bool complete = at_end();
    out_.negated_if(negated, [&] {
      out_.open();
      if (complete) { // matches nothing
        out_.has();
        out_.minus();
        out_.has();
      }
      while (!complete && read_one()) {
        const bool more = in_.take(",");
        complete = at_end();
        if (complete || !more) break;
        out_.either();
      }
      out_.close();
    });
    return complete;
  }
  condition wrong_list() {
    in_.skip_space();
    return problem("A list is written as colour IN [red, \"light blue\"], a range as price>=1 price<=5.");
  }

  /// After the bracket of `colour:[red, blue]`, `price:[1..5, >9]` or `price:{1 TO 5]`.
  condition list(bool negated, bool exact, bool with_low) {
    static constexpr std::string_view stops = ",]}";
    const bool complete = elements(negated, "]", [&] {
      if (const auto bounds = range(stops)) {
        write(*bounds, with_low, !query_scanner{in_}.take("}"));
        return true;
      }
      const auto sign = in_.comparison();
      auto value = in_.value(stops);
      if (!value) return false;
      if (is_bare(*value)) add_further_words(*value, stops);
      if (exact || !sign.empty())
        out_.compare(sign.empty() ? "=" : sign, *std::move(value));
      else
        write_match(*value);
      return true;
    });
    return complete ? done() : wrong_list();
  }

  /// What is spelt with words. In small letters they may be words to look for, so only capitals are refused.
  condition predicate() {
    in_.skip_space();
    const auto start = in_;
    if (in_.take_any_case("IS")) return is_predicate(start.rest().starts_with("IS"));
    const bool negated = in_.take_any_case("NOT");
    auto ahead = in_;
    const bool capitals = ahead.take_capitals("IN") || ahead.take_capitals("BETWEEN");
    if (in_.take_any_case("IN")) return in_predicate(negated, capitals);
    if (in_.take_any_case("BETWEEN")) return between_predicate(negated, capitals);
    if (in_.take_capitals("EXISTS")) {
      out_.negated_if(negated, [&] { out_.has(); });
      return done();
    }
    const auto bounds = negated ? std::nullopt : range({});
    if (!bounds) return no_condition{};
    write(*bounds, true, true);
    return done();
  }

  condition is_predicate(bool capitals) {
    const bool negated = in_.take_any_case("NOT");
    if (in_.take_any_case("NULL") || in_.take_capitals("None")) {
      out_.negated_if(!negated, [&] { out_.has(); });
      return done();
    }
    for (const char* truth : {"true", "false"})
      if (in_.take_any_case(truth)) {
        out_.negated_if(negated, [&] {
          out_.compare("=", {lexeme::type::word, truth, out_.name().begin, in_.at()});
        });
        return done();
      }
    in_.skip_space();
    if (!capitals && !in_.rest().starts_with('\'')) return no_condition{};
    return query_problem{
        "IS goes with NULL, TRUE or FALSE. Write name=value to compare, name=\"\" for an empty "
        "string, and -has:name for a field that is missing, null, [] or {}.",
        out_.name().begin, in_.at()};
  }

  condition in_predicate(bool negated, bool capitals) {
    const std::string_view closing = in_.take("[") || in_.take("{") ? "]" : in_.take("(") ? ")" : "";
    std::size_t count = 0;
    const bool complete = !closing.empty() && elements(negated, closing, [&] {
      auto value = in_.value(",]}");
      if (!value || ++count > limits::search_list_max) return false;
      value->loose = value->loose || is_bare(*value);
      value->listed = true;
      out_.compare("=", *std::move(value));
      return true;
    });
    if (complete) return done();
    if (count > limits::search_list_max)
      return problem("A list has at most " + std::to_string(limits::search_list_max) + " values.");
    return capitals || closing == "]" ? wrong_list() : no_condition{};
  }

  condition between_predicate(bool negated, bool capitals) {
    const auto low = in_.value();
    const auto high = in_.take_any_case("AND") ? in_.value() : std::nullopt;
    const auto is_bound = [](const lexeme& value) { return is_ordered(value) || !is_bare(value); };
    if (low && high && is_bound(*low) && is_bound(*high)) {
      out_.open();
      if (negated) out_.has();
      out_.negated_if(negated, [&] { write({*low, *high}, true, true); });
      out_.close();
      return done();
    }
    if (!capitals) return no_condition{};
    return query_problem{
        "BETWEEN needs two numbers, times or quoted strings, as in price BETWEEN 1 AND 5, which is "
        "price>=1 price<=5.",
        out_.name().begin, in_.at()};
  }

  query_scanner in_;
  condition_writer out_;
  bool in_filter_;
};

} // namespace

condition read_condition(std::string_view text, std::size_t at, bool in_filter) {
  query_scanner in{text, at};
  const auto begin = in.at();
  auto turned = in;
  if (auto bound = turned.value("<>"); bound && is_ordered(*bound)) {
    const auto sign = turned.comparison();
    turned.skip_space();
    auto name = turned.name();
    if (name && is_relative_time(*bound) && is_ordered(*name)) name.reset(); // of a field that is named now
    if (name && (sign.starts_with('<') || sign.starts_with('>')))
      return condition_reader{turned, *std::move(name), begin, in_filter}.after_bound(sign,
                                                                                      *std::move(bound));
  }
  auto name = in.name();
  if (!name) return no_condition{};
  // Each value of a list gets a copy. The parser refuses the name all the same.
  if (name->text.size() > field_bytes_max) name->text.resize(field_bytes_max + 1);
  return condition_reader{in, *std::move(name), begin, in_filter}.after_name();
}

} // namespace troupe::search
