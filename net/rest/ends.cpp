#include "net/rest/ends.hpp"

#include "formats/json/text.hpp"
#include "net/http/problems.hpp"

namespace troupe::net::api {

parsed<key_end> end_in_query(const http_target& target) {
  const auto ttl = target.parameter("ttl");
  const auto lease = target.parameter("lease");
  if (ttl && lease) return problem(problems::bad_parameter, two_ends);
  if (ttl == "keep") return key_end::kept();
  if (ttl) {
    const auto time = read_ttl(*ttl);
    if (!time) return problem(problems::bad_parameter, time.error().detail);
    return key_end::after(*time);
  }
  if (!lease) return key_end{};
  const auto id = read_lease(*lease);
  if (!id) return problem(problems::bad_parameter, id.error().detail);
  return key_end::with(*id);
}

void append_end_header(std::string& headers, const item_end& end) {
  if (end.lease)
    append_field(headers, "Troupe-Lease: ", end.lease.value);
  else
    append_field(headers, "Troupe-TTL-Ms: ", end.left_ms);
  headers += "\r\n";
}

} // namespace troupe::net::api
