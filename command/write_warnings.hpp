#pragma once

// Warnings about values that search will not find. The node that receives a write reviews it by its own
// [search] settings (search/documents/value_review.hpp), and adds the warnings of the branch that ran to the
// answer. Nothing of this is replicated.

#include "command/transaction.hpp"

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace troupe {

enum class warning_cause : std::uint8_t {
  encoding,   ///< text that is not UTF-8
  media_type, ///< text stored as bytes
  size,       ///< over [search] value_bytes, or more passages than are embedded
};
/// For metrics, in the order of warning_cause.
inline constexpr std::array<std::string_view, 3> warning_cause_names{"encoding", "media_type", "size"};
/// Values, by warning_cause.
using warning_counts = std::array<std::uint64_t, warning_cause_names.size()>;

/// Values of one write that get a warning of their own. One more warning counts the others.
inline constexpr std::size_t write_warnings_max = 10;

struct write_warnings {
  struct branch {
    std::vector<std::string> texts;
    warning_counts counts{};
  };
  branch success;
  branch failure;
};

/// What the interface knows about the values of a write.
struct value_source {
  bool utf8_checked = false;          ///< text and JSON are known to be UTF-8
  std::string_view content_type = {}; ///< as the client declared it; empty: it did not
};

/// Returns null if there is nothing to warn about. Any thread may call it.
using write_reviewer =
    std::function<std::shared_ptr<const write_warnings>(const transaction&, const value_source&)>;

} // namespace troupe
