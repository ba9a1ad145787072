#pragma once

// The keys of the cluster file whose values are texts, lists or tables: one table for the parser, for
// describe() and for docs/reference/configuration.md. config/schema.hpp has the numbers and switches.

#include "config/text_forms.hpp"

#include <span>
#include <string_view>

namespace troupe::config {

/// What describe() does with an empty text, list or table.
enum class empty_value {
  omitted,
  printed,
  explained, ///< by a comment with the row's `fallback`: "# file: standard error"
};

/// Whether and where describe() prints a key.
struct text_printing {
  bool (*only_if)(const settings&) = nullptr; ///< null: with any settings
  empty_value if_empty = empty_value::omitted;
  bool last = false; ///< after the other texts of its section, instead of in the order of the rows
};

struct text_key {
  std::string_view section;
  std::string_view key;
  text_form form;
  /// The default in words, or in backticks as the file would write it. In [[node]] and in the tables of TLS,
  /// "required" makes the parser refuse a table without the key.
  std::string_view fallback;
  std::string_view meaning; ///< for the manual, in Markdown
  text_printing printing = {};

  bool is_required() const { return fallback == "required"; }
};

/// Returns all rows, in the order of the manual.
std::span<const text_key> text_keys();

/// Returns the row of a key, or null if the key is a number, a switch or unknown.
const text_key* find_text_key(std::string_view section, std::string_view key);

} // namespace troupe::config
