#include "search/words/query_scanner.hpp"

#include "base/ascii.hpp"
#include "base/utf8.hpp"
#include "search/documents/scalars.hpp"

#include <algorithm>
#include <unicode/uchar.h>
#include <utility>

namespace troupe::search {

namespace {

using two_texts = std::pair<std::string_view, std::string_view>;

constexpr two_texts quotation_marks[]{{"\"", "\""},         {"'", "'"},           {"`", "`"},
                                      {"\u201C", "\u201D"}, {"\u2018", "\u2019"}, {"\u201E", "\u201C"},
                                      {"\u201D", "\u201D"}, {"\u00AB", "\u00BB"}};

/// Each spelling stands before those with which it begins.
constexpr two_texts comparison_signs[]{
    {"===", "="}, {"==", "="},  {"=", "="}, {"!==", "!="},    {"!=", "!="},     {"<>", "!="},    {"<=", "<="},
    {"<", "<"},   {">=", ">="}, {">", ">"}, {"\u2260", "!="}, {"\u2264", "<="}, {"\u2265", ">="}};

/// The row of a table with whose first text `text` begins; null: none.
template <std::size_t N>
const two_texts* row_for(const two_texts (&table)[N], std::string_view text) {
  const auto* row = std::ranges::find_if(table, [&](auto& one) { return text.starts_with(one.first); });
  return row == std::end(table) ? nullptr : row;
}

/// Any apostrophe may open a text, so the search for its partner is bounded.
constexpr std::size_t other_quotes_bytes_max = 1'024;

/// Words of a time after its day: "10:00:00 +0000 UTC".
constexpr int time_words_max = 3;

} // namespace

std::size_t space_at(std::string_view text, std::size_t at) {
  if (at >= text.size()) return 0;
  const auto c = decode_utf8(text, at);
  if (c.value <= 0x20 || c.value == 0x7F) return 1;
  return c.valid && c.value >= 0x80 && u_isUWhiteSpace(static_cast<UChar32>(c.value)) != 0 ? c.size : 0;
}

bool query_scanner::at_boundary() const {
  const auto next = rest();
  return next.empty() || space_at(text_, at_) != 0 || next.front() == ')' || next.starts_with("&&") ||
         next.starts_with("||");
}

bool query_scanner::at_quote() const {
  return row_for(quotation_marks, rest()) != nullptr;
}

bool query_scanner::skip_space() {
  const auto begin = at_;
  while (const auto size = space_at(text_, at_))
    at_ += size;
  return at_ != begin;
}

bool query_scanner::take(std::string_view sign) {
  auto ahead = *this;
  ahead.skip_space();
  if (!ahead.rest().starts_with(sign)) return false;
  at_ = ahead.at_ + sign.size();
  return true;
}

std::size_t query_scanner::name_end() const {
  auto end = at_;
  while (end < text_.size() && is_name_part(text_[end]) && space_at(text_, end) == 0 &&
         row_for(comparison_signs, text_.substr(end)) == nullptr)
    end += decode_utf8(text_, end).size;
  return end;
}

bool query_scanner::take_word(std::string_view word, bool any_case) {
  auto ahead = *this;
  ahead.skip_space();
  const auto end = ahead.name_end();
  const auto found = text_.substr(ahead.at_, end - ahead.at_);
  if (!(any_case ? ascii::equal_ignoring_case(found, word) : found == word)) return false;
  at_ = end;
  return true;
}

bool query_scanner::take_capitals(std::string_view word) {
  return take_word(word, false);
}

bool query_scanner::take_any_case(std::string_view word) {
  return take_word(word, true);
}

std::string_view query_scanner::comparison() {
  auto ahead = *this;
  ahead.skip_space();
  const auto* sign = row_for(comparison_signs, ahead.rest());
  if (sign == nullptr) return {};
  at_ = ahead.at_ + sign->first.size();
  return sign->second;
}

std::optional<lexeme> query_scanner::quoted() {
  const auto* marks = row_for(quotation_marks, rest());
  if (marks == nullptr) return std::nullopt;
  const auto closing = marks->second;
  const bool is_ours = closing == "\"";
  std::string content;
  const auto end = is_ours ? text_.size() : std::min(text_.size(), at_ + other_quotes_bytes_max);
  for (auto i = at_ + marks->first.size(); i < end;) {
    const auto here = text_.substr(i);
    if (here.front() == '\\' && (here.substr(1).starts_with(closing) || here.substr(1).starts_with('\\'))) {
      ++i;
    } else if (here.starts_with(closing)) {
      const auto after = here.substr(closing.size());
      if (closing == "'" && after.starts_with('\'')) {
        ++i; // as SQL writes one
      } else if (is_ours || after.empty() ||
                 !(ascii::is_letter(after.front()) || ascii::is_digit(after.front()))) {
        const auto begin = at();
        at_ = i + closing.size();
        const bool loose = closing == "'" || closing == "`" || closing == "\u2019";
        return lexeme{lexeme::type::quoted, std::move(content), begin, at(), loose};
      } // else an apostrophe: 'O'Brien'
    }
    content.push_back(text_[i++]);
  }
  return std::nullopt;
}

lexeme query_scanner::word_from(std::size_t begin) const {
  return {lexeme::type::word, std::string{text_.substr(begin, at_ - begin)},
          static_cast<std::uint32_t>(begin), at()};
}

std::optional<lexeme> query_scanner::name() {
  if (at_quote()) return quoted();
  const auto end = name_end();
  if (!is_field_name(text_.substr(at_, end - at_))) return std::nullopt;
  return word_from(std::exchange(at_, end));
}

void query_scanner::skip_bare(std::string_view stops) {
  for (; !at_boundary(); at_ += decode_utf8(text_, at_).size) {
    const char c = text_[at_];
    if (c == '(' || c == '"') return;
    if (stops.find(c) != std::string_view::npos && (c != '.' || rest().starts_with(".."))) return;
  }
}

std::optional<lexeme> query_scanner::value(std::string_view stops) {
  auto ahead = *this;
  ahead.skip_space();
  if (auto found = ahead.quoted()) {
    at_ = ahead.at_;
    return found;
  }
  // Other marks than " are text if they have no partner: 'til
  const auto begin = ahead.at_;
  const auto is_time = [&] { return time_of_string(text_.substr(begin, ahead.at_ - begin)).has_value(); };
  ahead.skip_bare(stops);
  if (ahead.at_ == begin) return std::nullopt;
  at_ = ahead.at_;
  for (int words = is_time() ? time_words_max : 0; words > 0 && ahead.skip_space(); --words) {
    const auto next = ahead.at_;
    ahead.skip_bare(stops);
    // An operator would pass for the abbreviation of a time zone.
    if (const auto word = text_.substr(next, ahead.at_ - next); is_connective(word) || word == "TO") break;
    if (is_time()) at_ = ahead.at_;
  }
  return word_from(begin);
}

} // namespace troupe::search
