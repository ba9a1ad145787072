#include "formats/import/dates.hpp"

#include "formats/import/fields.hpp"

#include <absl/strings/ascii.h>

#include <array>
#include <chrono>
#include <span>
#include <utility>

namespace troupe::importer {

namespace {

constexpr std::array<std::string_view, 12> month_names{"january",   "february", "march",    "april",
                                                       "may",       "june",     "july",     "august",
                                                       "september", "october",  "november", "december"};
constexpr std::array<std::string_view, 7> weekday_names{"monday", "tuesday",  "wednesday", "thursday",
                                                        "friday", "saturday", "sunday"};
constexpr int seconds_of_day = 86'400;

int value_of_digits(std::string_view digits) {
  int value = 0;
  for (const char c : digits)
    value = value * 10 + (c - '0');
  return value;
}

/// From 1 on; 0: the word is no such name, nor its first three letters or more.
int number_of_name(std::span<const std::string_view> names, std::string_view word) {
  if (word.size() < 3) return 0;
  for (std::size_t i = 0; i < names.size(); ++i)
    if (same_name(word, names[i].substr(0, word.size()))) return static_cast<int>(i) + 1;
  return 0;
}

class date_parser {
public:
  explicit date_parser(std::string_view cell) : rest_(cell) {}

  std::optional<written_date> parse() {
    if (!day() || (!rest_.empty() && !time()) || !rest_.empty()) return std::nullopt;
    return date_;
  }

private:
  template <class Test>
  std::string_view run_of(Test belongs) {
    std::size_t count = 0;
    while (count < rest_.size() && belongs(rest_[count]))
      ++count;
    const auto run = rest_.substr(0, count);
    rest_.remove_prefix(count);
    return run;
  }
  std::string_view digits() { return run_of(is_digit); }
  std::string_view letters() { return run_of(absl::ascii_isalpha); }
  /// Takes one of these characters; 0 if none is next.
  char one_of(std::string_view characters) {
    if (rest_.empty() || characters.find(rest_.front()) == std::string_view::npos) return 0;
    const char c = rest_.front();
    rest_.remove_prefix(1);
    return c;
  }
  bool word(std::string_view wanted) {
    if (!same_name(rest_.substr(0, wanted.size()), wanted)) return false;
    rest_.remove_prefix(wanted.size());
    return true;
  }
  void spaces() {
    while (word(" ") || word("\u00A0") || word("\u202F")) {
    }
  }
  /// What stands beside the name of a month.
  void punctuation() {
    one_of("-/.,");
    spaces();
  }
  void ordinal() {
    for (const auto* ending : {"st", "nd", "rd", "th"})
      if (word(ending)) return;
  }
  static bool small_number(std::string_view text, int& into) {
    if (text.empty() || text.size() > 2) return false;
    into = value_of_digits(text);
    return true;
  }

  bool year() {
    const auto text = digits();
    if (text.size() != 2 && text.size() != 4) return false;
    date_.year = value_of_digits(text);
    date_.short_year = text.size() == 2;
    if (date_.short_year) date_.year += date_.year < 69 ? 2000 : 1900;
    return true;
  }

  bool day() {
    auto name = letters();
    if (number_of_name(weekday_names, name) != 0) {
      punctuation();
      name = letters();
    }
    if (!name.empty()) return after_month(name);
    const auto first = digits();
    if (first.size() == 4) return after_year(first);
    return small_number(first, date_.day) && after_small_number();
  }

  bool after_month(std::string_view name) {
    date_.month = number_of_name(month_names, name);
    punctuation();
    if (date_.month == 0 || !small_number(digits(), date_.day)) return false;
    ordinal();
    punctuation();
    return year();
  }

  bool after_year(std::string_view year_text) {
    date_.year = value_of_digits(year_text);
    const auto length = rest_.size();
    const char mark = one_of("-/.");
    if (mark == 0 || !small_number(digits(), date_.month) || one_of({&mark, 1}) == 0) return false;
    // 2024.1.5 is a version.
    return small_number(digits(), date_.day) && (mark != '.' || length - rest_.size() == 6);
  }

  bool after_small_number() {
    if (rest_.size() > 1 && is_digit(rest_[1])) {
      date_.separator = one_of("-/.");
      return date_.separator != 0 && small_number(digits(), date_.month) &&
             one_of({&date_.separator, 1}) != 0 && year();
    }
    ordinal();
    punctuation();
    date_.month = number_of_name(month_names, letters());
    punctuation();
    return date_.month != 0 && year();
  }

  bool two_digits(int& into, int most) {
    if (rest_.size() < 2 || !is_digit(rest_[0]) || !is_digit(rest_[1])) return false;
    into = value_of_digits(rest_.substr(0, 2));
    rest_.remove_prefix(2);
    return into <= most;
  }

  bool time() {
    constexpr std::size_t fraction_digits_max = 9;
    one_of("Tt,");
    spaces();
    int hour = 0;
    int minute = 0;
    int second = 0;
    if (!small_number(digits(), hour) || hour > 23 || !word(":") || !two_digits(minute, 59)) return false;
    if (word(":")) {
      if (!two_digits(second, 60)) return false;
      if (one_of(".,") != 0) {
        date_.fraction = digits();
        if (date_.fraction.empty() || date_.fraction.size() > fraction_digits_max) return false;
      }
    }
    spaces();
    if (const bool afternoon = word("pm"); afternoon || word("am")) {
      if (hour > 12) return false;
      hour = hour % 12 + (afternoon ? 12 : 0);
      spaces();
    }
    date_.has_time = true;
    date_.utc_seconds = (hour * 60 + minute) * 60 + second;
    return zone();
  }

  bool zone() {
    if (word("z")) return true;
    if (!word("utc")) word("gmt");
    const char sign = one_of("+-");
    if (sign == 0) return true;
    int hours = 0;
    int minutes = 0;
    if (!two_digits(hours, 23)) return false;
    if ((word(":") || !rest_.empty()) && !two_digits(minutes, 59)) return false;
    date_.utc_seconds += (sign == '+' ? -60 : 60) * (hours * 60 + minutes);
    return true;
  }

  std::string_view rest_;
  written_date date_;
};

std::chrono::year_month_day local_day(const written_date& date) {
  return std::chrono::year{date.year} / date.month / date.day;
}

/// The zone may move a time into the day before or after.
std::chrono::year_month_day utc_day(const written_date& date) {
  const int shift = (date.utc_seconds + seconds_of_day) / seconds_of_day - 1;
  if (shift == 0) return local_day(date);
  return std::chrono::sys_days{local_day(date)} + std::chrono::days{shift};
}

void append_two_digits(std::string& out, std::string_view before, unsigned value) {
  out += before;
  out += static_cast<char>('0' + value / 10);
  out += static_cast<char>('0' + value % 10);
}

} // namespace

written_date written_date::month_first() const {
  auto other = *this;
  if (separator != 0) std::swap(other.day, other.month);
  return other;
}

bool written_date::exists() const {
  if (!local_day(*this).ok()) return false;
  const int utc_year{utc_day(*this).year()};
  return utc_year >= 0 && utc_year <= 9999;
}

std::optional<written_date> read_date(std::string_view cell) {
  constexpr std::size_t shortest = 6;
  constexpr std::size_t longest = 64;
  if (cell.size() < shortest || cell.size() > longest) return std::nullopt;
  // Most text ends here. A date ends with a digit, or with Z, AM, PM, UTC or GMT.
  const char last = absl::ascii_tolower(cell.back());
  if (!is_digit(last) && last != 'z' && last != 'm' && last != 'c' && last != 't') return std::nullopt;
  return date_parser{cell}.parse();
}

void append_date(std::string& out, const written_date& date, std::size_t fraction_digits) {
  const auto day = utc_day(date);
  const auto year = static_cast<unsigned>(int{day.year()});
  append_two_digits(out, "", year / 100);
  append_two_digits(out, "", year % 100);
  append_two_digits(out, "-", unsigned{day.month()});
  append_two_digits(out, "-", unsigned{day.day()});
  if (!date.has_time) return;
  const auto seconds = static_cast<unsigned>((date.utc_seconds + seconds_of_day) % seconds_of_day);
  append_two_digits(out, "T", seconds / 3'600);
  append_two_digits(out, ":", seconds / 60 % 60);
  append_two_digits(out, ":", seconds % 60);
  if (fraction_digits > 0 || !date.fraction.empty()) out += '.';
  out += date.fraction;
  if (fraction_digits > date.fraction.size()) out.append(fraction_digits - date.fraction.size(), '0');
  out += 'Z';
}

} // namespace troupe::importer
