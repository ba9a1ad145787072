// troupe status, snapshot, embeddings, transfer and upgrade.

#include "client/cli/commands.hpp"
#include "client/cli/json.hpp"
#include "client/cli/options.hpp"
#include "client/cli/table.hpp"
#include "command/health.hpp"
#include "config/member.hpp"

namespace troupe::client {

namespace {

struct maintenance_arguments : cli_options {
  std::string node;               ///< empty: any
  std::optional<bool> hold_level; ///< nullopt: only show the level
};

exit_code run_status(const cli_options& o) {
  auto status = status_of_leader(o);
  if (!status) return say(o, status.error());
  auto shown = show(o, o.json_output ? status_json(*status) : status_table(*status));
  if (shown != exit_code::ok) return shown;
  // A follower does not know everything; an unknown state must not raise an alarm.
  auto state = assess(*status).state;
  return state == cluster_state::healthy || state == cluster_state::unknown ? exit_code::ok : exit_code::no;
}

exit_code run_embeddings_retry(const cli_options& o) {
  client store{o.endpoints, o.client};
  const auto done = store.retry_embeddings();
  if (!done) return say(o, done.error());
  return show_change(o, o.json_output ? retry_embeddings_json(*done)
                                      : "the values that have failed wait to be embedded again\n");
}

exit_code run_snapshot(const cli_options& o) {
  client store{o.endpoints, o.client};
  auto done = store.snapshot();
  if (!done) return say(o, done.error());
  return show(o, o.json_output ? snapshot_json(*done) : snapshot_text(*done));
}

exit_code run_transfer(const maintenance_arguments& o) {
  node_id to;
  if (!o.node.empty()) {
    auto named = node_of(o.node);
    if (!named) return say(o, named.error());
    to = *std::move(named);
  }
  client store{o.endpoints, o.client};
  auto done = store.transfer(std::move(to));
  if (!done) return say(o, done.error());
  if (o.json_output) return show_change(o, transfer_json(*done));
  return show_change(o, done->leader.name + " leads, in term " + std::to_string(done->term.value) + "\n");
}

/// Holds or releases the feature level, and returns a status that includes the change.
result<cluster_status> set_hold(const cli_options& o, client& store, bool hold) {
  if (const auto done = store.hold_level(hold); !done) return done.error();
  auto status = status_of_leader(o, store);
  if (status && status->level_held == hold) return status;
  const auto why =
      status ? "the node that answered lags, or somebody has changed it again" : status.error().detail;
  return failure{failure_kind::outcome_unknown,
                 std::string{"the feature level was "} + (hold ? "held" : "released") +
                     ", but no status confirms that (" + why + "); run troupe upgrade"};
}

exit_code run_upgrade(const maintenance_arguments& o) {
  client store{o.endpoints, o.client};
  auto status = status_of_leader(o, store);
  if (!status) return say(o, status.error());
  const auto before = status->level;
  if (o.hold_level) status = set_hold(o, store, *o.hold_level);
  if (!status) return say(o, status.error());
  if (o.hold_level == true && status->level > before)
    return say(o, {failure_kind::conflict, "the feature level rose to " + std::to_string(status->level) +
                                               " just before it was held: there is no way back"});
  const auto text = o.json_output ? status_json(*status) : upgrade_table(*status);
  return o.hold_level ? show_change(o, text) : show(o, text);
}

} // namespace

result<node_id> node_of(const std::string& name) {
  auto id = config::parse_node_id(name);
  if (!id) return failure{failure_kind::invalid, id.error().detail};
  return *std::move(id);
}

void add_status_commands(CLI::App& app, raw_options& raw, cli_actions& actions) {
  auto* embeddings = add_command(app, "embeddings", "manage the embeddings that semantic search uses");
  embeddings->require_subcommand(1);
  actions[add_command(*embeddings, "retry",
                      "retry the values that could not be embedded, and end the pause after a rate limit")] =
      run_embeddings_retry;

  auto* status = add_command(app, "status", "show the health of the cluster and its nodes");
  status->add_flag("--json", raw.json, "print JSON");
  actions[status] = run_status;

  actions[add_command(app, "snapshot", "make the first reachable node write a snapshot now")] = run_snapshot;
}

void add_maintenance_commands(CLI::App& app, cli_actions& actions) {
  const auto given = std::make_shared<maintenance_arguments>();
  auto& o = *given;
  auto* transfer = add_command(app, "transfer", "transfer the leadership to another node");
  transfer->add_option("NODE", o.node, "id of the new leader; by default the most up-to-date voter")
      ->check(not_empty);
  actions[transfer] = run_with(given, run_transfer);

  auto* upgrade = add_command(app, "upgrade", "show versions, and hold or release the feature level");
  auto* hold = upgrade->add_flag_callback(
      "--hold", [&o] { o.hold_level = true; },
      "hold the feature level, so that every node can still be downgraded");
  upgrade
      ->add_flag_callback(
          "--release", [&o] { o.hold_level = false; },
          "let the feature level rise once every member supports the next one")
      ->excludes(hold);
  actions[upgrade] = run_with(given, run_upgrade);
}

} // namespace troupe::client
