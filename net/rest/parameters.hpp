#pragma once

// Query parameters that several families of routes have.

#include "formats/json/vectors.hpp"
#include "net/rest/routes.hpp"

#include <initializer_list>
#include <optional>
#include <string_view>

namespace troupe::net::api {

/// Refuses query parameters that are not among `known`, or that are given twice.
parsed<void> check_parameters(const http_target& target, std::initializer_list<std::string_view> known);
/// The parameter `consistency`; linearizable when it is not given.
parsed<consistency> read_mode(const http_target& target);
/// The parameter `revision`.
parsed<std::optional<revision_t>> read_revision(const http_target& target);
/// A parameter that is true or false.
parsed<bool> read_flag(const http_target& target, std::string_view name, bool if_not_given = false);
/// The parameter `vector_format`, which needs `vectors=true`.
parsed<vector_format> read_vector_format(const http_target& target);

/// The parameter `limit`: items on one page.
parsed<std::uint32_t> read_limit(const route_request& request);

} // namespace troupe::net::api
