// Leases as JSON.

#include "formats/json/documents.hpp"

#include <algorithm>

namespace troupe::net {

namespace {

void add_remaining(json_writer& out, const lease_status& lease) {
  if (lease.left_ms >= 0) out.add("remaining_ms", lease.left_ms);
}

json_writer& add_lease(json_writer& out, const lease_status& lease) {
  return out.add("lease", lease.id.value).add("ttl_ms", lease.ttl_ms).add("keys", lease.keys);
}

} // namespace

std::string grant_document(std::int64_t ttl_ms, const command_result& result) {
  const auto* granted = first_result<lease_result>(result); // null: it was not remembered for this retry
  return json_object([&](json_writer& out) {
    out.add("lease", granted ? std::optional{granted->id.value} : std::nullopt);
    out.add("ttl_ms", ttl_ms).add("revision", result.revision.value);
  });
}

std::string revoke_document(lease_id lease, const command_result& result) {
  const auto* revoked = first_result<lease_result>(result); // null as for a grant
  return json_object([&](json_writer& out) {
    out.add("lease", lease.value).add("deleted", revoked ? std::optional{revoked->keys} : std::nullopt);
    out.add("revision", result.revision.value);
  });
}

std::string renew_document(const std::vector<lease_id>& asked, const query_result& result) {
  std::vector<lease_id> renewed;
  renewed.reserve(result.leases.size());
  for (auto& lease : result.leases)
    renewed.push_back(lease.id);
  std::ranges::sort(renewed);
  return json_object([&](json_writer& out) {
    out.objects("renewed", result.leases, [&](auto& one) { add_lease(out, one); }); // each has its full TTL
    out.member("gone").array([&] {
      for (const auto id : asked)
        if (!std::ranges::binary_search(renewed, id)) out.add(id.value);
    });
  });
}

std::string leases_document(const query_result& result) {
  return json_object([&](json_writer& out) {
    out.objects("leases", result.leases, [&](auto& one) { add_remaining(add_lease(out, one), one); });
    out.add("more", result.more);
  });
}

std::string lease_keys_document(lease_id id, const query_result& result) {
  return json_object([&](json_writer& out) {
    out.add("lease", id.value).add("ttl_ms", result.leases.front().ttl_ms);
    add_remaining(out, result.leases.front());
    out.member("keys").array([&] {
      for (const auto& item : result.items)
        out.add(json_bytes{item.key});
    });
    out.add("more", result.more);
  });
}

} // namespace troupe::net
