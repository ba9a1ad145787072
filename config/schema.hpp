#pragma once

// The keys of the cluster file and the range of every number in it: one table for the parser, for describe()
// and for docs/reference/configuration.md, whose tables tests/reference writes.

#include "config/config.hpp"

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace troupe::config {

/// How a value is written: "150ms", "64MiB", a bare whole number, a number with up to three digits behind the
/// point, or true and false.
enum class quantity { time, size, count, fraction, flag };

/// One number or switch of the file. `least` and `most` are inclusive, in milliseconds, bytes, pieces or
/// thousandths; a switch is 0 or 1.
struct setting {
  std::string_view section;
  std::string_view key;
  quantity kind;
  std::uint64_t least;
  std::uint64_t most;
  std::uint64_t (*get)(const settings&);
  void (*set)(settings&, std::uint64_t);
  std::string_view fallback = {}; ///< the default in words, when it depends on something else
  std::string_view meaning = {};  ///< for the manual, in Markdown
  bool may_be_auto = false;       ///< "auto" stands for automatic_size
};

/// In the order in which describe() prints them.
std::span<const setting> scalar_settings();

/// The tables of a cluster file: "cluster", "node", "raft", ...
std::span<const std::string_view> section_names();

/// The keys of one table. Empty for a table that does not exist.
std::span<const std::string_view> key_names(std::string_view section);

/// Times and sizes stand in quotes.
constexpr bool is_quoted(quantity kind) {
  return kind == quantity::time || kind == quantity::size;
}

/// A number or switch as the file writes it, without quotes.
std::string format_quantity(quantity kind, std::uint64_t value);

} // namespace troupe::config
