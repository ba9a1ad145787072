#pragma once

#include "command/limits.hpp"
#include "command/transaction.hpp"

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::search {

/// Whether is_kubernetes_secret() may hold for this key. That is known without reading its value.
inline bool may_be_kubernetes_secret(std::string_view key) {
  return key.starts_with('/') && key.find("/secrets/") != std::string_view::npos;
}

/// No setting lets such a value into an index or to a model. The API server's default prefix is /registry;
/// under another one, its JSON tells.
inline bool is_kubernetes_secret(std::string_view key, std::string_view value) {
  return key.starts_with("/registry/secrets/") ||
         (may_be_kubernetes_secret(key) && value.starts_with(R"({"kind":"Secret","apiVersion":"v1")"));
}

/// Which values are indexed. Other values are not found and take no memory, except that engine::put() keeps a
/// value that is too long, without its words, if it has a vector.
struct index_scope {
  std::vector<std::string> prefixes; ///< keys that begin with one of these; empty: all keys
  std::size_t value_bytes_max = limits::command_bytes_max; ///< longer values are not indexed
  bool text_values = true;
  bool json_values = true;
  /// The key whose value holds the synonyms (search/words/synonyms.hpp), and is not searched itself. Empty if
  /// there is none.
  std::string synonyms_key;

  /// Returns whether a value with this key, type and size is in the scope. It does not know whether the key's
  /// collection is indexed.
  bool covers(std::string_view key, media_type type, std::size_t bytes) const {
    if (!synonyms_key.empty() && key == synonyms_key) return false;
    if (bytes > value_bytes_max || (type == media_type::text && !text_values) ||
        (type == media_type::json && !json_values))
      return false;
    return prefixes.empty() ||
           std::ranges::any_of(prefixes, [&](const std::string& prefix) { return key.starts_with(prefix); });
  }
};

} // namespace troupe::search
