#include "search/words/query_lexer.hpp"

#include "base/ascii.hpp"
#include "base/utf8.hpp"
#include "command/limits.hpp"
#include "search/documents/json_scanner.hpp"
#include "search/words/conditions.hpp"
#include "search/words/connectives.hpp"
#include "search/words/element_braces.hpp"
#include "search/words/filter_array.hpp"
#include "search/words/query_scanner.hpp"

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

namespace troupe::search {

namespace {

bool is_name_start(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' || static_cast<std::uint8_t>(c) >= 0x80;
}

/// Without one a query has neither a condition on a field nor && or ||. 0xE2 begins the mathematical signs.
bool is_condition_sign(char c) {
  return c == ':' || c == '<' || c == '=' || c == '>' || c == '&' || c == '|' || c == '!' || c == '\xE2';
}

std::string shown_bytes(std::size_t n) {
  return std::to_string(n) + " bytes";
}

/// Where the values of `name IN [` begin; 0: no such list is at `in`. `name in (` may be words.
std::size_t begin_of_list(query_scanner in) {
  if (!in.name()) return 0;
  in.take_any_case("NOT");
  const bool capitals = query_scanner{in}.take_capitals("IN");
  return in.take_any_case("IN") && (in.take("[") || in.take("{") || (capitals && in.take("("))) ? in.at() : 0;
}

class lexer {
public:
  lexer(std::string_view text, bool is_filter, filter_usage* usage = nullptr)
      : text_(text), usage_(usage), is_filter_(is_filter),
        has_conditions_(is_filter || std::ranges::any_of(text, is_condition_sign)) {}

  std::variant<std::vector<lexeme>, query_problem> run() {
    const auto bytes_max = usage_ ? limits::search_filter_bytes_max : limits::search_query_bytes_max;
    if (text_.size() > bytes_max)
      return problem("The query is too long: it has " + shown_bytes(text_.size()) + ", the limit is " +
                         shown_bytes(bytes_max) + ".",
                     bytes_max, text_.size());
    if (const auto valid = valid_utf8_prefix(text_); valid < text_.size())
      return problem("The query is not valid UTF-8.", valid, valid + 1);
    if (is_filter_ && is_json_filter(text_)) {
      if (usage_ && !std::exchange(usage_->in_array, true)) return split_json_filter(text_, usage_);
      if (auto bad = charge(0, text_.size())) return *bad;
      return split_json_filter(text_, nullptr);
    }
    while (true) {
      skip_space();
      if (at_ == text_.size() && elements_.empty()) break;
      if (at_ == text_.size()) {
        close_element();
        continue;
      }
      const auto begin = at_;
      const auto bad = read_one();
      const auto end = bad ? std::max<std::size_t>(begin, bad->end) : at_;
      const auto list = long_list_at(begin);
      if (auto excess = charge(begin, list != 0 ? std::min(list, end) : end)) return *excess;
      if (bad) return *bad;
    }
    add(lexeme::type::end, at_);
    if (has_conditions_) mark_connectives(out_, is_filter_);
    return std::move(out_);
  }

private:
  using type = lexeme::type;

  static query_problem problem(std::string detail, std::size_t begin, std::size_t end) {
    return {std::move(detail), static_cast<std::uint32_t>(begin), static_cast<std::uint32_t>(end)};
  }

  /// Conditions look ahead, which in all of a long filter would take quadratic time.
  std::string_view text_near(std::size_t at) const {
    return cut_utf8(text_, at + 2 * limits::search_query_bytes_max);
  }
  std::size_t long_list_at(std::size_t at) const { return usage_ ? begin_of_list({text_near(at), at}) : 0; }
  std::variant<no_condition, std::vector<lexeme>, query_problem> condition_at(std::size_t at) const {
    const bool is_cut = text_near(at).size() < text_.size() && long_list_at(at) == 0;
    return read_condition(is_cut ? text_near(at) : text_, at, is_filter_);
  }
  /// Counts bytes that are no values of lists, and checks the limits of a search's filter.
  std::optional<query_problem> charge(std::size_t begin, std::size_t end) {
    if (!usage_) return std::nullopt;
    if (usage_->listed_values > limits::search_list_max)
      return problem("The lists of a filter have at most " + std::to_string(limits::search_list_max) +
                         " values in all.",
                     begin, end);
    usage_->other_bytes += end - begin;
    if (usage_->other_bytes <= limits::search_query_bytes_max) return std::nullopt;
    return problem("The filter is too long: beside lists such as id IN [1, 2], the limit is " +
                       shown_bytes(limits::search_query_bytes_max) + ".",
                   begin, end);
  }

  char peek(std::size_t ahead = 0) const { return at_ + ahead < text_.size() ? text_[at_ + ahead] : '\0'; }

  bool ends_at(std::size_t at) const { return at >= text_.size() || space_at(text_, at) != 0; }
  void skip_space() {
    while (auto size = space_at(text_, at_))
      at_ += size;
  }

  void add(type tag, std::size_t begin, std::string text = {}) {
    out_.push_back(
        {tag, std::move(text), static_cast<std::uint32_t>(begin), static_cast<std::uint32_t>(at_)});
  }

  bool last_is(type tag) const { return !out_.empty() && out_.back().tag == tag; }
  /// Whether the last lexeme ends here.
  bool touches_last() const { return !out_.empty() && out_.back().end == at_; }

  /// Returns the name of the element whose condition begins at `at`. In a query, `os.{path,name}` is words.
  std::optional<lexeme> element_at(std::size_t at) const {
    auto name = element_opening({text_near(at), at});
    if (!name || is_filter_) return name;
    const auto inside =
        text_.substr(name->end, closing_brace(text_, name->end).value_or(name->end) - name->end);
    return std::ranges::any_of(inside, is_condition_sign) ? name : std::nullopt;
  }

  /// The text then ends before the closing brace, so that no value and no word can reach beyond it.
  std::optional<query_problem> open_element(lexeme name) {
    if (name.text.empty() || name.text.size() > field_bytes_max)
      return problem("A field's name has 1 to " + std::to_string(field_bytes_max) + " bytes.", name.begin,
                     name.end);
    if (elements_.size() == element_depth_max)
      return problem("Braces are nested too deeply: at most " + std::to_string(element_depth_max) + ".",
                     name.begin, name.end);
    const auto end = closing_brace(text_, name.end);
    if (!end)
      return problem("This brace, or a quotation mark after it, is never closed.", name.end - 1, name.end);
    at_ = name.end;
    add(type::open, name.begin, name.text);
    elements_.push_back({std::move(name), out_.size(), std::exchange(text_, text_.substr(0, *end))});
    return std::nullopt;
  }
  void close_element() {
    const auto& element = elements_.back();
    qualify_names(element.name, std::span{out_}.subspan(element.first_inside));
    text_ = element.text_around;
    elements_.pop_back();
    ++at_;
    add(type::close, at_ - 1, "}");
  }

  std::optional<query_problem> read_one() {
    const auto begin = at_;
    // The value of a comparison is read as one word, signs and colons included.
    const bool value = last_is(type::compare);
    const char c = text_[at_];
    if (has_conditions_ && !value && !last_is(type::colon) && field_depth_ == 0) {
      if (auto name = element_at(at_)) return open_element(*std::move(name));
      auto read = condition_at(at_);
      if (auto* wrong = std::get_if<query_problem>(&read); wrong != nullptr && is_filter_)
        return std::move(*wrong);
      if (auto* lexemes = std::get_if<std::vector<lexeme>>(&read)) {
        at_ = lexemes->back().end;
        if (usage_)
          usage_->listed_values += static_cast<std::size_t>(std::ranges::count_if(*lexemes, &lexeme::listed));
        std::ranges::move(*lexemes, std::back_inserter(out_));
        return std::nullopt;
      }
      if ((c == '!' || c == '+') && is_sign_before_item()) {
        ++at_;
        if (c == '!') add(type::word, begin, "!"); // + asks for what is required anyway
        return std::nullopt;
      }
    }
    if (c == '"') return read_quoted();
    if (c == '(' || c == ')') {
      if (c == '(' && (field_depth_ > 0 || last_is(type::colon))) ++field_depth_;
      if (c == ')' && field_depth_ > 0) --field_depth_;
      ++at_;
      add(c == '(' ? type::open : type::close, begin);
      return std::nullopt;
    }
    if (value) {
      read_word([&](std::size_t) { return false; });
      return std::nullopt;
    }
    if (auto sign = comparison_at(at_); sign > 0) {
      at_ += sign;
      add(type::compare, begin, std::string{text_.substr(begin, sign)});
      return std::nullopt;
    }
    if (joins_at(at_)) {
      at_ += 2;
      add(type::word, begin, std::string{text_.substr(begin, 2)});
      return std::nullopt;
    }
    const bool separate = !touches_last() || last_is(type::open) || joins_at(out_.back().begin);
    if (c == '-' && separate && !ends_at(at_ + 1) && peek(1) != '-' && peek(1) != ')') {
      ++at_;
      add(type::minus, begin);
      return std::nullopt;
    }
    const bool names = !last_is(type::colon); // the word after a field name may have further colons
    read_word([&](std::size_t at) {
      return comparison_at(at) > 0 || ((is_filter_ || !names) && joins_at(at)) ||
             (names && binds_at(at) && is_field_name(text_.substr(begin, at - begin)));
    });
    if (names) read_colon();
    return std::nullopt;
  }

  /// Whether && or || is at `at`.
  bool joins_at(std::size_t at) const {
    return (text_[at] == '&' || text_[at] == '|') && at + 1 < text_.size() && text_[at + 1] == text_[at];
  }

  /// Whether the next character is no part of the word behind it: `!price<5`, `+title:fox`, not `!important`.
  bool is_sign_before_item() const {
    query_scanner in{text_, at_ + 1};
    const auto name = in.name();
    if (!name) return false;
    if (binds_at(in.at()) || !in.comparison().empty() || element_at(at_ + 1)) return true;
    return is_filter_ && (text_[at_] == '+' || name->tag == type::quoted ||
                          !std::holds_alternative<no_condition>(condition_at(at_ + 1)));
  }

  template <class Stop>
  void read_word(Stop stop) {
    const auto begin = at_;
    while (!ends_at(at_) && text_[at_] != '(' && text_[at_] != ')' && text_[at_] != '"' && !stop(at_))
      ++at_;
    auto word = text_.substr(begin, at_ - begin);
    auto tag = type::word;
    // As a field name, as the word after one or as a value, an operator is an ordinary word.
    const bool named =
        binds_at(at_) || comparison_at(at_) > 0 || last_is(type::compare) || last_is(type::colon);
    if (!named && word == "AND") tag = type::both;
    if (!named && word == "OR") tag = type::either;
    if (!named && word == "NOT") tag = type::without;
    add(tag, begin, std::string{word});
  }

  /// Length of the comparison operator at `at`; 0: there is none.
  std::size_t comparison_at(std::size_t at) const {
    if (at >= text_.size()) return 0;
    const bool equal_next = at + 1 < text_.size() && text_[at + 1] == '=';
    switch (text_[at]) {
    case '=':
    case '<':
    case '>': return equal_next ? 2 : 1;
    case '!': return equal_next ? 2 : 0;
    default: return 0;
    }
  }

  /// Whether a colon after a field name is at `at`, and not one of a sentence ("note: …"), an address
  /// ("http://…") or C++ ("std::…").
  bool binds_at(std::size_t at) const {
    return at < text_.size() && text_[at] == ':' && !ends_at(at + 1) && text_[at + 1] != ':' &&
           text_[at + 1] != ')' && text_.substr(at + 1, 2) != "//";
  }

  void read_colon() {
    if (!binds_at(at_)) return;
    const auto begin = at_++;
    add(type::colon, begin);
  }

  std::optional<query_problem> read_quoted() {
    const bool names = !last_is(type::compare) && !last_is(type::colon);
    const auto begin = at_++;
    std::string content;
    while (at_ < text_.size() && text_[at_] != '"') {
      if (text_[at_] == '\\' && (peek(1) == '"' || peek(1) == '\\')) ++at_;
      content.push_back(text_[at_++]);
    }
    if (at_ == text_.size()) return problem("This quotation mark is not closed.", begin, begin + 1);
    ++at_;
    add(type::quoted, begin, std::move(content));
    if (peek() == '*' || peek() == '~')
      return problem("Only a single word without quotation marks can end with * or ~.", at_, at_ + 1);
    if (names) read_colon();
    return std::nullopt;
  }

  struct open_braces {
    lexeme name;
    std::size_t first_inside; ///< among the lexemes
    std::string_view text_around;
  };

  std::string_view text_; ///< up to the end of the innermost open element
  std::vector<open_braces> elements_;
  filter_usage* usage_; ///< null: it is not the filter of a search
  bool is_filter_;
  bool has_conditions_;
  std::size_t at_ = 0;
  std::size_t field_depth_ = 0; ///< of parentheses in `title:(...)`, which has only words
  std::vector<lexeme> out_;
};

} // namespace

std::variant<std::vector<lexeme>, query_problem> split_query(std::string_view text) {
  return lexer{text, false}.run();
}

std::variant<std::vector<lexeme>, query_problem> split_filter(std::string_view text,
                                                              filter_usage* of_search) {
  return lexer{text, true, of_search}.run();
}

bool is_name_part(char c) {
  return is_name_start(c) || ascii::is_digit(c) || c == '-' || c == '.';
}

bool is_connective(std::string_view word) {
  return ascii::equal_ignoring_case(word, "and") || ascii::equal_ignoring_case(word, "or") ||
         ascii::equal_ignoring_case(word, "not");
}

bool is_relative_time(const lexeme& value) {
  const std::string_view text = value.text;
  return (value.tag == lexeme::type::word || value.loose) &&
         ascii::equal_ignoring_case(text.substr(0, 3), "now") &&
         (text.size() == 3 || text[3] == '-' || text[3] == '+');
}

bool is_field_name(std::string_view word) {
  return !word.empty() && is_name_start(word.front()) && std::ranges::all_of(word, is_name_part);
}

} // namespace troupe::search
