#pragma once

// Query parameters that several families of routes have. Each function refuses an invalid value with 400.

#include "formats/json/vectors.hpp"
#include "net/rest/routes.hpp"

#include <initializer_list>
#include <optional>
#include <string_view>

namespace troupe::net::api {

/// Refuses query parameters that are not among `known`, or that are given twice.
parsed<void> check_parameters(const http_target& target, std::initializer_list<std::string_view> known);
/// Reads the parameter `consistency`: linearizable, which is the default, or stale.
parsed<consistency> read_mode(const http_target& target);
/// Reads the parameter `revision`, which must be positive. Returns nothing if it is not given.
parsed<std::optional<revision_t>> read_revision(const http_target& target);
/// Reads the parameter `name`, which must be "true" or "false".
parsed<bool> read_flag(const http_target& target, std::string_view name, bool if_not_given = false);
/// Reads the parameter `vector_format`: list, which is the default, or base64. Refuses it without
/// `vectors=true`.
parsed<vector_format> read_vector_format(const http_target& target);

/// Reads the parameter `limit`, the most items on one page: from 1 to api_options::range_limit_max. Returns
/// range_limit_default if it is not given.
parsed<std::uint32_t> read_limit(const route_request& request);

} // namespace troupe::net::api
