#pragma once

// What the manual says about values, written as plainly as possible. It reads the stored bytes, and shares no
// code with the search: numbers are exact decimals, and times are days and seconds.

#include "base/json_cursor.hpp"
#include "command/decimal.hpp"
#include "command/decimal_sum.hpp"
#include "command/transaction.hpp"

#include <absl/strings/str_replace.h>
#include <absl/strings/str_split.h>

#include <chrono>
#include <cmath>
#include <cstdio>
#include <functional>
#include <optional>
#include <set>
#include <vector>

namespace troupe::search::plain {

struct json {
  enum class type : std::uint8_t { null, boolean, number, string, array, object };
  type tag = type::null;
  std::string name = {}; ///< of a member
  std::string text = {}; ///< of a scalar; a string is in NFC
  std::vector<json> parts = {};

  bool is(type wanted) const { return tag == wanted; }
  bool is_scalar() const { return is(type::boolean) || is(type::number) || is(type::string); }
};
using enum json::type;
using values = std::vector<const json*>;

inline json read_json(json_cursor& in) {
  json out;
  if (in.sees('{') || in.sees('[')) {
    out.tag = in.sees('{') ? object : array;
    in.elements([&] {
      const auto name = out.is(object) ? in.name() : R"("")";
      if (!in.failed()) out.parts.emplace_back(read_json(in)).name = unescaped(name);
      return true;
    });
  } else if (const auto text = in.value(); !in.failed() && text != "null") {
    out.tag = text.starts_with('"') ? string : text == "true" || text == "false" ? boolean : number;
    out.text = out.is(string) ? absl::StrReplaceAll(unescaped(text), {{"u\u0308", "\u00FC"}}) : text;
  }
  return out;
}

/// Returns nothing for a value that is meant as a record, but is no JSON.
inline std::optional<json> read_record(std::string_view bytes) {
  json_cursor in{bytes};
  auto root = read_json(in);
  return in.finish() ? std::optional{std::move(root)} : std::nullopt;
}

inline void add_elements(const json& value, values& out) {
  if (!value.is(array)) return out.push_back(&value);
  for (const auto& one : value.parts)
    add_elements(one, out);
}

/// Returns all that stands at a path, with the elements of arrays in place of the arrays.
inline values at(const json& root, const std::string& path) {
  values found;
  add_elements(root, found);
  for (const std::string& name : std::vector<std::string>(absl::StrSplit(path, '.')))
    for (const auto* outer : std::exchange(found, {}))
      for (const auto& member : outer->parts)
        if (member.name == name) add_elements(member, found);
  return found;
}

inline bool has_scalar(const json& value) {
  return value.is_scalar() || std::ranges::any_of(value.parts, has_scalar);
}

inline bool is_number(const json& value) {
  return (value.is(number) || value.is(string)) && is_json_number(value.text);
}

inline std::strong_ordering compare_numbers(const std::string& a, const std::string& b) {
  return decimal::read(a).value().compare_to(decimal::read(b).value());
}

/// Returns the Unix time of a string in seconds.
inline std::optional<double> time_of_string(const std::string& text) {
  if (text == "infinity" || text == "-infinity") return text == "infinity" ? HUGE_VAL : -HUGE_VAL;
  int y = 0, m = 0, d = 0, hours = 0, minutes = 0, seconds = 0, zone_hours = 0;
  // NOLINTNEXTLINE(cert-err34-c,bugprone-unchecked-string-to-number-conversion)
  if (std::sscanf(text.c_str(), "%d-%d-%d%*[T ]%d:%d:%d%d", &y, &m, &d, &hours, &minutes, &seconds,
                  &zone_hours) < 3)
    return std::nullopt;
  using namespace std::chrono;
  const sys_days date = year{text.ends_with(" BC") ? 1 - y : y} / m / d;
  return static_cast<double>(date.time_since_epoch().count()) * 86'400 + (hours - zone_hours) * 3'600 +
         minutes * 60 + seconds;
}

/// Returns how many units of a Unix time make a second, by its size alone.
inline double units_in_second(double number) {
  const auto size = std::abs(number);
  return size < 1e10 ? 1 : size < 1e14 ? 1e3 : size < 1e17 ? 1e6 : 1e9;
}

inline std::optional<double> time_of(const json& value) {
  if (value.is(number)) return std::stod(value.text) / units_in_second(std::stod(value.text));
  return value.is(string) ? time_of_string(value.text) : std::nullopt;
}

/// A field may mix the units of Unix times only for the years 2001 to 2099, and without a midnight of 1970.
inline bool has_doubtful_unit(const values& all) {
  std::set<double> units;
  bool are_recent = true;
  for (const auto* one : all)
    if (one->is(number) && std::abs(std::stod(one->text)) >= 3'600) {
      units.insert(units_in_second(std::stod(one->text)));
      are_recent = are_recent && time_of(*one) >= time_of_string("2001-01-01") &&
                   time_of(*one) < time_of_string("2100-01-01") &&
                   (one->text.size() > 10 || std::stoll(one->text) % 86'400'000 != 0);
    }
  return units.size() > 1 && !are_recent;
}

/// Returns the sum of the numbers among these values.
inline std::string sum_of(const values& all) {
  std::string sum = "0";
  for (const auto* one : all)
    if (is_number(*one)) sum = decimal_sum(sum, one->text).value();
  return sum;
}

/// Compares two scalars for a sort. `by_number` says that all strings of the field are numbers.
inline std::partial_ordering compare_for_sort(const json* a, const json* b, bool descending, bool by_number) {
  const auto rank = [&](const json* one) {
    return one == nullptr                                      ? 3
           : one->is(boolean)                                  ? 1
           : one->is(number) || (by_number && is_number(*one)) ? 0
                                                               : 2;
  };
  if (rank(a) != rank(b) || a == nullptr) return rank(a) <=> rank(b);
  if (descending) std::swap(a, b);
  if (rank(a) == 0) return compare_numbers(a->text, b->text);
  const auto first = time_of_string(a->text), second = time_of_string(b->text);
  // Among other strings, the times of the years without four digits stand beside the other times.
  const auto place = [](const std::string& text, std::optional<double> time) -> std::string {
    if (!time || std::isinf(*time)) return text;
    return text.ends_with(" BC") ? "0000" : text.find('-') > 4 ? "9999-99" : text;
  };
  return first && second ? *first <=> *second : place(a->text, first) <=> place(b->text, second);
}

/// Returns the scalar by which a record is sorted, or null.
inline const json* sorted_by(const json& root, const std::string& field, bool descending, bool by_number) {
  const json* first = nullptr;
  for (const auto* one : at(root, field))
    if (one->is_scalar() && std::is_lt(compare_for_sort(one, first, descending, by_number))) first = one;
  return first;
}

/// A filter, and what it means.
struct condition {
  std::string text;
  std::function<bool(const json&)> holds;
  std::vector<std::string> time_fields = {}; ///< those that it compares with a time
};

/// Holds if one value in the field fits.
inline condition some(std::string text, const std::string& field,
                      const std::function<bool(const json&)>& fits) {
  return {std::move(text), [=](const json& root) {
            return std::ranges::any_of(at(root, field), [&](const json* one) { return fits(*one); });
          }};
}

inline condition negation(const condition& of) {
  return {"NOT (" + of.text + ")", std::not_fn(of.holds), of.time_fields};
}

inline condition joined(condition a, const condition& b, bool needs_both) {
  a.time_fields.append_range(b.time_fields);
  return {"(" + a.text + (needs_both ? " AND " : " OR ") + b.text + ")",
          [=](const json& root) {
            return needs_both ? a.holds(root) && b.holds(root) : a.holds(root) || b.holds(root);
          },
          a.time_fields};
}

inline condition on_element(const std::string& field, const condition& inner) {
  auto out = some(field + ".{" + inner.text + "}", field,
                  [holds = inner.holds](const json& one) { return one.is(object) && holds(one); });
  for (const auto& name : inner.time_fields)
    out.time_fields.emplace_back(field).append(".").append(name);
  return out;
}

} // namespace troupe::search::plain
