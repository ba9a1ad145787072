#pragma once

// Reads single values of a cluster file. A header, so that toml++ is compiled only once.

#include "config/draft.hpp"
#include "config/error_text.hpp"
#include "config/request_members.hpp"
#include "config/schema.hpp"
#include "config/toml.hpp"
#include "config/units.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

namespace troupe::config {

inline std::uint32_t line_of(const toml::node& node) {
  return static_cast<std::uint32_t>(node.source().begin.line);
}

inline std::string_view kind_of(const toml::node& node) {
  switch (node.type()) {
  case toml::node_type::table: return "a table";
  case toml::node_type::array: return "an array";
  case toml::node_type::string: return "a string";
  case toml::node_type::integer: return "a bare number";
  case toml::node_type::floating_point: return "a fraction";
  case toml::node_type::boolean: return "true or false";
  default: return "a date or time";
  }
}

/// A wrong value adds a problem, and is left out.
class toml_values {
public:
  toml_values(std::string file, problem_list& problems) : file_(std::move(file)), problems_(problems) {}

  source_location at(std::uint32_t line, std::string_view what) const {
    return {file_ + ":" + std::to_string(line) + ": " + std::string(what), line};
  }

  struct texts {
    std::string_view key; ///< "search.prefixes"
    std::size_t most;
    std::string_view example;
  };

  template <class Parse>
  void read_texts(const toml::node& value, const source_location& where, const texts& what, Parse parse,
                  std::vector<std::string>& into) {
    const auto* list = value.as_array();
    if (list == nullptr)
      return problems_.add(where, "is " + std::string(kind_of(value)) +
                                      "; write an array of strings, such as [" + in_quotes(what.example) +
                                      "]");
    if (list->size() > what.most)
      return problems_.add(where, "has more than " + std::to_string(what.most) + " " +
                                      std::string(what.key.substr(what.key.find('.') + 1)));
    for (const auto& item : *list) {
      const auto place = at(line_of(item), what.key);
      std::optional<std::string> text;
      parse_into(text_of(item, place), parse, place, text);
      if (text) into.push_back(*std::move(text));
    }
  }

  void read_members(const toml::node& value, const source_location& where, request_members& into) {
    auto members = parse_request_members(value);
    if (!members) return problems_.add(where, members.error().detail);
    into = *std::move(members);
  }

  /// A string value, or a problem and nothing.
  std::optional<std::string> text_of(const toml::node& value, const source_location& where) {
    if (const auto* text = value.as_string()) return text->get();
    problems_.add(where, "is " + std::string(kind_of(value)) + "; write text in quotes");
    return std::nullopt;
  }

  template <class Parse, class Into>
  void parse_into(const std::optional<std::string>& text, Parse parse, const source_location& where,
                  Into& into) {
    if (!text) return;
    if (auto parsed = parse(*text); parsed)
      into = *std::move(parsed);
    else
      problems_.add(where, parsed.error().detail);
  }

  void read_scalar(std::string_view section, std::string_view key, const toml::node& value,
                   const source_location& where, settings& into) {
    const auto row = std::ranges::find_if(
        scalar_settings(), [&](const setting& s) { return s.section == section && s.key == key; });
    if (row->may_be_auto && value.value_exact<std::string_view>() == "auto")
      return row->set(into, automatic_size);
    const auto number = row->kind == quantity::flag       ? flag_of(value, where)
                        : row->kind == quantity::fraction ? thousandths_of(value, where)
                        : row->kind == quantity::count    ? count_of(value, where)
                                                          : with_unit(row->kind, value, where);
    if (!number) return;
    if (*number < row->least || *number > row->most) {
      problems_.add(where, format_quantity(row->kind, *number) + " is out of range; it has to be from " +
                               format_quantity(row->kind, row->least) + " to " +
                               format_quantity(row->kind, row->most));
      return;
    }
    row->set(into, *number);
  }

private:
  std::optional<std::uint64_t> count_of(const toml::node& value, const source_location& where) {
    const auto* number = value.as_integer();
    if (number != nullptr && number->get() >= 0) return static_cast<std::uint64_t>(number->get());
    const auto what = number != nullptr ? "is negative" : "is " + std::string(kind_of(value));
    problems_.add(where, what + "; write a whole number without quotes");
    return std::nullopt;
  }

  std::optional<std::uint64_t> flag_of(const toml::node& value, const source_location& where) {
    if (const auto* flag = value.as_boolean()) return flag->get() ? 1 : 0;
    problems_.add(where, "is " + std::string(kind_of(value)) + "; write true or false, without quotes");
    return std::nullopt;
  }

  std::optional<std::uint64_t> thousandths_of(const toml::node& value, const source_location& where) {
    constexpr double most = 1e12; // far above every range, and exact in a double
    const auto number = value.is_number() ? value.value<double>() : std::nullopt;
    if (number && *number >= 0 && *number <= most) {
      const double scaled = *number * 1000;
      // A decimal number of three digits is within a rounding error of a whole number of thousandths.
      if (std::abs(scaled - std::round(scaled)) < 1e-6 * std::max(1.0, scaled))
        return static_cast<std::uint64_t>(std::llround(scaled));
    }
    const auto what = !number           ? "is " + std::string(kind_of(value))
                      : *number < 0     ? std::string("is negative")
                      : *number <= most ? std::string("has more than three digits after the decimal point")
                                        : std::string("is too large");
    problems_.add(where, what + "; write a number without quotes, such as 0.75");
    return std::nullopt;
  }

  std::optional<std::uint64_t> with_unit(quantity kind, const toml::node& value,
                                         const source_location& where) {
    const bool is_time = kind == quantity::time;
    const auto* text = value.as_string();
    if (text == nullptr) {
      problems_.add(where, "is " + std::string(kind_of(value)) + "; write " +
                               (is_time ? "a time with its unit in quotes, such as \"150ms\""
                                        : "a size with its unit in quotes, such as \"64MiB\""));
      return std::nullopt;
    }
    std::optional<std::uint64_t> number;
    if (is_time)
      parse_into(text->get(), parse_duration_number, where, number);
    else
      parse_into(text->get(), parse_size, where, number);
    return number;
  }

  static result<std::uint64_t> parse_duration_number(std::string_view text) {
    const auto time = parse_duration(text);
    if (!time) return time.error();
    return static_cast<std::uint64_t>(time->count());
  }

  std::string file_;
  problem_list& problems_;
};

} // namespace troupe::config
