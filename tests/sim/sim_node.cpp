#include "tests/sim/sim_node.hpp"

#include "actors/raft/raft_driver.hpp"
#include "actors/storage/wal_writer_actor.hpp"
#include "storage/snapshots/state_hash.hpp"
#include "tests/support/fake_value_store.hpp"

#include <algorithm>
#include <utility>

namespace troupe::simulation {

namespace {

/// Null when the actor has ended; its state is destroyed then.
template <class State, class Handle>
const State* state_of(const Handle& handle) {
  using base = typename Handle::template stateful_base<State>;
  auto* actor = caf::actor_cast<caf::abstract_actor*>(handle);
  if (!actor || actor->getf(caf::abstract_actor::is_cleaned_up_flag)) return nullptr;
  return &static_cast<base*>(actor)->state;
}

} // namespace

node::node(surroundings& around, node_plan plan, std::uint64_t disk_seed)
    : disk(disk_seed), value_dice(disk_seed), around_(around), plan_(std::move(plan)), id_{plan_.name},
      number_(around.wires.add({
          [this] { return runs(); },
          [this] { return paused(); },
          [this] { return generation_; },
          [this] { return knows(); },
          [this](unsigned peer, bool up, std::uint64_t connection, std::uint64_t generation) {
            link_changed(peer, up, connection, generation);
          },
          [this](const node_id& from, storage_id storage, std::uint64_t generation,
                 std::vector<peer_message> m) {
            caf::anon_send(parts_->raft, peer_input{from, storage, std::move(m), incarnation_t{generation}});
          },
          [this](unsigned peer, raft::handshake_message m) {
            caf::anon_send(parts_->peer_identity,
                           handshake_received{address_of(plan_.names[peer]), std::move(m)});
          },
          [this](unsigned peer, std::uint64_t ping) {
            caf::anon_send(parts_->peer_identity, link_answered{address_of(plan_.names[peer]), ping});
          },
      })) {}

node::~node() {
  if (running_) kill(crash_mode::keep_all);
}

bool node::start() {
  refused_.reset();
  ending_.reset();
  open_data_options o;
  o.folder = folder();
  o.self = id_;
  o.fresh_storage = storage_id{1 + folders_, number_ + 1};
  // Only an empty or erased directory takes it, and each of those needs another one.
  if (is_read_replica()) o.fresh_storage = {read_replica_mark, ++replica_starts_ * 16 + number_};
  o.reserve_bytes = plan_.reserve_bytes;
  o.segment_bytes = plan_.segment_bytes;
  o.tail_bytes = plan_.raft.core.tail_bytes_max;
  o.known_level = knows();
  o.open_store = fake_value_store::opener(disk);
  if (value_dice.one_in(2))
    o.values_on_disk = {.cache_bytes = value_dice.below(4'000),
                        .unwritten_bytes_max = 4'000,
                        .least_bytes = 1 + value_dice.below(8)};
  auto opened = open_data(disk, o);
  if (auto* cannot = std::get_if<cannot_start>(&opened)) {
    refused_ = *cannot;
    around_.say(name() + " does not start: " + cannot->why);
    return false;
  }
  auto data = std::make_shared<opened_data>(std::move(std::get<opened_data>(opened)));
  if (data->notes.find("unfinished write") != std::string::npos) around_.reached("torn tail cut at recovery");
  if (data->notes.find("damaged snapshot") != std::string::npos) around_.reached("damaged snapshot skipped");
  around_.say(name() + " starts" + (data->notes.empty() ? "" : ": " + data->notes));
  ++generation_;
  running_ = true;
  ticks_ = 0;
  slow_ms_ = 0;
  parts_killed_ = 0;
  applied_seen_ = data->state->applied();
  led_term_ = {};
  commit_seen_ = {};
  receiving_in_ = {};
  disk_full_ = false;
  if (is_read_replica() && data->identity.storage == o.fresh_storage) {
    applied_at_stop_ = {};
    around_.check.forget(name());
  }
  around_.check.restarted(name(), data->recovered ? &*data->recovered : nullptr);
  check_known_commit(data->recovered ? &*data->recovered : nullptr);
  syncs_seen_ = disk.operations(file_op::sync);
  pause(false);
  parts_ = std::make_shared<parts>();
  parts_->memory->values = data->values;
  if (data->newest_snapshot && data->newest_snapshot->is_sparse)
    around_.reached("started with values on disk");
  folder_.emplace(std::move(data->folder));
  supervisor_options so;
  so.children = children(data);
  so.prepare_stop = [p = parts_](const supervisor_actor& boss) {
    caf::anon_send(p->raft, prepare_stop{boss});
  };
  so.ended = [this](exit_code code, const std::string& why) { ending_ = ending{code, why}; };
  supervisor_ = caf::actor_cast<caf::actor>(spawn(part::supervisor, supervisor_behavior, std::move(so)));
  around_.actors.run_first(supervisor_);
  schedule_tick();
  return true;
}

void node::check_known_commit(const raft::recovered* found) {
  commit_at_start_ = found ? std::max(found->commit, found->snapshot.index) : index_t{};
  handed_ = {};
  const auto stopped_at = std::exchange(applied_at_stop_, {});
  if (commit_at_start_ < stopped_at)
    around_.check.violated("a clean stop: " + name() + " had applied index " +
                           std::to_string(stopped_at.value) + ", and starts with " +
                           std::to_string(commit_at_start_.value));
  if (found && found->commit > found->snapshot.index)
    around_.reached(stopped_at ? "commit index known after a stop" : "commit index known after a crash");
}

/// The WAL writer makes the watermark durable when it ends.
void node::watch_stop() {
  if (parts_->wal && !state_of<wal_writer_state>(parts_->wal) && !disk_damaged && !disk.is_off())
    applied_at_stop_ = handed_;
}

void node::link_changed(unsigned peer, bool up, std::uint64_t connection, std::uint64_t generation) {
  auto address = address_of(plan_.names[peer]);
  auto link = parts_->links.find(address);
  if (!up) {
    if (link != parts_->links.end()) caf::anon_send(link->second, link_ack{});
    return;
  }
  link_hello hello{peer_protocol_version, address, address_of(name()), generation, connection};
  // The manager creates the link when the other node connects by itself.
  caf::anon_send(parts_->manager, hello, caf::strong_actor_ptr{});
}

void node::replace_disk() {
  ++folders_;
  applied_at_stop_ = {};
  joins_ = true;
  removal_asked = false;
  around_.check.forget(name());
}

void node::copy_disk(node& original) {
  for (auto& path : disk.files())
    if (!disk.remove(path)) around_.check.violated("the disk of " + name() + " cannot be emptied");
  ++folders_;
  applied_at_stop_ = {};
  id_ = original.id();
  joins_ = false;
  for (auto& path : original.disk.files())
    if (path.starts_with(original.folder() + "/"))
      disk.set_content(folder() + path.substr(original.folder().size()), original.disk.content(path));
  around_.check.copied(name(), original.name());
}

result<recovered_folder> node::restore(const std::string& file, const std::string& content) {
  replace_disk();
  joins_ = false;
  disk.set_content("/backup/" + file, content);
  const recovery_order order{folder(), cluster_id{8, folders_}, storage_id{1 + folders_, number_ + 1},
                             "restored", 0};
  return troupe::restore(disk, "/backup/" + file, {id_, {}, address_of(name()), name() + ":8000", true},
                         order);
}

result<std::string> node::backup_of(const std::string& snapshot) {
  if (snapshot.ends_with(".snap")) return disk.content(snapshot);
  auto source = storage::snapshot_source::open(disk, snapshot, parts_->memory->values);
  return source ? source->read(0, SIZE_MAX) : source.error();
}

void node::kill(crash_mode mode) {
  if (running_) {
    running_ = false;
    // Nothing that an actor does while it ends may reach the disk.
    disk.power_off_after(0);
    for (auto& a : owned_)
      caf::anon_send_exit(a, caf::exit_reason::kill);
    around_.actors.run_owner(number_);
    owned_.clear();
    supervisor_ = nullptr;
    parts_.reset();
    around_.wires.gone(number_);
    folder_.reset();
    pause(false);
  }
  ending_.reset();
  disk.crash(mode);
}

void node::stop() {
  caf::anon_send(caf::actor_cast<supervisor_actor>(supervisor_), stop_node{});
}

bool node::kill_part(part what) {
  if ((!plan_.model && what != part::watch_hub) || parts_killed_ == restarts_of_parts) return false;
  ++parts_killed_;
  auto kill = [](auto& handle) {
    if (handle) caf::anon_send_exit(handle, caf::exit_reason::kill);
  };
  if (what == part::indexer) kill(parts_->indexer);
  if (what == part::watch_hub) kill(parts_->watches.front());
  if (what == part::embedder) kill(parts_->embedder);
  if (what == part::worker) kill(parts_->values);
  return true;
}

void node::ask(const caf::actor& from, request_batch batch) {
  caf::anon_send(parts_->raft, std::move(batch), caf::actor_cast<answer_sink_actor>(from));
}

void node::ask_endpoint(const caf::actor& from, std::string payload) {
  caf::actor_cast<caf::actor>(parts_->endpoint)
      ->enqueue(caf::actor_cast<caf::strong_actor_ptr>(from), caf::make_message_id(),
                caf::make_message(client_requests{.payload = std::move(payload)}), nullptr);
}

cluster_status node::status() const {
  auto* s = state_of<raft_state>(parts_->raft);
  return s && s->driver ? s->driver->status() : cluster_status{};
}

bool node::leads() const {
  return status().role == node_role::leader;
}

const storage::state_machine* node::machine() const {
  auto* s = runs() ? state_of<storage_state>(parts_->storage) : nullptr;
  return s && s->own ? s->own->machine.get() : nullptr;
}

const search::catalog* node::index() const {
  auto* s = state_of<indexer_state>(parts_->indexer);
  return s ? s->index() : nullptr;
}

void node::turn_ended(stage::player& p) {
  if (!running_) return;
  if (p.what == part::raft) watch_raft();
  if (p.what == part::storage) watch_state();
  if (p.what == part::wal_writer) watch_stop();
  auto syncs = disk.operations(file_op::sync);
  std::int64_t takes = syncs != syncs_seen_ ? around_.random.between(0, plan_.sync_ms_max) : 0;
  syncs_seen_ = syncs;
  if (slow_ms_ != 0) takes += around_.random.between(0, slow_ms_);
  if (takes == 0) return;
  p.not_before = around_.time.now() + takes;
  around_.time.at(p.not_before, [] {});
}

void node::watch_raft() {
  auto s = status();
  if (s.compared_unix_ms == around_.unix_ms()) around_.reached("replicas compared by the nodes");
  for (const auto& m : s.members)
    if (m.replica != replica_state::agrees)
      around_.check.violated("a comparison: " + name() + " says that the state of " + m.id.name + " differs");
  if (s.role != node_role::leader) return;
  if (auto wrong = s.backup ? around_.archive.check_claim(*s.backup) : std::nullopt)
    around_.check.violated(*wrong);
  if (s.commit > commit_seen_) {
    commit_seen_ = s.commit;
    std::vector<std::string> voters;
    for (auto& m : s.members)
      if (m.voter) voters.push_back(m.id.name);
    around_.check.committing(name(), s.term, s.commit, voters);
  }
  if (s.term == led_term_) return;
  led_term_ = s.term;
  around_.check.leading(name(), s.term);
  around_.reached("leader elected");
  if (around_.wires.any_cut()) around_.reached("leader elected during a partition");
  around_.say(name() + " leads term " + std::to_string(s.term.value));
}

/// Compares states at every 16th index, the same ones on all nodes: a digest of each state would take too
/// long. With a continuous backup that is left to the nodes' own comparisons, which are tested thereby.
void node::watch_state() {
  auto* m = machine();
  if (archives() || !m || m->applied() == applied_seen_) return;
  applied_seen_ = m->applied();
  constexpr std::uint64_t every = 16;
  if (applied_seen_.value % every == 0) around_.check.state_reached(name(), applied_seen_, digest_of(*m));
}

std::int64_t node::local_ms() const {
  return 1'000 + ahead_ms_ + around_.time.now() * plan_.clock_permille / 1'000;
}

void node::schedule_tick() {
  auto period = std::max<std::int64_t>(1, plan_.raft.tick_ms * 1'000 / plan_.clock_permille);
  around_.time.in(period, [this, generation = generation_] {
    if (generation != generation_ || !running_) return;
    if (!paused()) tick();
    schedule_tick();
  });
}

void node::tick() {
  auto local = local_ms();
  troupe::tick t{local};
  if (const auto& values = parts_->memory->values) values->limit_cache(value_dice.below(4'000));
  caf::anon_send(parts_->raft, t);
  caf::anon_send(parts_->storage, t);
  for (const auto& hub : parts_->watches)
    caf::anon_send(hub, t);
  if (parts_->indexer) {
    caf::anon_send(parts_->indexer, t);
    caf::anon_send(parts_->embedder, t);
  }
  auto per_second = static_cast<std::uint64_t>(1'000 / plan_.raft.tick_ms);
  if (ticks_ % per_second == 0) caf::anon_send(parts_->wal, t);
  if (ticks_ % std::max<std::uint64_t>(1, per_second / 4) == 0) {
    caf::anon_send(parts_->peer_identity, t);
    caf::anon_send(parts_->manager, t);
  }
  ++ticks_;
}

} // namespace troupe::simulation
