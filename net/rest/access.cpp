// /v1/roles, /v1/users, /v1/tokens, /v1/signing-keys, /v1/login and /v1/whoami: who may do what
// (docs/operate/security.md).

#include "command/access_advice.hpp"
#include "formats/json/documents.hpp"
#include "formats/json/writer.hpp"
#include "net/http/problems.hpp"
#include "net/jwt/keys.hpp"
#include "net/rest/body.hpp"
#include "net/rest/conditions.hpp"
#include "net/rest/ends.hpp"
#include "net/rest/parameters.hpp"
#include "net/rest/responses.hpp"
#include "net/secrets/secrets.hpp"

namespace troupe::net {

namespace {

using namespace api;

struct listing_answer {
  access_view view;

  http_response render(const access_listing& listing) const {
    return json_response(200, access_document(listing, view));
  }
};

struct access_change_answer {
  unsigned status = 200;
  std::string document{access_changed_document};

  http_response render(const command_result&) const { return json_response(status, std::string{document}); }
};

/// Without the Idempotency-Key: its fingerprint would put a fast hash of a password into the log, and the
/// repetition of a request draws another token.
parsed<http_call> change_call(access_change change, std::uint32_t timeout_ms,
                              access_change_answer answer = {}) {
  if (auto valid = validate(change); !valid) return problem(problems::bad_body, valid.error().detail);
  return http_call{write_request{encode_command({{}, {}, std::move(change)})}, timeout_ms, std::move(answer)};
}

access_change_answer token_answer(const drawn_token& token) {
  return {201, token_document(token.secret, token.command)};
}

http_call password_call(password_request asked, std::uint32_t timeout_ms, access_change_answer answer = {}) {
  return {{}, timeout_ms, std::move(answer), nullptr, std::make_unique<password_request>(std::move(asked))};
}

result<std::string> string_in_body(const json_node* node, const std::string& where) {
  if (!node) return wrong(where, "is missing");
  if (node->tag != json_node::kind::string) return wrong(where, "must be a string");
  return node->text;
}

/// Empty if the member is missing.
result<std::vector<std::string>> strings_in_body(const json_node* list, const std::string& where) {
  std::vector<std::string> out;
  if (!list) return out;
  if (list->tag != json_node::kind::array) return wrong(where, "must be an array of strings");
  for (auto& child : list->children) {
    auto bytes = read_json_bytes(child);
    if (!bytes) return wrong(where, "must be an array of strings");
    out.push_back(*std::move(bytes));
  }
  return out;
}

/// Empty if the member is missing.
result<std::vector<key_ranges::range>> ranges_in_body(json_node* list, const std::string& where) {
  std::vector<key_ranges::range> out;
  if (!list) return out;
  if (list->tag != json_node::kind::array) return wrong(where, "must be an array of objects");
  for (auto& child : list->children) {
    const auto found = members(child, std::array<std::string_view, 2>{"start", "end"}, where);
    if (!found) return found.error();
    // A forgotten end must not grant all later keys.
    const auto [start, end] = *found;
    if (!start || !end) return wrong(where, "a range needs a start and an end; the empty end is no bound");
    auto first = read_json_bytes(*start);
    auto behind = read_json_bytes(*end);
    if (!first || !behind) return wrong(where, "start and end must be strings");
    out.push_back({*std::move(first), *std::move(behind)});
  }
  return out;
}

result<access_role> role_in_body(json_node& body, const std::string& name) {
  const auto found = members(
      body, std::array<std::string_view, 5>{"read", "write", "cluster", "read_ranges", "write_ranges"},
      "the body");
  if (!found) return found.error();
  const auto read = strings_in_body((*found)[0], "read");
  const auto write = strings_in_body((*found)[1], "write");
  const auto cluster = strings_in_body((*found)[2], "cluster");
  for (auto* list : {&read, &write, &cluster})
    if (!*list) return list->error();
  const auto read_ranges = ranges_in_body((*found)[3], "read_ranges");
  if (!read_ranges) return read_ranges.error();
  const auto write_ranges = ranges_in_body((*found)[4], "write_ranges");
  if (!write_ranges) return write_ranges.error();
  access_role role{name, *read, *write, {}, *read_ranges, *write_ranges};
  for (auto& text : *cluster) {
    const auto one = parse_permission(text);
    if (!one) return one.error();
    role.cluster.push_back(*one);
  }
  return role;
}

/// `name` and `ttl` of the body, if they are there, replace those that `otherwise` has.
result<drawn_token> token_in_body(const json_node* user, const json_node* name, const json_node* ttl,
                                  std::pair<std::string, std::chrono::milliseconds> otherwise) {
  const auto owner = string_in_body(user, "user");
  if (!owner) return owner.error();
  const auto label = name ? string_in_body(name, "name") : otherwise.first;
  if (!label) return label.error();
  const auto ttl_ms = ttl ? ttl_in_body(*ttl, "the body") : otherwise.second.count();
  if (!ttl_ms) return ttl_ms.error();
  auto token = draw_token(*owner, *label, std::chrono::milliseconds{*ttl_ms});
  if (auto valid = validate({token.command}); !valid) return valid.error();
  return token;
}

template <access_view view>
parsed<http_call> get_listing(route_request& request) {
  if (auto valid = check_parameters(request.target, {}); !valid) return std::move(valid).response();
  return http_call{access_request{view == access_view::own}, request.options.timeout_ms,
                   listing_answer{view}};
}

template <class Removal>
parsed<http_call> delete_named(route_request& request) {
  if (auto valid = check_parameters(request.target, {}); !valid) return std::move(valid).response();
  auto tag = read_required_tag(request.http);
  if (!tag) return std::move(tag).response();
  return change_call({Removal{request.target.segments.back()}, *tag}, request.options.timeout_ms);
}

parsed<http_call> delete_token(route_request& request) {
  if (auto valid = check_parameters(request.target, {}); !valid) return std::move(valid).response();
  const auto id = parse_token_id(request.target.segments.back());
  if (!id) return problem(problems::bad_parameter, id.error().detail);
  return change_call({remove_token{*id}}, request.options.timeout_ms);
}

parsed<http_call> put_role(route_request& request) {
  auto body = read_body(request, {});
  if (!body) return std::move(body).response();
  auto role = role_in_body(*body, request.target.segments.back());
  if (!role) return problem(problems::bad_body, role.error().detail);
  access_change_answer answer;
  if (const auto warnings = prefix_warnings(*role); !warnings.empty())
    answer.document =
        json_object([&](json_writer& out) { out.add("applied", true).add("warnings", warnings); });
  auto tag = read_required_tag(request.http);
  if (!tag) return std::move(tag).response();
  return change_call({*std::move(role), *tag}, request.options.timeout_ms, std::move(answer));
}

parsed<http_call> put_named_user(route_request& request) {
  auto body = read_body(request, {});
  if (!body) return std::move(body).response();
  const auto found = members(*body, std::array<std::string_view, 2>{"roles", "password"}, "the body");
  if (!found) return problem(problems::bad_body, found.error().detail);
  const auto [roles, password] = *found;
  put_user user{request.target.segments.back()};
  const auto names = strings_in_body(roles, "roles");
  if (!names) return problem(problems::bad_body, names.error().detail);
  if (roles) user.roles = *names;
  const auto timeout_ms = request.options.timeout_ms;
  auto tag = read_required_tag(request.http);
  if (!tag) return std::move(tag).response();
  if (auto call = change_call({user, *tag}, timeout_ms); !call || !password) return call;

  const auto text = string_in_body(password, "password");
  if (!text) return problem(problems::bad_body, text.error().detail);
  if (auto valid = validate_password(*text); !valid) return problem(problems::bad_body, valid.error().detail);
  return password_call(password_change{user, *text, {}, *tag}, timeout_ms);
}

parsed<http_call> post_token(route_request& request) {
  auto body = read_body(request, {});
  if (!body) return std::move(body).response();
  const auto found = members(*body, std::array<std::string_view, 3>{"user", "name", "ttl"}, "the body");
  if (!found) return problem(problems::bad_body, found.error().detail);
  const auto [user, name, ttl] = *found;
  const auto token = token_in_body(user, name, ttl, {"token", token_ttl_default});
  if (!token) return problem(problems::bad_body, token.error().detail);
  return change_call({token->command}, request.options.timeout_ms, token_answer(*token));
}

parsed<http_call> put_signing_key(route_request& request) {
  auto body = read_body(request, {});
  if (!body) return std::move(body).response();
  const auto found = members(*body, std::array<std::string_view, 1>{"public_key"}, "the body");
  if (!found) return problem(problems::bad_body, found.error().detail);
  const auto pem = string_in_body(found->front(), "public_key");
  if (!pem) return problem(problems::bad_body, pem.error().detail);
  auto key = read_public_key(*pem);
  if (!key) return problem(problems::bad_body, "public_key: " + key.error().detail);
  key->user = request.target.segments.at(2);
  key->id = request.target.segments.at(3);
  return change_call({*std::move(key)}, request.options.timeout_ms);
}

parsed<http_call> delete_signing_key(route_request& request) {
  if (auto valid = check_parameters(request.target, {}); !valid) return std::move(valid).response();
  const auto& path = request.target.segments;
  return change_call({remove_signing_key{path.at(2), path.at(3)}}, request.options.timeout_ms);
}

parsed<http_call> post_login(route_request& request) {
  auto body = read_body(request, {});
  if (!body) return std::move(body).response();
  const auto found =
      members(*body, std::array<std::string_view, 5>{"user", "password", "name", "ttl", "local"}, "the body");
  if (!found) return problem(problems::bad_body, found.error().detail);
  const auto [user, password, name, ttl, flag] = *found;
  if (flag && flag->tag != json_node::kind::boolean)
    return problem(problems::bad_body, "local: must be true or false");
  const bool local = flag && flag->truth;
  const auto text = string_in_body(password, "password");
  if (!text) return problem(problems::bad_body, text.error().detail);
  if (text->size() > password_bytes_max) return render_refusal(wrong_login());
  const auto drawn = token_in_body(user, name, ttl, {"login", local ? local_login_ttl : login_ttl_default});
  if (!drawn) return problem(problems::bad_body, drawn.error().detail);
  if (std::chrono::seconds{drawn->command.expires_s - drawn->command.created_s} >
      (local ? local_login_ttl : login_ttl_max))
    return problem(problems::bad_body, local ? "ttl: must be at most 15m for a local login"
                                             : "ttl: must be at most 30d for a login");
  return password_call(login_request{drawn->command, *text, local}, request.options.timeout_ms,
                       token_answer(*drawn));
}

constexpr route access_route_rows[]{
    {http_method::put, "/v1/roles/{name}", route_family::access, put_role},
    {http_method::del, "/v1/roles/{name}", route_family::access, delete_named<remove_role>},
    {http_method::get, "/v1/roles", route_family::access, get_listing<access_view::roles>},
    {http_method::put, "/v1/users/{name}", route_family::access, put_named_user},
    {http_method::del, "/v1/users/{name}", route_family::access, delete_named<remove_user>},
    {http_method::get, "/v1/users", route_family::access, get_listing<access_view::users>},
    {http_method::post, "/v1/login", route_family::access, post_login},
    {http_method::post, "/v1/tokens", route_family::access, post_token},
    {http_method::get, "/v1/tokens", route_family::access, get_listing<access_view::tokens>},
    {http_method::del, "/v1/tokens/{id}", route_family::access, delete_token},
    {http_method::put, "/v1/signing-keys/{user}/{id}", route_family::access, put_signing_key},
    {http_method::del, "/v1/signing-keys/{user}/{id}", route_family::access, delete_signing_key},
    {http_method::get, "/v1/signing-keys", route_family::access, get_listing<access_view::signing_keys>},
    {http_method::get, "/v1/whoami", route_family::access, get_listing<access_view::own>},
};

} // namespace

constinit const route_table access_routes{access_route_rows};

} // namespace troupe::net
