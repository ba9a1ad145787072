#include "client/client.hpp"

#include "base/excess.hpp"
#include "client/bounded_calls.hpp"
#include "client/forks.hpp"
#include "client/lease_keeper.hpp"
#include "client/request_calls.hpp"
#include "client/store_actor.hpp"
#include "command/limits.hpp"
#include "command/several_searches.hpp"

#include <caf/all.hpp>

#include <algorithm>
#include <utility>

namespace troupe::client {

namespace {

/// The actor's own timeout for closing is shorter.
constexpr auto close_timeout = std::chrono::seconds(2);

struct client_config : caf::actor_system_config {
  client_config() {
    // /dev/null: CAF would otherwise read an INI file from the working directory.
    std::string name = "troupe-client";
    char* argv[] = {name.data(), nullptr};
    parse(1, argv, "/dev/null");
    configure(*this);
    // One thread is enough for one small actor.
    set("scheduler.max-threads", std::size_t{1});
    set("scheduler.policy", caf::atom("sharing"));
  }
};

result<filter_progress> run_to_end(client& store, filter_change change, const client::filter_observer& seen) {
  failure why;
  std::size_t batch_keys = 0;
  const auto noting_failure = [&]<class Done>(result<Done> answer) -> std::optional<Done> {
    if (answer) return *std::move(answer);
    why = answer.error();
    return std::nullopt;
  };
  const auto list = [&](search_request asked) { return noting_failure(store.search(std::move(asked))); };
  const auto write = [&](transaction batch) {
    batch_keys = batch.success.size();
    return noting_failure(store.transact(std::move(batch)));
  };
  while (change.step(list, write)) {
    if (seen) seen(change.progress);
    if (change.progress.done) return change.progress;
  }
  if (!change.misfit.empty()) return failure{failure_kind::conflict, refusal_text(change.refusal())};
  const auto uncertain = why.kind == failure_kind::outcome_unknown ? batch_keys : 0;
  if (change.progress.changed == 0 && uncertain == 0) return why;
  return failure{failure_kind::outcome_unknown, describe_stop(change.progress, uncertain) + why.detail,
                 why.no_room};
}

} // namespace

struct client::parts {
  parts(const std::vector<std::string>& endpoints, const client_options& o)
      : system(config), store(spawn_store(system, endpoints, o)) {}
  ~parts() {
    if (!store) return;
    caf::scoped_actor self{system};
    self->request(*store, caf::duration{close_timeout}, caf::close_atom_v)
        .receive([](caf::ok_atom) {}, [](caf::error&) {});
    self->send_exit(*store, caf::exit_reason::kill);
  }

  /// Whether this is the copy in a child process; the threads that would answer exist only in the parent.
  bool is_fork_copy() const { return made_after_forks != count_forks(); }

  /// The actor answers every request in time; `most` is for a caller that does not need the answer.
  template <class Done, class Request>
  result<Done> ask(Request what, caf::duration most = caf::infinite) {
    if (is_fork_copy())
      return failure{failure_kind::invalid,
                     "this client was made before a fork; the child process has to make one of its own"};
    const auto as_failure = [&](const caf::error& e) {
      return failure_of(e).value_or(failure{kind_when_lost<Done>, system.render(e)});
    };
    if (!store) return as_failure(store.error());
    result<Done> out = failure{};
    caf::scoped_actor self{system};
    self->request(*store, most, std::move(what))
        .receive([&](Done& done) { out = std::move(done); }, [&](caf::error& e) { out = as_failure(e); });
    return out;
  }

  const unsigned made_after_forks = count_forks();
  client_config config;
  caf::actor_system system;
  caf::expected<store_actor> store;
};

client::client(const std::vector<std::string>& endpoints, client_options options)
    : parts_(std::make_unique<parts>(endpoints, options)) {}

client::~client() {
  // Destroying the copy would wait for threads of the parent and close the parent's session.
  if (parts_->is_fork_copy()) static_cast<void>(parts_.release());
}

result<put_done> client::put(std::string key, std::string_view value, media_type type, const condition& when,
                             bool embed, key_end end) {
  if (value.size() > blob::bytes_max)
    return failure{failure_kind::invalid,
                   describe_excess("the value", value.size(), limits::command_bytes_max)};
  return parts_->ask<put_done>(put_request{std::move(key), blob{value}, type, when, embed, end});
}

result<put_done> client::put_with(put_request what) {
  return parts_->ask<put_done>(std::move(what));
}

result<get_done> client::get(std::string key, const read_options& options) {
  return parts_->ask<get_done>(get_request{std::move(key), options});
}

result<erase_done> client::erase(std::string key, const condition& when) {
  return parts_->ask<erase_done>(erase_request{std::move(key), when});
}

result<erase_range_done> client::erase_range(range_to_delete range) {
  return parts_->ask<erase_range_done>(erase_range_request{std::move(range)});
}

result<put_done> client::get_and_put(put_request what) {
  what.previous = true;
  return parts_->ask<put_done>(std::move(what));
}

result<erase_done> client::get_and_erase(std::string key, const condition& when) {
  return parts_->ask<erase_done>(erase_request{std::move(key), when, true});
}

result<erase_range_done> client::get_and_erase_range(range_to_delete range) {
  return parts_->ask<erase_range_done>(erase_range_request{std::move(range), true});
}

result<increment_done> client::increment(std::string key, std::int64_t by, key_end end) {
  return parts_->ask<increment_done>(increment_request{std::move(key), by, end});
}

result<patch_done> client::patch(std::string key, std::string_view patch, const condition& when) {
  if (patch.size() > limits::command_bytes_max)
    return failure{failure_kind::invalid,
                   describe_excess("the patch", patch.size(), limits::command_bytes_max)};
  return parts_->ask<patch_done>(patch_request{std::move(key), blob{patch}, when});
}

result<patch_done> client::json_patch(std::string key, std::string_view operations, const condition& when) {
  if (operations.size() > limits::command_bytes_max)
    return failure{failure_kind::invalid,
                   describe_excess("the patch", operations.size(), limits::command_bytes_max)};
  return parts_->ask<patch_done>(
      patch_request{std::move(key), blob{operations}, when, patch_format::json_patch});
}

result<filter_progress> client::erase_where(filter_selection selected, const filter_observer& seen) {
  return run_to_end(*this, {std::move(selected)}, seen);
}

result<filter_progress> client::patch_where(filter_selection selected, std::string_view patch,
                                            const filter_observer& seen) {
  auto wrong = patch.size() > limits::command_bytes_max
                   ? describe_excess("the patch", patch.size(), limits::command_bytes_max)
                   : problem_of_filter_patch(patch);
  if (!wrong.empty()) return failure{failure_kind::invalid, std::move(wrong)};
  return run_to_end(*this, {std::move(selected), blob{patch}}, seen);
}

result<touch_done> client::touch(std::string key, key_end end) {
  return parts_->ask<touch_done>(touch_request{std::move(key), end});
}

result<revision_t> client::bulk(std::vector<put_operation> puts, std::vector<std::string> deletes) {
  auto done = parts_->ask<bulk_done>(bulk_request{std::move(puts), std::move(deletes)});
  if (!done) return done.error();
  return done->revision;
}

result<command_result> client::transact(transaction what, bool embed) {
  return parts_->ask<command_result>(transaction_request{std::move(what), embed});
}

result<query_result> client::scan(range_query range, consistency mode) {
  return parts_->ask<query_result>(scan_request{std::move(range), mode});
}

result<count_done> client::count(std::string_view prefix, const read_options& options) {
  range_query range;
  range.start = prefix;
  range.end = prefix_end(prefix);
  range.at = options.at;
  range.count = count_mode::only;
  const auto read = scan(std::move(range), options.mode);
  if (!read) return read.error();
  if (!read->count) return failure{failure_kind::conflict, "the node answered without a count"};
  return count_done{*read->count, read->revision};
}

watcher client::watch(watch_keys what) {
  return watcher{*this, std::move(what)};
}

result<call_answer> client::perform(call what) {
  return parts_->ask<call_answer>(std::move(what));
}

result<held_lease> client::hold_lease(std::chrono::milliseconds ttl) {
  return bounded_calls{*this}.hold_lease(ttl);
}

held_lease client::keep_alive(lease_id lease, const std::shared_ptr<lease_clock>& clock) {
  return {*this, lease, clock, std::make_unique<lease_keeper>(parts_->system, *parts_->store, lease, clock)};
}

void client::let_go(lease_id lease, std::chrono::milliseconds most) {
  // To CAF a timeout of 0 is none.
  most = std::max(most, std::chrono::milliseconds(1));
  static_cast<void>(parts_->ask<lease_revoked>(troupe::revoke_lease{lease}, caf::duration{most}));
}

result<lease_granted> client::grant_lease(std::chrono::milliseconds ttl, lease_id id) {
  return parts_->ask<lease_granted>(troupe::grant_lease{id, ttl.count()});
}

result<std::vector<lease_status>> client::renew_leases(std::vector<lease_id> leases,
                                                       std::chrono::milliseconds timeout) {
  auto renewed = parts_->ask<query_result>(renew_request{std::move(leases), timeout});
  if (!renewed) return renewed.error();
  return std::move(renewed->leases);
}

result<lease_revoked> client::revoke_lease(lease_id lease) {
  return parts_->ask<lease_revoked>(troupe::revoke_lease{lease});
}

result<std::vector<lease_status>> client::leases(lease_id after) {
  auto found = parts_->ask<query_result>(lease_query{{}, after, true});
  if (!found) return found.error();
  return std::move(found->leases);
}

result<search_result> client::search(search_request what) {
  return parts_->ask<search_result>(std::move(what));
}

result<std::vector<search_result>> client::search_many(std::vector<search_request> searches) {
  if (searches.empty()) return std::vector<search_result>{};
  auto found = search(join_searches(std::move(searches)));
  if (!found) return found.error();
  return split_results(*std::move(found));
}

result<cluster_status> client::status() {
  return parts_->ask<cluster_status>(status_request{});
}

result<snapshot_result> client::snapshot() {
  return parts_->ask<snapshot_result>(snapshot_now_request{});
}

result<comparison> client::verify() {
  return parts_->ask<comparison>(verify_request{});
}

result<backup_part> client::read_backup(backup_request what) {
  return parts_->ask<backup_part>(what);
}

result<transfer_result> client::transfer(node_id to) {
  return parts_->ask<transfer_result>(transfer_request{std::move(to)});
}

result<command_result> client::hold_level(bool on) {
  return parts_->ask<command_result>(hold_feature_level{on});
}

result<member_result> client::change_members(member_request change) {
  return parts_->ask<member_result>(std::move(change));
}

result<command_result> client::change_access(access_change change) {
  return parts_->ask<command_result>(std::move(change));
}

result<command_result> client::skip_to_revision(revision_t revision) {
  return parts_->ask<command_result>(troupe::skip_to_revision{revision});
}

result<command_result> client::retry_embeddings() {
  return parts_->ask<command_result>(troupe::retry_embeddings{});
}

result<command_result> client::put_collection(std::string name, collection_settings settings) {
  return parts_->ask<command_result>(collection_change{std::move(name), std::move(settings)});
}

result<command_result> client::remove_collection(std::string name) {
  return parts_->ask<command_result>(collection_change{std::move(name), std::nullopt});
}

result<command_result> client::change_collection(collection_change change) {
  return parts_->ask<command_result>(std::move(change));
}

result<collection_listing> client::collections(std::string name) {
  return parts_->ask<collection_listing>(collections_request{std::move(name)});
}

result<access_listing> client::access(access_request what) {
  return parts_->ask<access_listing>(std::move(what));
}

} // namespace troupe::client
