#pragma once

// Advice for the names that users of Redis, etcd, Meilisearch or Typesense try first. Those names stay
// errors.

#include <span>
#include <string>
#include <string_view>

namespace troupe::net {

/// Ends the error about an unknown member or query parameter. It names the one of `known` that was probably
/// meant, or else all.
std::string advice_for_name(std::string_view name, std::span<const std::string_view> known);

/// Returns the names in quotation marks, with commas between them.
std::string quoted_names(std::span<const std::string_view> names);

} // namespace troupe::net
