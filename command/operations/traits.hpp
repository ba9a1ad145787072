#pragma once

// What every operation of a transaction says about itself. Codec, admission, permissions and the embedder
// know nothing else of an operation. No trait has a default: an operation that lacks one does not compile.

#include "base/archive_error.hpp"
#include "base/result.hpp"
#include "command/format_version.hpp"
#include "command/key_end.hpp"
#include "command/key_value.hpp"
#include "command/limits.hpp"

#include <concepts>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace troupe {

/// Limits that a gateway checks before it proposes a command; at most the hard limits of command/limits.hpp.
struct command_bounds {
  std::size_t key_bytes_max;
  std::size_t value_bytes_max;
  std::size_t command_bytes_max;
};

/// One key, or the keys k with start <= k < end (empty end: no upper bound). Does not own its bytes.
struct key_span {
  std::string_view start;
  std::string_view end;
  bool is_range;

  static key_span one(std::string_view key) { return {key, {}, false}; }
  static key_span range(std::string_view start, std::string_view end) { return {start, end, true}; }
  bool contains(std::string_view key) const {
    return is_range ? key >= start && (end.empty() || key < end) : key == start;
  }
};

enum class write_kind {
  none,
  expiry,    ///< the value stays as it is
  embedding, ///< the stored embedding of the value
  value,     ///< replaces or deletes the value
};

/// The keys of an operation, and what it does with them. Valid as long as the operation.
struct key_footprint {
  key_span keys;
  /// It needs read permission: its outcome, or that it takes a revision, tells something about the keys.
  bool reads;
  write_kind writes;
  const key_end* expiry; ///< that it gives the key; null: none
};

/// The keys with values that a result shows.
using shown_values = std::span<const key_value>;
inline shown_values shown(const std::optional<key_value>& value) {
  return value ? shown_values{&*value, 1} : shown_values{};
}

template <class T>
concept key_operation = requires(const T& op, const typename T::result_type& answer,
                                 const command_bounds& bounds) {
  // The oldest version that can encode this value. It decides the feature level (level_of_format).
  { op.format() } -> std::same_as<format_version>;
  // If so, it is refused while memory or disk are full.
  { op.may_grow() } -> std::same_as<bool>;
  { op.footprint() } -> std::same_as<key_footprint>;
  // Checks what is not in the footprint, before the command is proposed.
  { op.validate(bounds) } -> std::same_as<result<void>>;
  // A repeated request gets them only if its caller may still read them.
  { answer.values() } -> std::same_as<shown_values>;
  // Whether the operation gave the transaction a revision.
  { answer.wrote() } -> std::same_as<bool>;
};

/// Computes a value of any size when it is applied, and so carries the limit of that size.
template <class T>
concept computes_value = requires(T op) {
  op.value_bytes_max;
};

/// errc::too_large, with a sentence that names the key.
result<void> validate_value(std::string_view key, const blob& value, const command_bounds& bounds);
/// The same for a patch, and for the size that it allows its result.
result<void> validate_patch(std::string_view key, const blob& patch, std::size_t value_bytes_max,
                            const command_bounds& bounds);

/// A key in a command: 1 to limits::key_bytes_max bytes.
template <class Archive>
void serialize_key(Archive& ar, std::string& key) {
  ar& key;
  if constexpr (Archive::is_loading::value) {
    if (key.empty()) throw archive_error("empty key");
    if (key.size() > limits::key_bytes_max) throw archive_error("key too long");
  }
}

/// The start or end of a range, which may be empty.
template <class Archive>
void serialize_bound(Archive& ar, std::string& bound) {
  ar& bound;
  if constexpr (Archive::is_loading::value)
    if (bound.size() > limits::key_bytes_max) throw archive_error("bound of a range too long");
}

} // namespace troupe
