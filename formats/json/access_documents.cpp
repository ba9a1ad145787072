// Users, roles, tokens and signing keys as JSON.

#include "base/utc_text.hpp"
#include "formats/json/documents.hpp"
#include "formats/json/text.hpp"

namespace troupe::net {

namespace {

void add_prefixes(json_writer& out, json_name name, const std::vector<std::string>& prefixes) {
  out.member(name).array([&] {
    for (const auto& one : prefixes)
      out.add(json_bytes{one});
  });
}

void add_role(json_writer& out, const access_role& role) {
  const auto add_range = [&](const key_ranges::range& keys) {
    out.add("start", json_bytes{keys.start}).add("end", json_bytes{keys.end});
  };
  out.add("name", role.name);
  add_prefixes(out, "read", role.read);
  add_prefixes(out, "write", role.write);
  if (!role.read_ranges.empty()) out.objects("read_ranges", role.read_ranges, add_range);
  if (!role.write_ranges.empty()) out.objects("write_ranges", role.write_ranges, add_range);
  out.member("cluster").array([&] {
    for (const auto one : role.cluster)
      out.add(to_string(one));
  });
}

void add_token_status(json_writer& out, const token_status& token) {
  out.add("id", token_id_text(token.id)).add("user", token.user).add("name", token.name);
  out.add("created", utc_text(token.created_s)).add("expires", utc_text(token.expires_s));
}

void add_signing_key(json_writer& out, const signing_key& key) {
  constexpr std::size_t bytes_in_line = 48;
  std::string pem = "-----BEGIN PUBLIC KEY-----\n";
  for (std::size_t at = 0; at < key.public_key.size(); at += bytes_in_line)
    pem += to_base64(key.public_key.substr(at, bytes_in_line)) + '\n';
  out.add("user", key.user).add("id", key.id).add("algorithm", to_string(key.algorithm));
  out.add("public_key", pem + "-----END PUBLIC KEY-----\n");
}

void add_claims(json_writer& out, const token_claims& claims) {
  out.add("subject", claims.subject).add("key_id", claims.key_id);
  out.add("expires", utc_text(claims.expires_ms / 1'000))
      .add("filter", claims.filter.empty() ? "*" : claims.filter);
}

void add_tags(json_writer& out, const access_listing& listing, access_view view) {
  if (view == access_view::roles) {
    for (const auto& role : listing.roles)
      out.add(role.name, std::to_string(tag_of(role, listing.level)));
    return;
  }
  for (const auto& user : listing.users)
    if (user.tag != tag_of_absent) out.add(user.name, std::to_string(user.tag));
}

} // namespace

std::string access_document(const access_listing& listing, access_view view) {
  return json_object([&](json_writer& out) {
    out.add("access_control", listing.on);
    const bool own = view == access_view::own;
    if (own) listing.users.empty() ? out.add("user", nullptr) : out.add("user", listing.users.front().name);
    if (view == access_view::users)
      out.objects("users", listing.users, [&](const user_status& user) {
        out.add("name", user.name).add("roles", user.roles).add("has_password", user.has_password);
      });
    if (own || view == access_view::roles)
      out.objects("roles", listing.roles, [&](auto& one) { add_role(out, one); });
    // Apart from the definitions, which programs write back as they have read them.
    if (view == access_view::users || view == access_view::roles)
      out.member("etags").object([&] { add_tags(out, listing, view); });
    if (own || view == access_view::tokens)
      out.objects("tokens", listing.tokens, [&](auto& one) { add_token_status(out, one); });
    if (view == access_view::signing_keys)
      out.objects("signing_keys", listing.signing_keys, [&](auto& one) { add_signing_key(out, one); });
    if (listing.own_token)
      out.member("signed_token").object([&] { add_claims(out, listing.own_token->claims); });
  });
}

std::string token_document(std::string_view secret, const add_token& token) {
  return json_object([&](json_writer& out) {
    add_token_status(out, {token.hash.id(), token.user, token.name, token.created_s, token.expires_s});
    out.add("token", secret);
  });
}

} // namespace troupe::net
