#include "client/cli/access.hpp"

#include "base/utc_text.hpp"
#include "client/cli/options.hpp"
#include "command/access_advice.hpp"
#include "command/key_ranges.hpp"
#include "formats/files/secret_file.hpp"
#include "formats/json/documents.hpp"
#include "net/secrets/secrets.hpp"

#include <cstdlib>

namespace troupe::client {

namespace {

using net::access_view;

struct access_arguments {
  std::string name; ///< of the user or role, or the id of a token
  std::vector<std::string> read;
  std::vector<std::string> write;
  std::vector<std::pair<std::string, std::string>> read_ranges;
  std::vector<std::pair<std::string, std::string>> write_ranges;
  bool read_all = false;
  bool write_all = false;
  std::vector<std::string> cluster;
  std::vector<std::string> roles;
  bool no_roles = false;
  std::string password_file;
  std::string token_name = "token";
  std::int64_t ttl_ms = std::chrono::milliseconds{net::token_ttl_default}.count();
};

result<std::string> secret_or_failure(troupe::result<std::string> secret) {
  if (!secret) return failure{failure_kind::invalid, secret.error().detail};
  return std::move(*secret);
}

result<std::string> secret_in(const std::string& file,
                              troupe::result<std::string> (*read)(files::byte_source)) {
  auto from = files::byte_source::open_argument(file, "FILE");
  if (!from) return secret_or_failure(from.error());
  return secret_or_failure(read(std::move(*from)));
}

exit_code wrong_argument(const cli_options& o, const error& why) {
  return say(o, {failure_kind::invalid, why.detail});
}

exit_code run_role_put(const cli_options& o, const access_arguments& a) {
  access_role role{a.name, a.read, a.write};
  for (auto& [start, end] : a.read_ranges)
    role.read_ranges.push_back({start, end});
  for (auto& [start, end] : a.write_ranges)
    role.write_ranges.push_back({start, end});
  if (a.read_all) role.read.emplace_back();
  if (a.write_all) role.write.emplace_back();
  for (auto& text : a.cluster) {
    const auto one = parse_permission(text);
    if (!one) return wrong_argument(o, one.error());
    role.cluster.push_back(*one);
  }
  const auto code = change_access(o, {role});
  if (code == exit_code::ok) warn(o, prefix_warnings(role));
  return code;
}

exit_code run_user_put(const cli_options& o, const access_arguments& a) {
  put_user user{a.name};
  if (a.no_roles || !a.roles.empty()) user.roles = a.roles;
  if (!a.password_file.empty()) {
    const auto password = read_password_file(a.password_file);
    if (!password) return say(o, password.error());
    if (auto valid = net::validate_password(*password); !valid) return wrong_argument(o, valid.error());
    if (!o.json_output && (password->starts_with(' ') || password->ends_with(' ')))
      report(o, "note", "the spaces at the beginning or end of the line are part of the password");
    const auto hash = net::hash_password(*password);
    if (!hash) return say(o, {failure_kind::unavailable, hash.error().detail});
    user.password = *hash;
  }
  return change_access(o, {std::move(user)});
}

template <class Removal>
exit_code run_removal(const cli_options& o, const access_arguments& a) {
  return change_access(o, {Removal{a.name}});
}

exit_code run_token_create(const cli_options& o, const access_arguments& a) {
  const auto token = net::draw_token(a.name, a.token_name, std::chrono::milliseconds{a.ttl_ms});
  return change_access(o, {token.command}, token.secret, net::token_document(token.secret, token.command));
}

exit_code run_token_revoke(const cli_options& o, const access_arguments& a) {
  const auto id = parse_token_id(a.name);
  return id ? change_access(o, {remove_token{*id}}) : wrong_argument(o, id.error());
}

std::string list_column(const char* name, const auto& items, auto text_of) {
  std::string out;
  for (auto& item : items)
    out.append(out.empty() ? std::string{"\t"} + name + "=" : ",").append(text_of(item));
  return out;
}

template <access_view view>
exit_code run_listing(const cli_options& o, const access_arguments&) {
  constexpr bool own = view == access_view::own;
  const auto listing = client{o.endpoints, o.client}.access({own});
  if (!listing) return say(o, listing.error());
  if (o.json_output) return show(o, net::access_document(*listing, view) + "\n");
  const auto is_admin = [](const user_status& user) {
    return std::ranges::count(user.roles, admin_name) > 0;
  };
  if (!listing->on)
    report(o, "note",
           std::ranges::any_of(listing->users, is_admin)
               ? "access control is off until `etcdctl auth enable`, or `troupe user put` of an administrator"
               : "access control is off until there is an administrator");
  const auto whole = [](auto& prefix) { return quoted_key(prefix, prefix.size()); };
  const auto ranges = [](const char* name, auto& list) {
    return list.empty() ? "" : list_column(name, list, range_text);
  };
  std::string lines = own && listing->users.empty() ? "a member of the cluster, who may do everything\n" : "";
  if (own || view == access_view::users)
    for (auto& user : listing->users)
      lines += user.name + list_column("roles", user.roles, std::identity{}) +
               (user.has_password ? "\tpassword\n" : "\n");
  if (own || view == access_view::roles)
    for (auto& role : listing->roles)
      lines += role.name + list_column("read", role.read, whole) + list_column("write", role.write, whole) +
               list_column("cluster", role.cluster, [](permission p) { return to_string(p); }) +
               ranges("read_ranges", role.read_ranges) + ranges("write_ranges", role.write_ranges) + "\n";
  if (view == access_view::tokens)
    for (auto& token : listing->tokens)
      lines += token_id_text(token.id) + "\t" + token.user + "\t" + token.name + "\t" +
               utc_text(token.expires_s) + "\n";
  return show(o, lines);
}

} // namespace

exit_code change_access(const cli_options& o, access_change change, const std::string& text,
                        std::string_view json) {
  const auto done = client{o.endpoints, o.client}.change_access(std::move(change));
  if (!done) return say(o, done.error());
  return show_change(o, (o.json_output ? std::string{json} : text) + "\n");
}

result<std::string> read_token(const std::string& file) {
  if (!file.empty()) return secret_in(file, files::read_token);
  const char* variable = std::getenv("TROUPE_TOKEN");
  if (!variable) return std::string{};
  // Without a token the command would have all rights at a peer port.
  if (*variable == '\0') return failure{failure_kind::invalid, "TROUPE_TOKEN is set, but empty"};
  // $(cat FILE) keeps a byte order mark and a CR.
  return secret_or_failure(files::read_token(files::byte_source::of_bytes(variable, "TROUPE_TOKEN")));
}

result<std::string> read_password_file(const std::string& file) {
  return secret_in(file, files::read_password);
}

void add_access_commands(CLI::App& app, cli_actions& actions) {
  const auto a = std::make_shared<access_arguments>();
  const CLI::Validator filled{refuse_empty, ""};
  const auto group = [&](const char* name, const char* what) {
    return app.add_subcommand(name, what)->fallthrough()->require_subcommand(1);
  };
  using run_function = exit_code (*)(const cli_options&, const access_arguments&);
  const auto add = [&](CLI::App* to, const char* name, const char* argument, const char* what,
                       run_function run) {
    auto* added = to->add_subcommand(name, what)->fallthrough();
    if (argument) added->add_option(argument, a->name)->required();
    actions[added] = [a, run](const cli_options& o) { return run(o, *a); };
    return added;
  };
  const auto repeated = [&](CLI::App* to, const char* name, std::vector<std::string>& into,
                            const char* what) {
    return to->add_option(name, into, what)->check(filled)->allow_extra_args(false);
  };

  auto* role = group("role", "manage roles, which grant permissions");
  auto* role_put = add(role, "put", "NAME", "create or replace a role", run_role_put);
  repeated(role_put, "--read", a->read,
           "allow reading keys with this prefix, which is literal: * is no wildcard")
      ->type_name("PREFIX");
  repeated(role_put, "--write", a->write, "allow writing keys with this prefix")->type_name("PREFIX");
  role_put
      ->add_option("--read-range", a->read_ranges,
                   "allow reading the keys from START up to, but without, END; an empty END is no bound")
      ->type_name("START END")
      ->allow_extra_args(false);
  role_put->add_option("--write-range", a->write_ranges, "allow writing the keys of this range")
      ->type_name("START END")
      ->allow_extra_args(false);
  role_put->add_flag("--read-all", a->read_all, "allow reading all keys");
  role_put->add_flag("--write-all", a->write_all, "allow writing all keys");
  repeated(role_put, "--cluster", a->cluster,
           "cluster permissions: monitor, members, snapshots, users or collections")
      ->delimiter(',');
  add(role, "remove", "NAME", "remove a role that is not assigned to any user", run_removal<remove_role>);
  add(role, "list", nullptr, "list all roles", run_listing<access_view::roles>);

  auto* user = group("user", "manage users\n"
                             "Creating the first administrator turns access control on.");
  auto* user_put = add(user, "put", "NAME", "create a user, or update the given settings", run_user_put);
  auto* roles =
      repeated(user_put, "--roles", a->roles, "replace the user's roles with these")->delimiter(',');
  user_put->add_flag("--no-roles", a->no_roles, "remove all roles from the user")->excludes(roles);
  user_put
      ->add_option("--password-file", a->password_file,
                   "read the password from the first line of this file; - is standard input")
      ->check(filled);
  add(user, "remove", "NAME", "remove a user, its tokens and its signing keys", run_removal<remove_user>);
  add(user, "list", nullptr, "list all users", run_listing<access_view::users>);

  auto* token = group("token", "create, revoke and list access tokens");
  auto* create =
      add(token, "create", "USER", "create a token and print it; it cannot be shown again", run_token_create);
  create->add_option("--name", a->token_name, "a label that says what the token is for");
  create->add_option("--ttl", a->ttl_ms, "time until the token expires")
      ->transform(CLI::Validator{read_time, ""})
      ->type_name("TIME")
      ->default_str("30d");
  add(token, "revoke", "ID", "revoke a token", run_token_revoke);
  add(token, "list", nullptr, "list all tokens: id, user, name, expiry", run_listing<access_view::tokens>);

  add(&app, "whoami", nullptr, "show the current user and its roles", run_listing<access_view::own>);
}

} // namespace troupe::client
