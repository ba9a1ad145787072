// Leases as JSON.

#include "net/json/documents.hpp"
#include "net/json/text.hpp"

#include <algorithm>

namespace troupe::net {

namespace {

void append_remaining(std::string& out, const lease_status& lease) {
  if (lease.left_ms >= 0) append_field(out, ",\"remaining_ms\":", lease.left_ms);
}

void append_lease(std::string& out, const lease_status& lease, bool with_remaining) {
  append_field(out, "{\"lease\":", lease.id.value);
  append_field(out, ",\"ttl_ms\":", lease.ttl_ms);
  append_field(out, ",\"keys\":", lease.keys);
  if (with_remaining) append_remaining(out, lease);
  out += '}';
}

void append_leases(std::string& out, const std::vector<lease_status>& leases, bool with_remaining) {
  out += '[';
  for (auto& lease : leases) {
    if (&lease != &leases.front()) out += ',';
    append_lease(out, lease, with_remaining);
  }
  out += ']';
}

} // namespace

std::string grant_document(std::int64_t ttl_ms, const command_result& result) {
  const auto* granted = first_result<lease_result>(result);
  std::string document = "{\"lease\":";
  if (granted)
    append_number(document, granted->id.value);
  else
    document += "null"; // the result was not remembered for this retry
  append_field(document, ",\"ttl_ms\":", ttl_ms);
  append_field(document, ",\"revision\":", result.revision.value);
  return document + "}";
}

std::string revoke_document(lease_id lease, const command_result& result) {
  const auto* revoked = first_result<lease_result>(result);
  std::string document;
  append_field(document, "{\"lease\":", lease.value);
  document += ",\"deleted\":";
  if (revoked)
    append_number(document, revoked->keys);
  else
    document += "null"; // the result was not remembered for this retry
  append_field(document, ",\"revision\":", result.revision.value);
  return document + "}";
}

std::string renew_document(const std::vector<lease_id>& asked, const query_result& result) {
  std::vector<lease_id> renewed;
  for (auto& lease : result.leases)
    renewed.push_back(lease.id);
  std::ranges::sort(renewed);
  std::string document = "{\"renewed\":";
  append_leases(document, result.leases, false); // each has its full TTL
  document += ",\"gone\":[";
  for (auto id : asked) {
    if (std::ranges::binary_search(renewed, id)) continue;
    if (document.back() != '[') document += ',';
    append_number(document, id.value);
  }
  return document + "]}";
}

std::string leases_document(const query_result& result) {
  std::string document = "{\"leases\":";
  append_leases(document, result.leases, true);
  return document + (result.more ? ",\"more\":true}" : ",\"more\":false}");
}

std::string lease_keys_document(lease_id id, const query_result& result) {
  std::string document;
  append_field(document, "{\"lease\":", id.value);
  append_field(document, ",\"ttl_ms\":", result.leases.front().ttl_ms);
  append_remaining(document, result.leases.front());
  document += ",\"keys\":[";
  for (auto& item : result.items) {
    if (&item != &result.items.front()) document += ',';
    append_json_bytes(document, item.key);
  }
  document += result.more ? "],\"more\":true}" : "],\"more\":false}";
  return document;
}

} // namespace troupe::net
