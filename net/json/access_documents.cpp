// Users, roles and tokens as JSON.

#include "base/utc_text.hpp"
#include "net/json/documents.hpp"
#include "net/json/text.hpp"

namespace troupe::net {

namespace {

template <class Item, class Append>
void append_array(std::string& out, std::string_view name, const std::vector<Item>& items, Append append) {
  out.append(",\"").append(name).append("\":[");
  for (auto& item : items) {
    if (&item != &items.front()) out += ',';
    append(out, item);
  }
  out += ']';
}

void append_range(std::string& out, const key_ranges::range& keys) {
  out += "{\"start\":";
  append_json_bytes(out, keys.start);
  out += ",\"end\":";
  append_json_bytes(out, keys.end);
  out += '}';
}

void append_role(std::string& out, const access_role& role) {
  out += "{\"name\":";
  append_json_text(out, role.name);
  append_array(out, "read", role.read, append_json_bytes);
  append_array(out, "write", role.write, append_json_bytes);
  if (!role.read_ranges.empty()) append_array(out, "read_ranges", role.read_ranges, append_range);
  if (!role.write_ranges.empty()) append_array(out, "write_ranges", role.write_ranges, append_range);
  append_array(out, "cluster", role.cluster,
               [](auto& to, permission p) { append_json_text(to, to_string(p)); });
  out += '}';
}

void append_user(std::string& out, const user_status& user) {
  out += "{\"name\":";
  append_json_text(out, user.name);
  append_array(out, "roles", user.roles, append_json_text);
  out += user.has_password ? ",\"has_password\":true}" : ",\"has_password\":false}";
}

void append_token(std::string& out, const token_status& token) {
  out += "{\"id\":\"" + token_id_text(token.id) + "\",\"user\":";
  append_json_text(out, token.user);
  out += ",\"name\":";
  append_json_text(out, token.name);
  out +=
      ",\"created\":\"" + utc_text(token.created_s) + "\",\"expires\":\"" + utc_text(token.expires_s) + "\"}";
}

} // namespace

std::string access_document(const access_listing& listing, access_view view) {
  std::string out = listing.on ? "{\"access_control\":true" : "{\"access_control\":false";
  const bool own = view == access_view::own;
  if (own) {
    out += ",\"user\":";
    if (listing.users.empty())
      out += "null";
    else
      append_json_text(out, listing.users.front().name);
  }
  if (view == access_view::users) append_array(out, "users", listing.users, append_user);
  if (own || view == access_view::roles) append_array(out, "roles", listing.roles, append_role);
  if (own || view == access_view::tokens) append_array(out, "tokens", listing.tokens, append_token);
  return out + "}";
}

std::string token_document(std::string_view secret, const add_token& token) {
  std::string out;
  append_token(out, {token.hash.id(), token.user, token.name, token.created_s, token.expires_s});
  out.pop_back();
  return out.append(",\"token\":\"").append(secret).append("\"}");
}

} // namespace troupe::net
