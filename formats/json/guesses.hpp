#pragma once

// Advice for the names that users of Redis, etcd, Meilisearch or Typesense try first. Those names stay
// errors.

#include <span>
#include <string>
#include <string_view>

namespace troupe::net {

/// Ends the error about the first unknown one of the `given` members or query parameters. It names the one of
/// `known` that was probably meant, or else all. It goes on to the next few unknown names, so that one more
/// attempt is enough.
std::string advice_for_names(std::span<const std::string> given, std::span<const std::string_view> known);

/// Returns the names in quotation marks, with commas between them.
std::string quoted_names(std::span<const std::string_view> names);

} // namespace troupe::net
