#include "net/rest/parameters.hpp"

#include "formats/json/text.hpp"
#include "net/http/problems.hpp"

namespace troupe::net::api {

parsed<void> check_parameters(const http_target& target, std::initializer_list<std::string_view> known) {
  if (auto allowed = target.allow(known); !allowed)
    return problem(problems::bad_parameter, allowed.error().detail);
  return {};
}

parsed<consistency> read_mode(const http_target& target) {
  const auto given = target.parameter("consistency");
  if (!given || *given == "linearizable") return consistency::linearizable;
  if (*given == "stale") return consistency::stale;
  return problem(problems::bad_parameter, "consistency must be linearizable or stale");
}

parsed<std::optional<revision_t>> read_revision(const http_target& target) {
  const auto given = target.parameter("revision");
  if (!given) return std::nullopt;
  const auto number = parse_u64(*given);
  if (!number || *number == 0) return problem(problems::bad_parameter, "revision must be a positive integer");
  return revision_t{*number};
}

parsed<bool> read_flag(const http_target& target, std::string_view name, bool if_not_given) {
  const auto given = target.parameter(name);
  if (!given) return if_not_given;
  if (*given == "true" || *given == "false") return *given == "true";
  return problem(problems::bad_parameter, std::string{name} + " must be true or false");
}

parsed<vector_format> read_vector_format(const http_target& target) {
  const auto given = target.parameter("vector_format");
  if (!given) return vector_format::list;
  const auto format = vector_format_named(*given);
  if (!format) return problem(problems::bad_parameter, "vector_format must be list or base64");
  if (target.parameter("vectors") != "true")
    return problem(problems::bad_parameter, "vector_format needs vectors=true");
  return *format;
}

parsed<std::uint32_t> read_limit(const route_request& request) {
  const auto given = request.target.parameter("limit");
  if (!given) return request.options.range_limit_default;
  const auto number = parse_u64(*given);
  if (!number || *number == 0 || *number > request.options.range_limit_max)
    return problem(problems::bad_parameter,
                   "limit must be an integer from 1 to " + std::to_string(request.options.range_limit_max));
  return static_cast<std::uint32_t>(*number);
}

} // namespace troupe::net::api
