// The methods of Auth that manage users and roles, and turn access control on and off.

#include "net/etcd/methods.hpp"
#include "net/etcd/translation/roles.hpp"

#include <algorithm>

namespace troupe::net::etcd {

namespace {

using user_action = edit_user::action;
using role_action = edit_role::action;

/// then(access_listing&) gets all users and roles. Only for administrators.
template <class Then>
void list_access(handler& h, Then then) {
  h.ask<access_listing>(access_request{}, std::move(then), true);
}

/// Likewise, but other users get what concerns themselves, and then(listing, false).
template <class Then>
void list_visible_access(handler& h, Then then) {
  h.submit(
      h.request_of(access_request{}),
      [&h, then](answer_body& body) {
        const auto* why = std::get_if<refusal>(&body);
        if (!why || why->kind != refusal_kind::forbidden) return then(h.expect<access_listing>(body), true);
        h.ask<access_listing>(
            access_request{.own = true}, [then](access_listing& own) { then(own, false); }, true);
      },
      true);
}

/// Clients would repeat a call after UNAVAILABLE, though a setting or the feature level refuses it.
void respond_to_change(handler& h, answer_body& body) {
  if (const auto* why = std::get_if<refusal>(&body); why && why->kind == refusal_kind::not_possible)
    throw bad_request{{rpc_code::failed_precondition, why->detail}};
  h.respond(pb::HeaderResponse{}, h.expect<command_result>(body).revision);
}

void change_access(handler& h, access_change change) {
  h.submit(h.request_of(h.write_of({{}, {}, std::move(change)})),
           [&h](answer_body& body) { respond_to_change(h, body); });
}

const std::string& user_name(const std::string& name) {
  if (name.empty()) throw bad_request{errors::no_user};
  return name;
}

const user_status* find_user(const access_listing& listing, std::string_view name) {
  const auto found = std::ranges::find(listing.users, name, &user_status::name);
  return found == listing.users.end() ? nullptr : &*found;
}

void show_auth_status(handler& h, const pb::EmptyRequest&) {
  // Everybody may know: any other call would tell too.
  auto asked = h.request_of(access_request{false, std::string{admin_name}});
  asked.from = {member_caller};
  h.submit(std::move(asked), [&h](answer_body& body) {
    const auto& listing = h.expect<access_listing>(body);
    pb::AuthStatusResponse response;
    response.set_enabled(listing.on);
    response.set_authrevision(listing.version.value);
    h.respond(response, listing.revision);
  });
}

/// etcdctl answers the second error by granting the role, and tries again.
switch_access turning_on(const etcd_context& context, const access_listing& listing) {
  const auto* root = find_user(listing, root_name);
  if (!root) throw bad_request{errors::no_root_user};
  if (std::ranges::count(root->roles, admin_name) == 0) throw bad_request{errors::no_root_role};
  if (root->has_password || std::ranges::count(listing.tokens, root_name, &token_status::user) != 0)
    return {true};
  if (context.options.certificate_users) return {true, root->name};
  throw bad_request{{rpc_code::failed_precondition, "the user root needs a password or a token first"}};
}

template <bool on>
void switch_auth(handler& h, const pb::EmptyRequest&) {
  list_access(h, [&h](const access_listing& listing) {
    if (listing.on == on) return h.respond(pb::HeaderResponse{}, listing.revision);
    change_access(h, {on ? turning_on(h.context(), listing) : switch_access{false}});
  });
}

template <class Request, user_action action>
class user_password_handler final : public unary_handler<Request> {
public:
  using unary_handler<Request>::unary_handler;

private:
  void run() override {
    const auto& asked = this->request_;
    const auto& name = user_name(asked.name());
    if (!asked.hashedpassword().empty())
      throw bad_request{{rpc_code::invalid_argument, "a hashed password cannot be used; send the password"}};
    if constexpr (action == user_action::create)
      if (asked.options().no_password()) return change_access(*this, {edit_user{action, name}});
    const auto from = this->request_of(access_request{});
    this->front().set_password({{name}, asked.password(), action}, from.from, from.timeout_ms,
                               [this, alive = std::weak_ptr{alive_}](password_result result) {
                                 if (!alive.expired())
                                   this->guarded([&] { respond_to_change(*this, result.body); });
                               });
  }

  std::shared_ptr<void> alive_ = std::make_shared<bool>(); ///< hashing cannot be cancelled
};

void show_user(handler& h, const pb::AuthNameRequest& asked) {
  list_visible_access(h, [&](const access_listing& listing, bool whole) {
    const auto* user = find_user(listing, asked.name());
    if (!user) throw bad_request{whole ? errors::user_not_found : errors::denied};
    pb::AuthRolesResponse response;
    for (const auto& role : user->roles)
      response.add_roles(role_names{listing}.of_etcd(role));
    std::sort(response.mutable_roles()->begin(), response.mutable_roles()->end());
    h.respond(response, listing.revision);
  });
}

void list_users(handler& h, const pb::EmptyRequest&) {
  list_access(h, [&h](const access_listing& listing) {
    pb::AuthUserListResponse response;
    for (const auto& user : listing.users)
      response.add_users(user.name);
    h.respond(response, listing.revision);
  });
}

void delete_user(handler& h, const pb::AuthNameRequest& asked) {
  change_access(h, {remove_user{user_name(asked.name())}});
}

void edit_roles_of(handler& h, user_action action, const std::string& user, const std::string& role) {
  list_access(h, [&, action](const access_listing& listing) {
    change_access(h, {edit_user{action, user_name(user), role_names{listing}.of_troupe(role)}});
  });
}

void grant_role(handler& h, const pb::AuthUserGrantRoleRequest& asked) {
  edit_roles_of(h, user_action::grant, asked.user(), asked.role());
}

void revoke_role(handler& h, const pb::AuthUserRevokeRoleRequest& asked) {
  edit_roles_of(h, user_action::revoke, asked.name(), asked.role());
}

void change_role(handler& h, edit_role edit) {
  list_access(h, [&h, edit = std::move(edit)](const access_listing& listing) {
    if (role_names{listing}.of_troupe(edit.name) != admin_name) return change_access(h, {edit});
    if (edit.what == role_action::remove || edit.what == role_action::revoke)
      throw bad_request{errors::invalid_auth_management};
    h.respond(pb::HeaderResponse{}, listing.revision); // it exists, and has all keys
  });
}

void add_role(handler& h, const pb::AuthNameRequest& asked) {
  change_role(h, {role_action::create, asked.name()});
}

void delete_role(handler& h, const pb::AuthRoleRequest& asked) {
  change_role(h, {role_action::remove, asked.role()});
}

void grant_permission(handler& h, const pb::AuthRoleGrantPermissionRequest& asked) {
  const auto& granted = asked.perm();
  if (!asked.has_perm() || !pb::Permission::Type_IsValid(granted.permtype()))
    throw bad_request{errors::no_permission};
  constexpr std::array by_type{role_action::grant_read, role_action::grant_write, role_action::grant_both};
  change_role(h, {by_type[static_cast<std::size_t>(granted.permtype())], asked.name(),
                  permitted_keys(granted.key(), granted.range_end())});
}

void revoke_permission(handler& h, const pb::AuthRoleRevokePermissionRequest& asked) {
  change_role(h, {role_action::revoke, asked.role(), permitted_keys(asked.key(), asked.range_end())});
}

void show_role(handler& h, const pb::AuthRoleRequest& asked) {
  list_visible_access(h, [&](const access_listing& listing, bool whole) {
    const auto role =
        std::ranges::find(listing.roles, role_names{listing}.of_troupe(asked.role()), &access_role::name);
    if (role == listing.roles.end()) throw bad_request{whole ? errors::role_not_found : errors::denied};
    pb::AuthRoleGetResponse response;
    fill_permissions(response, *role);
    h.respond(response, listing.revision);
  });
}

/// Without the built-in role, as in a new etcd. Programs that clean up delete all that are listed.
void list_roles(handler& h, const pb::EmptyRequest&) {
  list_access(h, [&h](const access_listing& listing) {
    pb::AuthRolesResponse response;
    for (const auto& role : listing.roles)
      if (role.name != admin_name) response.add_roles(role.name);
    h.respond(response, listing.revision);
  });
}

} // namespace

std::vector<method_row> user_and_role_methods() {
  using done = pb::HeaderResponse;
  using none = pb::EmptyRequest;
  return {
      row<none, done, switch_auth<true>>("/etcdserverpb.Auth/AuthEnable", "auth/enable"),
      row<none, done, switch_auth<false>>("/etcdserverpb.Auth/AuthDisable", "auth/disable"),
      row<none, pb::AuthStatusResponse, show_auth_status>("/etcdserverpb.Auth/AuthStatus", "auth/status"),
      row<user_password_handler<pb::AuthUserAddRequest, user_action::create>, done>(
          {"/etcdserverpb.Auth/UserAdd"}, "auth/user/add"),
      row<user_password_handler<pb::AuthUserChangePasswordRequest, user_action::set_password>, done>(
          {"/etcdserverpb.Auth/UserChangePassword"}, "auth/user/changepw"),
      row<pb::AuthNameRequest, pb::AuthRolesResponse, show_user>("/etcdserverpb.Auth/UserGet",
                                                                 "auth/user/get"),
      row<none, pb::AuthUserListResponse, list_users>("/etcdserverpb.Auth/UserList", "auth/user/list"),
      row<pb::AuthNameRequest, done, delete_user>("/etcdserverpb.Auth/UserDelete", "auth/user/delete"),
      row<pb::AuthUserGrantRoleRequest, done, grant_role>("/etcdserverpb.Auth/UserGrantRole",
                                                          "auth/user/grant"),
      row<pb::AuthUserRevokeRoleRequest, done, revoke_role>("/etcdserverpb.Auth/UserRevokeRole",
                                                            "auth/user/revoke"),
      row<pb::AuthNameRequest, done, add_role>("/etcdserverpb.Auth/RoleAdd", "auth/role/add"),
      row<pb::AuthRoleRequest, pb::AuthRoleGetResponse, show_role>("/etcdserverpb.Auth/RoleGet",
                                                                   "auth/role/get"),
      row<none, pb::AuthRolesResponse, list_roles>("/etcdserverpb.Auth/RoleList", "auth/role/list"),
      row<pb::AuthRoleRequest, done, delete_role>("/etcdserverpb.Auth/RoleDelete", "auth/role/delete"),
      row<pb::AuthRoleGrantPermissionRequest, done, grant_permission>(
          "/etcdserverpb.Auth/RoleGrantPermission", "auth/role/grant"),
      row<pb::AuthRoleRevokePermissionRequest, done, revoke_permission>(
          "/etcdserverpb.Auth/RoleRevokePermission", "auth/role/revoke"),
  };
}

} // namespace troupe::net::etcd
