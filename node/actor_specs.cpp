#include "node/actor_specs.hpp"

#include "actors/backup/uploader_actor.hpp"
#include "actors/cluster/ticker_actor.hpp"
#include "actors/side_worker_actor.hpp"
#include "actors/steady_clock.hpp"
#include "actors/storage/log_reader_actor.hpp"
#include "actors/storage/snapshotter_actor.hpp"
#include "actors/storage/storage_actor.hpp"
#include "actors/storage/wal_writer_actor.hpp"
#include "actors/watch/watch_hub_actor.hpp"
#include "net/peers/actor_loop.hpp"
#include "net/secrets/secrets.hpp"
#include "node/actor_options.hpp"
#include "node/client_port.hpp"
#include "node/light_messages.hpp"
#include "node/timed_actor.hpp"
#include "program/machine_cores.hpp"

#include <caf/all.hpp>

namespace troupe {

namespace {

using shared_parts = std::shared_ptr<node_parts>;

/// Links and the dialer have no state that cannot be rebuilt, so they may be restarted.
constexpr unsigned link_restarts_max = 3;
constexpr unsigned request_handler_restarts_max = 3;
/// Watches are requests that their callers repeat.
constexpr unsigned watch_restarts_max = 3;
/// The uploader learns from the target where to go on.
constexpr unsigned uploader_restarts_max = 3;
/// Search actors may be restarted: indexes are derived data, and the list of values without a vector is
/// replicated.
constexpr unsigned search_restarts_max = 3;
/// For saving the text index at a stop. Kubernetes kills a pod after 30 seconds.
constexpr std::int64_t indexer_end_ms = 20'000;
/// For the last upload of the backup, within the same 30 seconds.
constexpr std::int64_t uploader_end_ms = 5'000;

/// Of the events that one turn matches against filters, which takes far longer than to pass them on.
constexpr std::size_t filtered_step_bytes = 256u << 10;

/// They mostly wait for the disk, so their number does not follow the cores.
constexpr unsigned value_readers = 8;

enum class runs : std::uint8_t { on_loop, apart };

/// For actors that sometimes take long. With fewer cores a thread of their own costs more than it gains.
runs apart_if_cores() {
  constexpr unsigned cores_min = 4;
  return cores_of_process() >= cores_min ? runs::apart : runs::on_loop;
}

/// Where an actor runs, and for which messages it may borrow the thread of the front end.
struct placement {
  placement(runs usually, light_messages borrows_for = {}) : where(usually), light(borrows_for) {}

  runs where;
  light_messages light;
};

/// `name` is that of the actor in the metric of the longest turns.
template <class... Ts>
auto spawn(const shared_parts& p, const std::string& name, placement place, Ts&&... behavior_and_arguments) {
  return spawn_timed(*p->system, p->turns->of(name), place.where == runs::apart, place.light,
                     std::forward<Ts>(behavior_and_arguments)...);
}

child_spec side_worker_for(const shared_parts& p, const std::string& name, side_worker_actor& handle) {
  return {name, [p, name, &handle](const supervisor_actor&) {
            handle = spawn(p, name, runs::apart, side_worker_behavior);
            return caf::actor_cast<caf::actor>(handle);
          }};
}

std::vector<ticked> tick_receivers(const node_parts& p) {
  auto as_actor = [](auto& handle) { return caf::actor_cast<caf::actor>(handle); };
  auto per_second = static_cast<std::uint64_t>(1000 / p.config->raft.tick.count());
  std::vector<ticked> out{{as_actor(p.raft), 1},
                          {as_actor(p.workers.storage), 1},
                          {as_actor(p.workers.wal), std::max<std::uint64_t>(1, per_second)},
                          {as_actor(p.peer_identity), std::max<std::uint64_t>(1, per_second / 4)}};
  out.push_back({as_actor(p.links), 1});
  // These two send themselves further ticks while something waits.
  out.push_back({as_actor(p.indexer), std::max<std::uint64_t>(1, per_second)});
  for (const auto& one : p.models)
    out.push_back({as_actor(one.embedder), std::max<std::uint64_t>(1, per_second)});
  for (const auto& hub : p.watches)
    out.push_back(
        {as_actor(hub), std::max<std::uint64_t>(1, per_second), std::max<std::uint64_t>(1, per_second / 10)});
  return out;
}

/// The actors that hold the node's data. They are never restarted: when one ends, the node stops.
void add_cores(std::vector<child_spec>& out, const shared_parts& p) {
  for (unsigned n = 0; p->data.values && n < value_readers; ++n)
    out.push_back({"value_reader", [p](const supervisor_actor&) {
                     p->readers.push_back(
                         {spawn(p, "value_reader", runs::apart, value_reader_behavior, p->memory)});
                     return caf::actor_cast<caf::actor>(p->readers.back().actor);
                   }});
  const auto storage_runs = p->data.values ? runs::apart : apart_if_cores();
  if (storage_runs == runs::on_loop) out.push_back(side_worker_for(p, "storage_worker", p->storage_worker));
  out.push_back(
      {"storage", [p, storage_runs](const supervisor_actor& supervisor) {
         storage_options o;
         o.incarnation = p->incarnation;
         o.supervisor = supervisor;
         o.started = [alive = p->alive] { alive->watch_this_thread("the storage actor"); };
         o.cluster = p->cluster;
         o.values = p->data.values;
         o.readers = std::move(p->readers);
         o.memory = p->memory;
         o.side_worker = p->storage_worker;
         const auto light = p->data.values ? light_messages{} : light_for_storage();
         p->workers.storage = spawn(p, "storage", {storage_runs, light}, storage_behavior, p->data.state, o);
         return caf::actor_cast<caf::actor>(p->workers.storage);
       }});
  out.push_back({"log_reader", [p](const supervisor_actor& supervisor) {
                   storage::wal_options defaults;
                   auto reader = std::make_shared<storage::log_reader>(real_file_system(), p->data.log->map(),
                                                                       defaults.record_bytes_max);
                   p->workers.log =
                       spawn(p, "log_reader", runs::apart, log_reader_behavior, reader, supervisor);
                   return caf::actor_cast<caf::actor>(p->workers.log);
                 }});
  out.push_back({"wal_writer", [p](const supervisor_actor& supervisor) {
                   auto log = std::make_shared<std::unique_ptr<storage::wal>>(std::move(p->data.log));
                   p->workers.wal = spawn(p, "wal_writer", runs::apart, wal_writer_behavior, log,
                                          p->data.last_term, supervisor);
                   return caf::actor_cast<caf::actor>(p->workers.wal);
                 }});
  out.push_back({"snapshotter", [p](const supervisor_actor& supervisor) {
                   p->workers.snapshotter =
                       spawn(p, "snapshotter", runs::apart, snapshotter_behavior, &real_file_system(),
                             p->data.folder.snapshot_folder(), p->data.newest_snapshot, p->workers.storage,
                             supervisor, p->memory);
                   return caf::actor_cast<caf::actor>(p->workers.snapshotter);
                 }});
  out.push_back(
      {"raft", [p](const supervisor_actor&) {
         raft_start start{std::move(p->data.recovered), facts_of(*p->data.state), p->data.identity.level};
         if (p->data.newest_snapshot) start.snapshot_bytes = p->data.newest_snapshot->bytes;
         start.snapshot_is_sparse = p->data.newest_snapshot && p->data.newest_snapshot->is_sparse;
         start.replica = p->data.replica;
         p->data.state.reset(); // the storage actor owns the state now
         p->raft = spawn(p, "raft", {runs::on_loop, light_for_raft()}, raft_behavior, options_of_raft(*p),
                         p->workers, std::move(start));
         return caf::actor_cast<caf::actor>(p->raft);
       }});
  out.push_back({"peer_identity", [p](const supervisor_actor& supervisor) {
                   p->peer_identity = spawn(p, "peer_identity", apart_if_cores(), peer_identity_behavior,
                                            options_of_peer_identity(*p), p->raft, supervisor);
                   return caf::actor_cast<caf::actor>(p->peer_identity);
                 }});
}

void add_links(std::vector<child_spec>& out, const shared_parts& p) {
  out.push_back({"dialer", [p](const supervisor_actor&) {
                   p->dialer = net::spawn_dialer(*p->system, p->middleman);
                   return caf::actor_cast<caf::actor>(p->dialer);
                 }});
  child_spec links;
  links.name = "links";
  links.restarts_max = link_restarts_max;
  links.start = [p](const supervisor_actor&) {
    link_manager_options o;
    for (auto& other : p->config->others())
      o.addresses.insert(other.peer.to_string());
    // A random generator of its own, because the link manager runs on another thread.
    auto random = std::make_shared<std::mt19937_64>(p->random());
    o.make = [p, random](const std::string& text) {
      auto address = config::parse_address(text);
      if (!address || *address == p->config->peer) return peer_link_actor{};
      return spawn(p, "peer_link", runs::on_loop, peer_link_behavior,
                   options_of_link(*p, *address, (*random)()), p->dialer, p->peer_identity, p->raft);
    };
    p->links = spawn(p, "link_manager", runs::on_loop, link_manager_behavior, std::move(o), p->peer_identity);
    return caf::actor_cast<caf::actor>(p->links);
  };
  links.restarted = [p] {
    caf::anon_send(p->endpoint, links_ready{{}, p->links});
    caf::anon_send(p->ticker, tick_these{tick_receivers(*p)});
  };
  out.push_back(std::move(links));
}

void announce_search(const shared_parts& p) {
  search_parts parts{p->indexer, p->models.front().embedder};
  for (const auto& one : std::span{p->models}.subspan(1))
    parts.named_embedders.push_back(one.embedder);
  caf::anon_send(p->raft, std::move(parts));
  if (p->ticker) caf::anon_send(p->ticker, tick_these{tick_receivers(*p)});
}

/// A restarted worker has a new handle, so restart the actors that hold the old one.
void restart_embedding_users(const shared_parts& p) {
  for (const auto& one : p->models)
    caf::anon_send_exit(one.embedder, caf::exit_reason::kill);
  caf::anon_send_exit(p->indexer, caf::exit_reason::kill);
}

std::vector<model_worker> named_workers(const node_parts& p, embed_worker_actor model_actors::*kind) {
  std::vector<model_worker> out;
  for (std::size_t i = 1; i < p.models.size(); ++i)
    out.push_back({p.search.models[i].embedder.model, p.models[i].*kind});
  return out;
}

void add_model(std::vector<child_spec>& out, const shared_parts& p, model_setup& setup,
               model_actors& actors) {
  const auto& model = setup.embedder.model;
  const auto of = model.alias.empty() ? "" : " of " + model.alias;
  auto worker = [&](const char* name, embed_worker_options& options, embed_worker_actor& handle) {
    if (!model.nodes_make_vectors()) return;
    child_spec spec;
    spec.name = name + of;
    spec.restarts_max = search_restarts_max;
    spec.start = [p, &options, &handle](const supervisor_actor&) {
      handle = spawn(p, "embed_worker", runs::apart, embed_worker_behavior, options);
      return caf::actor_cast<caf::actor>(handle);
    };
    spec.restarted = [p] { restart_embedding_users(p); };
    out.push_back(std::move(spec));
  };
  worker("embed_worker queries", setup.queries, actors.queries);
  worker("embed_worker writes", setup.writes, actors.writes);
  worker("embed_worker values", setup.background, actors.background);
  child_spec embeds;
  embeds.name = "embedder" + of;
  embeds.restarts_max = search_restarts_max;
  embeds.start = [p, &setup, &actors](const supervisor_actor&) {
    auto o = setup.embedder;
    if (o.model.alias.empty()) o.write_workers = named_workers(*p, &model_actors::writes);
    o.report = [m = p->searches](std::uint64_t embedded, std::uint64_t failed, double seconds) {
      m->embedded(embedded, failed, seconds);
    };
    // It reads the texts of values, which may be large.
    const bool reads_values = o.model.nodes_make_vectors() || !o.write_workers.empty();
    actors.embedder = spawn(p, "embedder", reads_values ? runs::apart : runs::on_loop, embedder_behavior, o,
                            caf::actor_cast<caf::strong_actor_ptr>(p->raft), p->workers.storage,
                            actors.writes, actors.background);
    return caf::actor_cast<caf::actor>(actors.embedder);
  };
  embeds.restarted = [p] { announce_search(p); };
  out.push_back(std::move(embeds));
}

void add_search(std::vector<child_spec>& out, const shared_parts& p) {
  p->models.resize(p->search.models.size());
  // The cluster's embedder comes last, because it uses the workers of all models.
  for (auto i = p->models.size(); i-- > 0;)
    add_model(out, p, p->search.models[i], p->models[i]);
  auto raft = [p] { return caf::actor_cast<caf::strong_actor_ptr>(p->raft); };
  child_spec indexes;
  indexes.name = "indexer";
  indexes.restarts_max = search_restarts_max;
  indexes.clean_end_ms = indexer_end_ms;
  const auto log_end = p->data.recovered ? p->data.recovered->last_index : index_t{};
  const auto log_replayed = p->data.recovered && p->data.values ? p->data.recovered->commit : index_t{};
  indexes.start = [p, raft, log_end, log_replayed](const supervisor_actor& supervisor) {
    auto o = p->search.indexer;
    o.cluster = [known = p->cluster] { return known->get(); };
    o.log_end = log_end;
    o.log_replayed = log_replayed;
    o.named_models = named_workers(*p, &model_actors::queries);
    o.supervisor = supervisor;
    o.memory = p->memory;
    o.worker_turns = {p->turns, &p->turns->of("index_worker")};
    // Only 32 bits: the seed is visible in cursors, and shorter ones are easier to handle.
    o.seed = p->random() & 0xffff'ffff;
    o.report = [m = p->searches](const search_status& s, const search::engine::sizes& z) { m->show(s, z); };
    o.observe = [m = p->searches](search_mode mode, double seconds) { m->observe(mode, seconds); };
    p->indexer = spawn(p, "indexer", {runs::apart, p->data.values ? light_messages{} : light_for_indexer()},
                       indexer_behavior, o, p->workers.storage, p->models.front().queries, raft());
    announce_search(p);
    return caf::actor_cast<caf::actor>(p->indexer);
  };
  indexes.restarted = [p] { announce_search(p); };
  out.push_back(std::move(indexes));
}

void add_watch_hub(std::vector<child_spec>& out, const shared_parts& p, storage::watch_kind kind) {
  const bool filters = kind == storage::watch_kind::filtered;
  child_spec hub;
  hub.name = filters ? "filter_hub" : "watch_hub";
  hub.restarts_max = watch_restarts_max;
  hub.start = [p, kind, filters, name = hub.name](const supervisor_actor& supervisor) {
    watch_hub_options o;
    o.kind = kind;
    o.supervisor = supervisor;
    o.memory = p->memory;
    if (p->search.indexer.text) o.filters = *p->search.indexer.text;
    if (filters) o.pull_bytes = o.limits.step_bytes = filtered_step_bytes;
    auto& handle = p->watches.at(number_of(kind));
    handle = spawn(p, name, runs::apart, watch_hub_behavior, o, p->workers.storage);
    caf::anon_send(p->raft, watch_hub_ready{handle, kind});
    return caf::actor_cast<caf::actor>(handle);
  };
  hub.restarted = [p] { caf::anon_send(p->ticker, tick_these{tick_receivers(*p)}); };
  out.push_back(std::move(hub));
}

void add_uploader(std::vector<child_spec>& out, const shared_parts& p) {
  if (!p->archive) return;
  const auto start = [p, log = p->data.log->map()](const supervisor_actor&) {
    const auto& settings = p->config->backup;
    auto& files = real_file_system();
    // A bucket may keep every version. So an idle cluster uploads in one round of 30, or every five minutes.
    const std::int64_t round_ms = settings.log_every.count();
    const auto idle_ms =
        settings.to.is_s3() ? std::clamp<std::int64_t>(300'000 - round_ms, 0, 29 * round_ms) : 0;
    auto core = std::make_shared<backup::uploader>(
        *p->archive, backup::upload_options{settings.every.count(), settings.keep.count(), idle_ms},
        std::make_shared<storage::log_reader>(files, log, storage::wal_options{}.record_bytes_max), files,
        p->data.folder.snapshot_folder(), p->data.values);
    const auto uploader = spawn(p, "uploader", runs::apart, uploader_behavior, std::move(core));
    caf::anon_send(p->raft, uploader_ready{uploader});
    return caf::actor_cast<caf::actor>(uploader);
  };
  const auto end = [p] {
    *p->uploads_end_ms = steady_now_ms() + uploader_end_ms;
    caf::anon_send(p->raft, end_backup{});
  };
  out.push_back({"uploader", start, uploader_restarts_max, {}, uploader_end_ms, end});
}

void add_request_handlers(std::vector<child_spec>& out, const shared_parts& p) {
  // Behind all actors that it sends ticks to.
  out.push_back({"ticker", [p](const supervisor_actor& supervisor) {
                   p->ticker = p->system->spawn(ticker_behavior, tick_receivers(*p));
                   auto send_tick = [ticker = p->ticker] { caf::anon_send(ticker, tick{steady_now_ms()}); };
                   auto& loop = net::actor_loop::of(*p->system);
                   loop.post([alive = p->alive] { alive->watch_this_thread("the actor loop"); });
                   if (auto set = loop.repeat(p->config->raft.tick, send_tick); !set)
                     caf::anon_send(supervisor, fatal_failure{exit_code::refused, set.error().detail});
                   return p->ticker;
                 }});
  out.push_back(side_worker_for(p, "endpoint_worker", p->endpoint_worker));
  out.push_back({"client_endpoint", [p](const supervisor_actor& supervisor) {
                   client_endpoint_options o;
                   o.bounds = bounds_of(*p->config);
                   o.range_items_max = static_cast<std::uint32_t>(p->config->limits.range_items);
                   o.range_bytes_max = static_cast<std::uint32_t>(p->config->limits.range_bytes);
                   o.review = reviewer_of(p->config->search, p->search, p->cluster);
                   o.values_on_disk = p->config->storage.values_on_disk;
                   o.identify = net::credentials_of;
                   o.cluster = p->cluster;
                   o.side_worker = p->endpoint_worker;
                   o.login = {p->config->gateway.tls.has_value(), p->config->http.port};
                   p->endpoint =
                       spawn(p, "client_endpoint", runs::on_loop, client_endpoint_behavior, o, p->raft);
                   caf::anon_send(p->endpoint, links_ready{{}, p->links});
                   auto& at = p->config->peer;
                   auto bound = net::publish_port(*p->system, p->endpoint, at.host, at.port, p->middleman);
                   if (!bound)
                     caf::anon_send(supervisor, fatal_failure{exit_code::refused, bound.error().detail});
                   if (p->client_system)
                     if (auto open = open_client_port(*p->client_system, *p->config->client,
                                                      p->client_middleman, o, p->raft);
                         !open)
                       caf::anon_send(supervisor, fatal_failure{exit_code::refused, open.error().detail});
                   return caf::actor_cast<caf::actor>(p->endpoint);
                 }});
  out.push_back({"http_gateway", [p](const supervisor_actor&) { return p->loop->start(*p->system, p->raft); },
                 request_handler_restarts_max});
  if (p->new_admin)
    out.push_back({"admin_token", [p](const supervisor_actor&) {
                     return spawn_admin_token(*p->system, *p->new_admin, p->raft);
                   }});
}

} // namespace

command_bounds bounds_of(const config::node_config& config) {
  return {config.limits.key_bytes, config.limits.value_bytes, config.limits.command_bytes};
}

std::vector<child_spec> actor_specs(const std::shared_ptr<node_parts>& parts) {
  std::vector<child_spec> out;
  add_cores(out, parts);
  add_links(out, parts);
  add_search(out, parts);
  add_watch_hub(out, parts, storage::watch_kind::plain);
  add_watch_hub(out, parts, storage::watch_kind::filtered);
  add_uploader(out, parts);
  add_request_handlers(out, parts);
  return out;
}

} // namespace troupe
