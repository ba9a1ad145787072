#include "formats/json/ends.hpp"

#include "command/limits.hpp"
#include "config/units.hpp"
#include "formats/json/members.hpp"
#include "formats/json/text.hpp"

namespace troupe::net {

result<std::int64_t> read_ttl(std::string_view text) {
  const auto time = config::parse_duration(text);
  if (!time) return error{errc::invalid_argument, "ttl: " + time.error().detail};
  if (time->count() < 1 || time->count() > limits::ttl_ms_max)
    return error{errc::invalid_argument, "ttl must be a duration from 1ms to 3650d"};
  return time->count();
}

result<lease_id> read_lease(std::string_view digits) {
  const auto number = parse_u64(digits);
  if (!number || *number == 0 || *number > limits::lease_id_max)
    return error{errc::invalid_argument, "a lease id must be an integer from 1 to 2^63 - 1"};
  return lease_id{*number};
}

result<key_end> end_in_body(const json_node* ttl, const json_node* lease, const std::string& where,
                            key_end otherwise) {
  if (ttl && lease) return wrong(where, two_ends);
  if (ttl) {
    if (ttl->tag == json_node::kind::string && ttl->text == "keep") return key_end::kept();
    const auto time = ttl_in_body(*ttl, where);
    if (!time) return time.error();
    return key_end::after(*time);
  }
  if (!lease) return otherwise;
  const auto id = lease_in_body(*lease, where);
  if (!id) return id.error();
  return key_end::with(*id);
}

result<std::int64_t> ttl_in_body(const json_node& node, const std::string& where) {
  if (node.tag != json_node::kind::string) return wrong(where, "\"ttl\" must be a string such as \"30s\"");
  const auto time = read_ttl(node.text);
  if (!time) return wrong(where, time.error().detail);
  return time;
}

result<lease_id> lease_in_body(const json_node& node, const std::string& where) {
  const bool readable = node.tag == json_node::kind::number || node.tag == json_node::kind::string;
  const auto id = read_lease(readable ? node.text : "");
  if (!id) return wrong(where, id.error().detail);
  return id;
}

void add_expiry(json_writer& out, const key_end& end) {
  if (end.when == key_end::kind::after) out.add("ttl_ms", end.ttl_ms);
  if (end.when == key_end::kind::lease) out.add("lease", end.lease.value);
}

void add_expiry(json_writer& out, const item_end& end) {
  end.lease ? out.add("lease", end.lease.value) : out.add("ttl_ms", end.left_ms);
}

} // namespace troupe::net
