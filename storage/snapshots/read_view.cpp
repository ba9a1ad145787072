#include "storage/snapshots/read_view.hpp"

#include "base/assert.hpp"
#include "base/deliberate_bug.hpp"
#include "storage/snapshots/snapshot_records.hpp"
#include "storage/state/state_machine.hpp"
#include "storage/state/state_machine_parts.hpp"

#include <algorithm>

namespace troupe::storage {

struct read_view::impl {
  impl(const state_parts& m, std::int64_t now_ms)
      : keys(m.keys), floor(keys->open_read_view()), embedding(m.embedding), model(embedding->state()),
        sessions(m.sessions.capture()), idempotency(m.idempotency.capture()),
        proposers(m.proposers.windows().begin(), m.proposers.windows().end()), access(m.access),
        collections(embedding->collections()), compacted_by_client(m.compacted_by_client),
        deletions(keys->deletions().unknown_until()), opened_at_ms(now_ms), values(m.values) {
    for (auto& [id, lease] : keys->ends().leases())
      leases.push_back({id, lease.ttl_ms, lease.granted, lease.owner, lease.shared});
    state = {.meta = {m.index, m.term, m.members},
             .leader_time_ms = m.time_ms,
             .revision = keys->revision(),
             .compacted = keys->compacted(),
             .memory_alarm = m.memory_alarm,
             .level = m.level,
             .level_held = m.level_held,
             .proposals_forgotten = m.proposers.forgotten()};
    state.version = state.version_of_content();
    oldest = state.compacted;
    readable = keys->oldest_readable();
    newest = certain = state.revision;
  }
  impl(const impl&) = delete;
  impl& operator=(const impl&) = delete;
  ~impl() { keys->close_read_view(floor); }

  std::shared_ptr<key_space> keys;
  revision_t floor; ///< returned by the key space, to close the view with
  std::shared_ptr<embedding_table> embedding;
  embedding_state model;
  state_record state;
  // Revisions as the key space numbers them. `state` has other numbers after renumber().
  revision_t oldest;
  revision_t readable;
  revision_t newest;
  revision_t certain; ///< newer versions are written with the revision of `state`
  std::vector<captured_session> sessions;
  captured_idempotency idempotency;
  std::vector<std::pair<incarnation_t, proposal_window>> proposers;
  std::vector<lease_record> leases;
  access_table access;
  collection_table collections;
  revision_t compacted_by_client;
  deletion_summary deletions;
  std::int64_t opened_at_ms = 0;
  std::shared_ptr<value_pool> values;
  bool is_hashed = false;
  sparse_chunk chunk;       ///< that is being written
  std::size_t left_out = 0; ///< bytes of values that count for its size

  // Progress of next_chunk.
  enum class part {
    state,
    proposers,
    sessions,
    idempotency,
    embedding,
    leases,
    access,
    collections,
    versions,
    orders,
    compaction,
    end,
    done
  } at = part::state;
  std::size_t next_proposer = 0;
  std::size_t next_session = 0;
  std::size_t next_idempotency = 0;
  std::size_t next_lease = 0;
  std::size_t next_access_item = 0;
  history_position history;
  const version* sealed = nullptr; ///< replaced at `readable`, so it is written without its value
  revision_t last_order;
  revision_t summarized; ///< `deletions` and those of the key space together have all up to here
  std::string last_key;  ///< only its newest version is written with its embedding
  std::uint64_t records = 0;
  /// Progress of next_items.
  history_position items;

  /// The stored embedding of a version that this view sees, or null. It leaves out those of a later model or
  /// of other fields, and only those that a later entry drops.
  const stored_embedding* embedding_of(std::string_view key, const version& v) const {
    const auto& then = collections.model_of(key, model.model);
    if (then.clients_make_vectors())
      if (const auto* dropped =
              embedding->find_dropped(key, v.mod_revision, state.meta.index, then.dimension))
        return dropped;
    const auto& now = embedding->model_of(key);
    const bool is_same = collections.version() == embedding->collections().version()
                             ? &then != &model.model || embedding->state().id == model.id
                             : keeps_client_vectors(then, now) ||
                                   (then == now && collections.embeds_like(embedding->collections(), key));
    return is_same ? embedding->find_for_view(key, v.mod_revision) : nullptr;
  }

  void write_part(std::string& out, std::size_t bytes_max);
  void write_state(std::string& out);
  void write_proposers(std::string& out, std::size_t bytes_max);
  void write_sessions(std::string& out, std::size_t bytes_max);
  void write_idempotency(std::string& out, std::size_t bytes_max);
  void write_embedding(std::string& out);
  void write_leases(std::string& out, std::size_t bytes_max);
  void write_access(std::string& out, std::size_t bytes_max);
  void write_collections(std::string& out);
  void write_versions(std::string& out, std::size_t bytes_max);
  void write_value(output_archive& archive, const blob& value);
  void write_key_orders(std::string& out, std::size_t bytes_max);
  void write_compaction(std::string& out);
  void write_end(std::string& out);

  template <class... Ts>
  void write(std::string& out, snapshot_record kind, const Ts&... values) {
    output_archive archive{out, state.level};
    archive << kind;
    (archive << ... << values);
    ++records;
  }
};

read_view::read_view(const state_parts& state, std::int64_t now_ms)
    : impl_(std::make_unique<impl>(state, now_ms)) {}
read_view::read_view(read_view&&) noexcept = default;
read_view& read_view::operator=(read_view&&) noexcept = default;
read_view::~read_view() = default;

const snapshot_meta& read_view::meta() const {
  return impl_->state.meta;
}
revision_t read_view::revision() const {
  return impl_->state.revision;
}
revision_t read_view::compacted() const {
  return impl_->state.compacted;
}
std::int64_t read_view::opened_at_ms() const {
  return impl_->opened_at_ms;
}
bool read_view::done() const {
  return impl_->at == impl::part::done;
}

void read_view::renumber(const renumbering& how) {
  auto& i = *impl_;
  TROUPE_ASSERT(i.at == impl::part::state, "a snapshot has one numbering");
  TROUPE_ASSERT(how.revision > i.newest && how.index >= i.state.meta.index, "numbers never go back");
  i.oldest = i.readable = i.newest;
  i.certain = how.certain;
  i.state.meta.index = how.index;
  i.state.revision = i.state.compacted = how.revision;
  i.deletions = deletion_summary{how.revision};
}

void read_view::reduce_for_hash() {
  TROUPE_ASSERT(impl_->at == impl::part::state, "no chunk was read");
  impl_->is_hashed = true;
}

query_result read_view::run(const query& q) const {
  return run_query(*impl_->keys, q, impl_->readable, impl_->newest);
}

std::string read_view::next_chunk(std::size_t bytes_max) {
  auto bytes = next_sparse_chunk(bytes_max).fill(impl_->values.get());
  if (!bytes) throw unreadable_value{bytes.error().detail};
  return *std::move(bytes);
}

sparse_chunk read_view::next_sparse_chunk(std::size_t bytes_max) {
  TROUPE_ASSERT(!done(), "nothing is left to read");
  bytes_max = std::max<std::size_t>(bytes_max, 1);
  auto& out = impl_->chunk.bytes;
  impl_->left_out = 0;
  // write_part() makes no progress when the key space has skipped many versions newer than the view: return
  // early then, so that one call takes a bounded time.
  auto before = impl::part::done;
  while (out.size() < bytes_max && !done() && impl_->at != before) {
    before = impl_->at;
    impl_->write_part(out, bytes_max);
  }
  return std::exchange(impl_->chunk, {});
}

void read_view::impl::write_part(std::string& out, std::size_t bytes_max) {
  switch (at) {
  case part::state: return write_state(out);
  case part::proposers: return write_proposers(out, bytes_max);
  case part::sessions: return write_sessions(out, bytes_max);
  case part::idempotency: return write_idempotency(out, bytes_max);
  case part::embedding: return write_embedding(out);
  case part::leases: return write_leases(out, bytes_max);
  case part::access: return write_access(out, bytes_max);
  case part::collections: return write_collections(out);
  case part::versions: return write_versions(out, bytes_max);
  case part::orders: return write_key_orders(out, bytes_max);
  case part::compaction: return write_compaction(out);
  case part::end: return write_end(out);
  case part::done: return;
  }
}

void read_view::impl::write_state(std::string& out) {
  write(out, snapshot_record::state, state);
  at = part::proposers;
}

void read_view::impl::write_proposers(std::string& out, std::size_t bytes_max) {
  while (next_proposer < proposers.size() && out.size() < bytes_max) {
    auto& [who, window] = proposers[next_proposer++];
    if (state.level < levels::eviction)
      write(out, snapshot_record::proposer,
            proposer_record{who, window.last_used_ms, window.highest, ring_of(window)});
    else
      write(out, snapshot_record::proposer,
            proposer_record_2{who, window.last_used, window.since, window.highest, window.applied.blocks()});
  }
  if (next_proposer == proposers.size()) at = part::sessions;
}

void read_view::impl::write_sessions(std::string& out, std::size_t bytes_max) {
  if (deliberately(bug::forget_sessions_in_snapshot)) sessions.clear();
  while (next_session < sessions.size() && out.size() < bytes_max) {
    auto& s = sessions[next_session++];
    auto& results = s.state->results;
    session_record record{s.id, s.last_used_ms, s.state->lowest, static_cast<std::uint32_t>(results.size()),
                          s.state->owner};
    write(out, snapshot_record::session, record);
    output_archive archive{out};
    for (auto& r : results)
      archive << r.sequence << r.result;
    // Otherwise the table would copy this session when it next changes, for a view that no longer needs it.
    s.state.reset();
  }
  if (next_session == sessions.size()) at = part::idempotency;
}

void read_view::impl::write_idempotency(std::string& out, std::size_t bytes_max) {
  for (; next_idempotency < idempotency.count && out.size() < bytes_max; ++next_idempotency) {
    auto place = idempotency.first + next_idempotency;
    auto& e = idempotency.segments[place / idempotency_segment::entries_max]
                  ->entries[place % idempotency_segment::entries_max];
    write(out, snapshot_record::idempotency, e.key, e.fingerprint_high, e.fingerprint_low, e.time_ms,
          e.result);
  }
  if (next_idempotency < idempotency.count) return;
  idempotency.segments.clear();
  at = part::embedding;
}

void read_view::impl::write_embedding(std::string& out) {
  if (model.id) write(out, snapshot_record::embedding, model);
  at = part::leases;
}

void read_view::impl::write_leases(std::string& out, std::size_t bytes_max) {
  while (next_lease < leases.size() && out.size() < bytes_max)
    write(out, snapshot_record::lease, leases[next_lease++]);
  if (next_lease < leases.size()) return;
  leases = {};
  next_lease = 0;
  if (access.version())
    write(out, snapshot_record::access, access_record{access.version(), access.on_since()});
  at = part::access;
}

void read_view::impl::write_access(std::string& out, std::size_t bytes_max) {
  while (next_access_item < access.items() && out.size() < bytes_max)
    write(out, snapshot_record::access_item, access.item_at(next_access_item++));
  if (next_access_item == access.items()) at = part::collections;
}

void read_view::impl::write_collections(std::string& out) {
  at = part::versions;
  if (!collections.version()) return;
  write(out, snapshot_record::collections,
        collections_record{collections.version(), collections.others_embedded_since(),
                           static_cast<std::uint32_t>(collections.rows().size())});
  output_archive archive{out, state.level};
  for (const auto& row : collections.rows())
    archive << row->name << row->settings << row->embedded_since;
}

namespace {

snapshot_record kind_of(const version& v) {
  if (v.tombstone())
    return v.expired() && !deliberately(bug::forget_expiry_in_snapshot) ? snapshot_record::expired_tombstone
                                                                        : snapshot_record::tombstone;
  return v.end() ? snapshot_record::ending_value : snapshot_record::value;
}

} // namespace

void read_view::impl::write_value(output_archive& archive, const blob& value) {
  if (is_hashed && state.level >= levels::values_on_disk && value.size() >= large_value_bytes) {
    archive << static_cast<std::uint32_t>(value.size()) << value.checksum();
    if (!value.is_handle()) left_out += value.size(); // the checksum took time
  } else if (value.is_handle()) {
    archive << blob{};
    chunk.holes.push_back(
        {static_cast<std::uint32_t>(chunk.bytes.size()), value_handle::of(value).reference()});
    chunk.handles.push_back(value);
    left_out += value.size();
  } else {
    archive << value;
  }
}

void read_view::impl::write_versions(std::string& out, std::size_t bytes_max) {
  const blob no_value;
  keys->walk(history, oldest, newest, [&](std::string_view key, const version& v) {
    output_archive archive{out};
    archive << kind_of(v);
    archive << static_cast<std::uint32_t>(key.size());
    archive.save_binary(key.data(), key.size());
    archive << (v.mod_revision > certain ? state.revision : v.mod_revision);
    if (!v.tombstone()) {
      const bool created_anew = v.create_revision > certain;
      archive << (created_anew ? state.revision : v.create_revision);
      archive << (created_anew ? std::uint64_t{1} : v.number()) << v.type();
      write_value(archive, &v == sealed ? no_value : v.value);
      if (v.end()) archive << v.end().bits();
    }
    ++records;
    sealed = v.mod_revision == readable ? history.next : nullptr;
    if ((model.id || collections.has_models()) && !is_hashed && key != last_key) {
      last_key = key;
      if (auto* e = embedding_of(key, v)) {
        write(out, snapshot_record::stored_embedding, e->outcome);
        write_value(archive, e->vectors);
      }
    }
    return out.size() + left_out < bytes_max;
  });
  if (history.done) at = part::orders;
}

void read_view::impl::write_key_orders(std::string& out, std::size_t bytes_max) {
  while (out.size() < bytes_max) {
    const auto* order = keys->orders().first_after(std::max(last_order, oldest));
    if (!order || order->revision > newest) {
      at = state.level >= levels::compaction_records ? part::compaction : part::end;
      return;
    }
    write(out, snapshot_record::write_order, order->revision, order->positions);
    last_order = order->revision;
  }
}

/// Nodes free compacted tombstones at different times, but never beyond the floor of an open view.
void read_view::impl::write_compaction(std::string& out) {
  constexpr std::size_t versions_in_a_step = 20'000;
  summarized = keys->add_deletions(deletions, summarized, floor, versions_in_a_step);
  if (summarized < floor) return;
  for (const auto& cell : keys->deletions().cells())
    deletions.add(cell);
  write(out, snapshot_record::compaction,
        compaction_record{compacted_by_client, deletions.unknown_until(), deletions.cells(),
                          readable > oldest});
  at = part::end;
}

void read_view::impl::write_end(std::string& out) {
  write(out, snapshot_record::end, end_record{records});
  at = part::done;
}

bool read_view::items_done() const {
  return impl_->items.done;
}
const embedding_state& read_view::embedding() const {
  return impl_->model;
}
const collection_table& read_view::collections() const {
  return impl_->collections;
}

std::vector<key_change> read_view::next_items(std::size_t bytes_max) {
  TROUPE_ASSERT(!items_done(), "nothing is left to read");
  std::vector<key_change> items;
  std::size_t bytes = 0;
  auto newest = impl_->newest;
  impl_->keys->walk(impl_->items, newest, newest, [&](std::string_view key, const version& v) {
    auto& item = items.emplace_back(
        key_change{std::string(key), true, v.value, v.type(), v.mod_revision, std::nullopt});
    if (auto* e = impl_->embedding_of(key, v)) item.embedding = {v.mod_revision, e->outcome, e->vectors};
    bytes += item.cost();
    return bytes < bytes_max;
  });
  return items;
}

std::optional<read_view> open_read_view(state_machine& machine, std::int64_t now_ms) {
  if (machine.read_views() >= read_views_max) return std::nullopt;
  return read_view{machine.parts(), now_ms};
}

} // namespace troupe::storage
