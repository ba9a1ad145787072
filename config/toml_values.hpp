#pragma once

// Reads single values of a cluster file. A header, so that toml++ is compiled only once.

#include "config/draft.hpp"
#include "config/error_text.hpp"
#include "config/request_members.hpp"
#include "config/schema.hpp"
#include "config/text_keys.hpp"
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

  /// Reads the value of a key in a table of settings, as the key's row says. `section` names the rows, and
  /// `name` is the whole name of the key in the file.
  void read_setting(std::string_view section, std::string_view key, std::string_view name,
                    const toml::node& value, settings& into) {
    const auto where = at(line_of(value), name);
    const auto* row = find_text_key(section, key);
    if (row == nullptr)
      read_scalar(section, key, value, where, into);
    else if (const auto* list = std::get_if<list_of_texts>(&row->form))
      read_list(*list, key, name, value, into);
    else if (const auto* members = std::get_if<request_table>(&row->form))
      store(parse_request_members(value), where, into.embedding.*members->member);
    else
      read_text(value, where, std::get<single_text>(row->form).set, into);
  }

  /// Calls set(into, text) if the value is a string.
  template <class Set, class Into>
  void read_text(const toml::node& value, const source_location& where, const Set& set, Into& into) {
    if (const auto* text = value.as_string())
      report(set(into, text->get()), where);
    else
      problems_.add(where, "is " + std::string(kind_of(value)) + "; write text in quotes");
  }

  /// Stores the value if it is a string that `parse` accepts.
  void read_string(const toml::node& value, const source_location& where, text_parser<std::string> parse,
                   std::string& into) {
    const auto set = [parse](std::string& to, std::string_view text) {
      return store_parsed(parse(text), to);
    };
    read_text(value, where, set, into);
  }

private:
  void report(const result<void>& outcome, const source_location& where) {
    if (!outcome) problems_.add(where, outcome.error().detail);
  }

  template <class Value, class Into>
  void store(result<Value> parsed, const source_location& where, Into& into) {
    report(store_parsed(std::move(parsed), into), where);
  }

  void read_list(const list_of_texts& form, std::string_view key, std::string_view name,
                 const toml::node& value, settings& into) {
    const auto where = at(line_of(value), name);
    const auto advice = "; write an array of strings, such as [" + in_quotes(form.rules.example) + "]";
    const auto* list = value.as_array();
    if (list == nullptr) return problems_.add(where, "is " + std::string(kind_of(value)) + advice);
    if (list->empty() && !form.rules.may_be_empty) return problems_.add(where, "is empty" + advice);
    if (list->size() > form.rules.most)
      return problems_.add(where,
                           "has more than " + std::to_string(form.rules.most) + " " + std::string(key));
    for (const auto& item : *list)
      read_text(item, at(line_of(item), name), form.append, into);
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
      store(parse_duration_number(text->get()), where, number);
    else
      store(parse_size(text->get()), where, number);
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
