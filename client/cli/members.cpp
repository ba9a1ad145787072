// troupe member: add, remove, promote, replace and list the members of a cluster.

#include "client/cli/commands.hpp"
#include "client/cli/json.hpp"
#include "client/cli/options.hpp"
#include "client/cli/progress.hpp"
#include "client/cli/table.hpp"
#include "config/member.hpp"

#include <algorithm>
#include <chrono>
#include <optional>
#include <thread>

namespace troupe::client {

namespace {

struct member_arguments : cli_options {
  std::string node;
  std::string peer; ///< address that the node must have; empty: any
  bool as_learner = false;
  std::uint64_t wait_ms = 0;
};

using clock = std::chrono::steady_clock;

constexpr auto promote_again_after = std::chrono::milliseconds(200);
constexpr std::chrono::milliseconds ask_for_progress_after{1'000};

std::string sentence(const member_arguments& o, const member_result& done, std::string_view what) {
  return o.node + " " + std::string(what) + (done.changed ? "" : " already") + ": " +
         std::to_string(done.voters) + (done.voters == 1 ? " voter, " : " voters, ") +
         std::to_string(done.learners) + (done.learners == 1 ? " learner\n" : " learners\n");
}

exit_code tell(const member_arguments& o, const member_result& done, std::string_view what) {
  return show_change(o, o.json_output ? member_json(node_id{o.node}, done) : sentence(o, done, what));
}

result<member_request> request_for(const member_arguments& o, member_action action) {
  auto id = node_of(o.node);
  if (!id) return id.error();
  if (o.peer.empty()) return member_request{action, *std::move(id), {}};
  auto peer = config::parse_peer_address(o.peer);
  if (!peer) return failure{failure_kind::invalid, "--peer: " + peer.error().detail};
  return member_request{action, *std::move(id), peer->to_string()};
}

/// Sends a membership change that needs no further steps.
exit_code change(const member_arguments& o, member_action action, std::string_view what) {
  auto wanted = request_for(o, action);
  if (!wanted) return say(o, wanted.error());
  client store{o.endpoints, o.client};
  auto done = store.change_members(*std::move(wanted));
  return done ? tell(o, *done, what) : say(o, done.error());
}

/// Fails when the node is a voter already: a voter cannot become a learner.
std::optional<failure> votes_already(const member_arguments& o) {
  auto status = status_of_leader(o);
  if (!status) return status.error();
  for (auto& m : status->members)
    if (m.id.name == o.node && m.voter)
      return failure{failure_kind::conflict, o.node + " is a member and votes; to make a learner of it, "
                                                      "remove it and add it again with an empty directory"};
  return std::nullopt;
}

/// Promoting again is harmless, so stop only when the request itself is invalid.
bool may_pass(const failure& why) {
  return why.kind != failure_kind::invalid;
}

struct learner_progress {
  std::uint64_t entries = 0; ///< of the leader's log that it has
  std::uint64_t total = 0;   ///< 0: not known
  bool needs_snapshot = false;
};

/// Only the leader knows, and tells only a caller who may monitor. Promoting goes on without an answer.
learner_progress progress_of_learner(member_arguments o) {
  o.client.timeout = std::min(o.client.timeout, ask_for_progress_after);
  const auto status = status_of_leader(o);
  if (!status || status->role != node_role::leader) return {};
  for (const auto& m : status->members)
    if (m.id.name == o.node)
      return {m.match.value, status->last.value, m.match.value + 1 < status->first.value};
  return {};
}

/// Tries to promote the learner until it has caught up or the time is over. Other reasons for a refusal are
/// temporary, and so is a change of leader that leaves the outcome open.
result<member_result> promote_when_ready(client& store, const member_arguments& o) {
  const auto end = clock::now() + std::chrono::milliseconds(o.wait_ms);
  progress line{o, "waiting for " + o.node, progress::unit::entries};
  learner_progress learner;
  auto ask_at = clock::now() + ask_for_progress_after;
  bool unknown = false; // an attempt has an unknown outcome and may still take effect
  while (true) {
    auto done = store.change_members({member_action::promote, node_id{o.node}, {}});
    if (done || !may_pass(done.error())) return done;
    auto why = done.error();
    unknown = unknown || why.kind == failure_kind::outcome_unknown;
    if (clock::now() >= end) {
      // The node has been added, so "unavailable", which means that nothing was changed, would be wrong.
      return failure{
          unknown ? failure_kind::outcome_unknown : failure_kind::conflict,
          o.node +
              (unknown ? " is a member and may or may not vote yet" : " is a learner and does not vote yet") +
              "; continue with troupe member promote " + o.node + " (" + why.detail + ")"};
    }
    if (!o.json_output && clock::now() >= ask_at) {
      learner = progress_of_learner(o);
      ask_at = clock::now() + ask_for_progress_after;
    }
    line.set_note(learner.needs_snapshot ? "it needs a snapshot first; " + why.detail : why.detail);
    line.show(learner.entries, learner.total);
    std::this_thread::sleep_for(promote_again_after);
  }
}

exit_code add_and_promote(const member_arguments& o, member_action action, std::string_view what) {
  auto wanted = request_for(o, action);
  if (!wanted) return say(o, wanted.error());
  if (o.as_learner && action == member_action::add)
    if (auto why = votes_already(o)) return say(o, *why);
  client store{o.endpoints, o.client};
  auto added = store.change_members(*std::move(wanted));
  if (!added) return say(o, added.error());
  if (o.as_learner) return tell(o, *added, std::string(what) + " as a learner");
  auto done = promote_when_ready(store, o);
  if (!done) return say(o, done.error());
  done->changed = done->changed || added->changed;
  return tell(o, *done, what);
}

exit_code run_member_add(const member_arguments& o) {
  return add_and_promote(o, member_action::add, "is a member");
}

exit_code run_member_replace(const member_arguments& o) {
  return add_and_promote(o, member_action::replace, "was replaced");
}

exit_code run_member_promote(const member_arguments& o) {
  return change(o, member_action::promote, "votes");
}

exit_code run_member_remove(const member_arguments& o) {
  auto wanted = request_for(o, member_action::remove);
  if (!wanted) return say(o, wanted.error());
  // The cluster answers "nothing to do" both for an unknown id and when it gets this removal a second time,
  // after a lost answer. Only the members before the removal tell them apart.
  const auto before = status_of_leader(o);
  if (!before) return say(o, before.error());
  client store{o.endpoints, o.client};
  auto done = store.change_members(*std::move(wanted));
  if (!done) return say(o, done.error());
  const bool was_member = std::ranges::any_of(before->members, [&](auto& m) { return m.id.name == o.node; });
  if (!was_member && !done->changed)
    return say(o, {failure_kind::conflict,
                   "no member has the id " + o.node + "; troupe member list shows the members"});
  return tell(o, *done, "is no member");
}

exit_code run_member_list(const cli_options& o) {
  auto status = status_of_leader(o);
  if (!status) return say(o, status.error());
  return show(o, o.json_output ? status_json(*status) : member_table(*status));
}

} // namespace

void add_member_commands(CLI::App& app, cli_actions& actions) {
  const auto given = std::make_shared<member_arguments>();
  auto& o = *given;
  auto* member = add_command(app, "member", "add, replace, remove and list cluster members");
  member->require_subcommand(1);
  const auto about_node = [&](const char* name, const char* what, auto run) {
    auto* command = add_command(*member, name, what);
    command->add_option("NODE", o.node, "id of the node")->required();
    actions[command] = run_with(given, run);
    return command;
  };
  const auto brings_in = [&](CLI::App* command) {
    command->add_option("--peer", o.peer, "only the node at this peer address")
        ->check(not_empty)
        ->type_name("HOST:PORT");
    command->add_flag("--learner", o.as_learner,
                      "leave it a learner; do not wait for it to catch up and become a voter");
    add_wait(*command, o.wait_ms, "how long it may take to catch up, such as 10m");
  };
  brings_in(about_node("add", "add a node that was started with --join", run_member_add));
  brings_in(about_node("replace", "replace a lost member with a node that was started with --join",
                       run_member_replace));
  about_node("promote", "promote a learner to a voter", run_member_promote);
  about_node("remove", "remove a member; its process then exits", run_member_remove);
  actions[add_command(*member, "list", "list the members, and the nodes that are waiting to be added")] =
      run_member_list;
}

} // namespace troupe::client
