// troupe touch and troupe lease: when keys end.

#include "client/cli/commands.hpp"
#include "client/cli/interrupt.hpp"
#include "client/cli/json.hpp"
#include "client/cli/options.hpp"
#include "client/clock.hpp"
#include "client/lease_clock.hpp"
#include "command/limits.hpp"
#include "config/units.hpp"

#include <unistd.h>

#include <algorithm>
#include <thread>

namespace troupe::client {

namespace {

struct lease_arguments : cli_options {
  std::string key;
  expiry_arguments expiry;
  std::optional<std::uint64_t> lease; ///< to grant
  std::uint64_t lease_ttl_ms = 0;
  std::vector<std::uint64_t> leases;
  bool remaining = false;
};

std::vector<lease_id> leases_of(const lease_arguments& o) {
  std::vector<lease_id> ids;
  for (auto id : o.leases)
    ids.emplace_back(id);
  std::ranges::sort(ids);
  const auto repeated = std::ranges::unique(ids);
  ids.erase(repeated.begin(), repeated.end());
  return ids;
}

std::string lease_columns(const lease_status& lease) {
  return std::to_string(lease.id.value) + "\t" +
         config::format_duration(std::chrono::milliseconds(lease.ttl_ms)) + "\t" +
         std::to_string(lease.keys) + (lease.keys == 1 ? " key" : " keys");
}

/// In whole seconds, rounded up; empty if the cluster does not know it.
std::string time_left_column(const lease_status& lease) {
  return lease.left_ms < 0 ? std::string{} : "\t" + std::to_string((lease.left_ms + 999) / 1'000) + "s left";
}

exit_code lease_is_gone(const cli_options& o, lease_id lease) {
  return say(o, {failure_kind::conflict, "the lease " + std::to_string(lease.value) + " does not exist"});
}

exit_code run_touch(const lease_arguments& o) {
  if (o.expiry.ttl.empty() && !o.expiry.lease)
    return say(
        o, {failure_kind::invalid, "touch needs --ttl or --lease; to remove the expiry, give --ttl never"});
  client store{o.endpoints, o.client};
  const auto done = store.touch(o.key, end_of(o.expiry));
  if (!done) return say(o, done.error());
  const auto code = done->found ? exit_code::ok : exit_code::no;
  if (o.json_output) return show_change(o, touch_json(o.key, *done), code);
  return show_change(o,
                     "revision " + std::to_string(done->revision.value) +
                         (done->found ? ", touched\n" : ", was not there\n"),
                     code);
}

exit_code run_lease_grant(const lease_arguments& o) {
  client store{o.endpoints, o.client};
  const auto ttl = std::chrono::milliseconds(o.lease_ttl_ms);
  const auto done = store.grant_lease(ttl, lease_id{o.lease.value_or(0)});
  if (!done) return say(o, done.error());
  return show_change(o, o.json_output ? grant_json(ttl.count(), *done)
                                      : std::to_string(done->lease.value) + "\n");
}

exit_code run_lease_renew(const lease_arguments& o) {
  client store{o.endpoints, o.client};
  const auto asked = leases_of(o);
  const auto renewed = store.renew_leases(asked);
  if (!renewed) return say(o, renewed.error());
  const auto code = renewed->size() == asked.size() ? exit_code::ok : exit_code::no;
  if (o.json_output) return show_change(o, renew_json(asked, *renewed), code);
  std::string lines;
  for (auto& lease : *renewed)
    lines += lease_columns(lease) + "\n";
  const auto shown = show_change(o, lines, code);
  for (auto id : asked)
    if (std::ranges::find(*renewed, id, &lease_status::id) == renewed->end()) lease_is_gone(o, id);
  return shown;
}

exit_code run_lease_revoke(const lease_arguments& o) {
  client store{o.endpoints, o.client};
  const lease_id lease{o.leases.front()};
  const auto done = store.revoke_lease(lease);
  if (!done) return say(o, done.error());
  if (o.json_output) return show_change(o, revoke_json(lease, *done));
  return show_change(o, "revision " + std::to_string(done->revision.value) + ", " +
                            std::to_string(done->deleted) + " deleted\n");
}

exit_code run_lease_list(const lease_arguments& o) {
  client store{o.endpoints, o.client};
  std::vector<lease_status> all;
  while (true) {
    const auto page = store.leases(all.empty() ? lease_id{} : all.back().id);
    if (!page) return say(o, page.error());
    all.insert(all.end(), page->begin(), page->end());
    if (page->size() < limits::leases_at_once_max) break;
  }
  if (o.json_output) return show(o, leases_json(all));
  // Scripts read three columns.
  const bool remaining = o.remaining || ::isatty(STDOUT_FILENO) != 0;
  std::string lines;
  for (auto& lease : all)
    lines += lease_columns(lease) + (remaining ? time_left_column(lease) : "") + "\n";
  return show(o, lines);
}

exit_code run_lease_keep_alive(const lease_arguments& o) {
  end_when_interrupted();
  client store{o.endpoints, o.client};
  const lease_id lease{o.leases.front()};
  std::optional<lease_clock> clock; // from the first renewal on
  while (true) {
    const auto sent_ms = now_ms();
    const auto renewed = store.renew_leases(
        {lease}, clock ? std::chrono::milliseconds(clock->left_ms(sent_ms)) : o.client.timeout);
    if (renewed && renewed->empty()) return lease_is_gone(o, lease);
    if (!renewed && !clock) return say(o, renewed.error());
    if (renewed && !clock) clock.emplace(renewed->front().ttl_ms, sent_ms);
    if (renewed) clock->renewed(sent_ms, now_ms());
    if (clock->left_ms(now_ms()) == 0)
      return say(o, {failure_kind::conflict, "no renewal was confirmed within the TTL of the lease"});
    const auto pause_ms = renewed ? clock->pause_ms(now_ms()) : clock->ttl_ms() / 20;
    std::this_thread::sleep_for(std::chrono::milliseconds(pause_ms));
  }
}

} // namespace

void add_lease_commands(CLI::App& app, cli_actions& actions) {
  const auto given = std::make_shared<lease_arguments>();
  auto& o = *given;
  auto* touch = add_command(app, "touch", "change when a key expires");
  touch->add_option("KEY", o.key)->required();
  add_end(*touch, o.expiry, "expire the key after this time, such as 30s, or never", true);
  actions[touch] = run_with(given, run_touch);

  auto* lease = add_command(app, "lease", "manage leases, whose keys expire together unless renewed");
  lease->require_subcommand(1);
  auto* grant = add_command(*lease, "grant", "create a lease, and print its id");
  grant->add_option("TTL", o.lease_ttl_ms, "time until the lease expires unless it is renewed, such as 30s")
      ->transform(time_with_unit)
      ->required();
  grant->add_option("--id", o.lease, "id of the lease; by default the cluster chooses one")
      ->transform(natural_number);
  actions[grant] = run_with(given, run_lease_grant);
  const auto about_lease = [&](const char* name, const char* what, auto run) {
    auto* command = add_command(*lease, name, what);
    actions[command] = run_with(given, run);
    return command->add_option("ID", o.leases, "id of the lease")->transform(natural_number)->required();
  };
  about_lease("renew", "reset leases to their full TTL", run_lease_renew);
  about_lease("revoke", "revoke a lease, and delete its keys", run_lease_revoke)->expected(1);
  about_lease("keep-alive", "renew a lease until interrupted", run_lease_keep_alive)->expected(1);
  auto* list = add_command(*lease, "list", "list all leases: id, TTL, number of keys");
  list->add_flag("--remaining", o.remaining, "also print the remaining time; always shown on a terminal");
  actions[list] = run_with(given, run_lease_list);
}

} // namespace troupe::client
