#pragma once

// Reads a JSON Patch (RFC 6902). Its operations are called steps here, since a transaction has operations
// too. What is accepted is an apply rule.

#include "base/result.hpp"

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace troupe {

/// The names and indexes of a JSON Pointer (RFC 6901), without escapes. Empty for the whole value.
using json_pointer = std::vector<std::string>;
using json_path = std::span<const std::string>;

struct patch_step {
  enum class kind : std::uint8_t { add, remove, replace, move, copy, test, incr };
  kind what = kind::add;
  json_pointer path = {};
  json_pointer from = {};      ///< of move and copy
  std::string_view value = {}; ///< of add, replace, test and incr: valid JSON, within the text of the patch

  bool has_source() const { return what == kind::move || what == kind::copy; }
};

/// Whether a patch is an array, and so no merge patch, where the caller can give both.
bool is_json_patch(std::string_view patch);

/// Reads a patch within the limits of json_patch_operation. The error names the step and its mistake. As the
/// RFC demands, members that a step does not need are ignored.
result<std::vector<patch_step>> read_json_patch(std::string_view patch);

/// For people: `operation 3 (test "/status")`. `place` counts from 0, and the text from 1.
std::string describe_step(const patch_step& step, std::size_t place);
/// For people: the pointer in quotes, cut if it is long.
std::string describe_path(json_path path);

/// The index that a token of a pointer stands for in an array: digits without a leading zero.
std::optional<std::size_t> array_index_in(std::string_view token);

/// The most arrays and objects that lie within one another in a valid JSON text.
std::size_t nesting_of(std::string_view json);

} // namespace troupe
