#include "storage/snapshots/snapshot_loader.hpp"

#include "base/assert.hpp"
#include "base/deliberate_bug.hpp"
#include "command/vectors.hpp"
#include "storage/snapshots/snapshot_records.hpp"
#include "storage/state/state_machine_parts.hpp"

namespace troupe::storage {

namespace {

/// The loader reports violations of the format with the exceptions of the archives; add() turns them into
/// results.
void require(const result<void>& done) {
  if (!done) throw archive_error(done.error().detail);
}
void require(bool holds, const char* why) {
  if (!holds) throw archive_error(why);
}

} // namespace

struct snapshot_loader::impl {
  snapshot_meta meta;
  std::unique_ptr<state_parts> parts = std::make_unique<state_parts>();
  std::uint64_t records = 0;
  snapshot_record last_kind = snapshot_record::state;
  bool ended = false;
  bool may_embed = false; ///< depends on the version of the state
  std::string last_key;
  /// Set after the newest value of last_key was read: the next record may be its stored embedding; otherwise
  /// the value still waits for the embedder. 0: the last record was something else.
  revision_t fresh_value;
  access_record access;
  std::vector<access_table::item> access_items;
  std::size_t chunk_size = 0;
  std::span<const chunk_hole> holes; ///< in the rest of the chunk

  blob read_value(input_archive& in);
  void read_record(input_archive& in);
  void read_state(input_archive& in);
  void read_proposer(input_archive& in);
  void read_session(input_archive& in);
  void read_idempotency(input_archive& in);
  void read_embedding(input_archive& in);
  void read_lease(input_archive& in);
  void read_access(input_archive& in);
  void read_access_item(input_archive& in);
  void read_collections(input_archive& in);
  void read_version(input_archive& in, snapshot_record kind);
  void read_stored_embedding(input_archive& in);
  void read_write_order(input_archive& in);
  void read_compaction(input_archive& in);
  void settle_value();
  void read_end(input_archive& in);
};

snapshot_loader::snapshot_loader(const snapshot_meta& meta, feature_level known,
                                 std::shared_ptr<value_pool> values)
    : impl_(std::make_unique<impl>()) {
  impl_->meta = meta;
  impl_->parts->known_level = known;
  impl_->parts->values = std::move(values);
}
snapshot_loader::snapshot_loader(snapshot_loader&&) noexcept = default;
snapshot_loader& snapshot_loader::operator=(snapshot_loader&&) noexcept = default;
snapshot_loader::~snapshot_loader() = default;

result<void> snapshot_loader::add(std::string_view chunk, std::span<const chunk_hole> holes) {
  impl_->chunk_size = chunk.size();
  impl_->holes = holes;
  try {
    input_archive in{chunk};
    while (in.remaining() != 0)
      impl_->read_record(in);
    require(impl_->holes.empty(), "a value on disk without its record");
    return impl_->parts->values ? impl_->parts->values->relieve() : result<void>{};
  } catch (const newer_format_error& e) {
    return error{errc::foreign, "the state in the snapshot is " + std::string(e.what())};
  } catch (const archive_error& e) {
    return error{errc::corrupt, "snapshot record " + std::to_string(impl_->records + 1) + ": " + e.what()};
  }
}

result<state_machine> snapshot_loader::finish() {
  if (!impl_->ended) return error{errc::corrupt, "snapshot without its end"};
  return state_machine{std::move(impl_->parts)};
}

namespace {

/// Order of the kinds of records in a snapshot.
int place_of(snapshot_record kind) {
  switch (kind) {
  case snapshot_record::state:
  case snapshot_record::proposer:
  case snapshot_record::session:
  case snapshot_record::idempotency: return static_cast<int>(kind);
  case snapshot_record::embedding: return static_cast<int>(snapshot_record::idempotency) + 1;
  case snapshot_record::lease: return static_cast<int>(snapshot_record::idempotency) + 2;
  case snapshot_record::access:
  case snapshot_record::access_item: return static_cast<int>(snapshot_record::idempotency) + 3;
  case snapshot_record::collections: return static_cast<int>(snapshot_record::idempotency) + 4;
  case snapshot_record::value:
  case snapshot_record::ending_value:
  case snapshot_record::tombstone:
  case snapshot_record::expired_tombstone:
  case snapshot_record::stored_embedding: return static_cast<int>(snapshot_record::idempotency) + 5;
  case snapshot_record::write_order: return static_cast<int>(snapshot_record::idempotency) + 6;
  case snapshot_record::compaction: return static_cast<int>(snapshot_record::idempotency) + 7;
  case snapshot_record::end: break;
  }
  return static_cast<int>(snapshot_record::idempotency) + 8;
}

} // namespace

void snapshot_loader::impl::read_record(input_archive& in) {
  require(!ended, "data after the end");
  snapshot_record kind{};
  in >> kind;
  require((records == 0) == (kind == snapshot_record::state), "the state record is not the first");
  require(place_of(kind) >= place_of(last_kind), "records out of order");
  if (kind != snapshot_record::stored_embedding) settle_value();
  switch (kind) {
  case snapshot_record::state: read_state(in); break;
  case snapshot_record::proposer: read_proposer(in); break;
  case snapshot_record::session: read_session(in); break;
  case snapshot_record::idempotency: read_idempotency(in); break;
  case snapshot_record::embedding: read_embedding(in); break;
  case snapshot_record::lease: read_lease(in); break;
  case snapshot_record::access: read_access(in); break;
  case snapshot_record::access_item: read_access_item(in); break;
  case snapshot_record::collections: read_collections(in); break;
  case snapshot_record::value:
  case snapshot_record::ending_value:
  case snapshot_record::tombstone:
  case snapshot_record::expired_tombstone: read_version(in, kind); break;
  case snapshot_record::stored_embedding: read_stored_embedding(in); break;
  case snapshot_record::write_order: read_write_order(in); break;
  case snapshot_record::compaction: read_compaction(in); break;
  case snapshot_record::end: read_end(in); break;
  }
  last_kind = kind;
  ++records;
}

void snapshot_loader::impl::read_state(input_archive& in) {
  state_record state;
  in >> state;
  if (state.level > parts->known_level)
    throw newer_format_error("of feature level " + std::to_string(state.level) +
                             ", this version supports levels up to " + std::to_string(parts->known_level));
  require(state.version == 1 || state.version == state.version_of_content(),
          "a version that does not match its content");
  may_embed = state.version != 1;
  require(state.level >= feature_level_first, "no feature level");
  require(state.meta == meta, "the state is another snapshot's");
  require(state.leader_time_ms >= 0, "a leader time below 0");
  parts->index = state.meta.index;
  parts->feed = change_feed{state.meta.index, state.revision};
  parts->term = state.meta.term;
  parts->members = std::move(state.meta.members);
  parts->time_ms = state.leader_time_ms;
  parts->memory_alarm = state.memory_alarm;
  parts->level = state.level;
  parts->level_held = state.level_held;
  parts->archive = state.archive;
  require(parts->proposers.load(state.proposals_forgotten, parts->index));
  require(parts->keys->begin_load(state.compacted, state.revision));
}

void snapshot_loader::impl::read_proposer(input_archive& in) {
  incarnation_t who;
  proposal_window window;
  if (parts->level < levels::eviction) {
    proposer_record record;
    in >> record;
    auto numbers = numbers_in(record.ring, record.highest);
    if (!numbers) throw archive_error(numbers.error().detail);
    who = record.who;
    window = {record.last_used_ms, {}, {}, record.highest, std::move(*numbers)};
  } else {
    proposer_record_2 record;
    in >> record;
    auto numbers = number_set::from_blocks(std::move(record.blocks));
    require(numbers.has_value(), "a proposer with numbers that are no set");
    who = record.who;
    window = {0, record.last_used, record.since, record.highest, std::move(*numbers)};
  }
  if (deliberately(bug::forget_proposals_in_snapshot)) return;
  require(parts->proposers.load(who, std::move(window), parts->index, parts->time_ms, parts->level));
}

void snapshot_loader::impl::read_session(input_archive& in) {
  session_record record;
  serialize(in, record, parts->level);
  require(record.id.value <= parts->index.value, "a session of the future");
  require(record.last_used_ms >= 0 && record.last_used_ms <= parts->time_ms &&
              parts->time_ms - record.last_used_ms < limits::session_idle_ms,
          "a session out of its time");
  require(record.results <= limits::session_results_max, "more results than a session remembers");
  session_state state{record.lowest, {}, record.owner};
  for (std::uint32_t i = 0; i < record.results; ++i) {
    auto& r = state.results.emplace_back();
    in >> r.sequence >> r.result;
  }
  require(parts->sessions.load(record.id, record.last_used_ms, std::move(state)));
}

void snapshot_loader::impl::read_idempotency(input_archive& in) {
  idempotency_entry e;
  in >> e.key >> e.fingerprint_high >> e.fingerprint_low >> e.time_ms >> e.result;
  require(parts->idempotency.load(std::move(e), parts->time_ms));
}

void snapshot_loader::impl::read_embedding(input_archive& in) {
  require(may_embed && last_kind != snapshot_record::embedding, "an invalid model");
  embedding_state state;
  serialize(in, state, parts->level);
  require(parts->embedding->load(std::move(state), parts->index));
}

void snapshot_loader::impl::read_lease(input_archive& in) {
  lease_record lease;
  serialize(in, lease, parts->level);
  auto& ends = parts->keys->ends();
  require(parts->level >= levels::expiry, "a lease below feature level 6");
  require(ends.leases().empty() || ends.leases().rbegin()->first < lease.id, "leases out of order");
  require(ends.leases().size() < limits::leases_max, "too many leases");
  require(lease.granted <= parts->index, "a lease of the future");
  ends.grant(lease.id, lease.ttl_ms, lease.granted, lease.owner, lease.shared);
}

void snapshot_loader::impl::read_access(input_archive& in) {
  require(parts->level >= levels::access_control && !access.version, "an invalid access table");
  in >> access;
  require(access.version && access.version <= parts->index, "an access table of the future");
}

void snapshot_loader::impl::read_access_item(input_archive& in) {
  // reset_administrator may add a user and a token to a full table.
  constexpr auto items_max = limits::roles_max + limits::users_max + limits::tokens_max +
                             limits::evictable_tokens_max + limits::signing_keys_max + 2;
  require(access.version && access_items.size() < items_max, "a role, user or token too many");
  in >> access_items.emplace_back(); // as of the first level
  if (auto* token = std::get_if<add_token>(&access_items.back());
      token && parts->level >= levels::evictable_tokens)
    in >> token->evictable;
  if (auto* role = std::get_if<access_role>(&access_items.back());
      role && parts->level >= levels::access_edits)
    in >> role->read_ranges >> role->write_ranges;
  if (auto* user = std::get_if<access_user>(&access_items.back());
      user && parts->level >= levels::certificate_names)
    in >> user->certified;
}

void snapshot_loader::impl::read_collections(input_archive& in) {
  require(parts->level >= levels::collections && last_kind != snapshot_record::collections,
          "invalid collections");
  collections_record record;
  in >> record;
  require(record.version && record.version <= parts->index, "collections of the future");
  require(record.count <= limits::collections_max, "too many collections");
  std::vector<collection> rows;
  while (rows.size() < record.count) {
    auto& row = rows.emplace_back();
    in >> row.name >> row.settings; // as of the first level
    serialize_later_settings(in, row.settings, parts->level);
    in >> row.embedded_since;
  }
  auto table = collection_table::load(record.version, record.others_embedded_since, std::move(rows));
  if (!table) throw archive_error(table.error().detail);
  parts->embedding->load(*std::move(table));
}

blob snapshot_loader::impl::read_value(input_archive& in) {
  blob value;
  in >> value;
  if (holes.empty() || holes.front().offset != chunk_size - in.remaining()) return value;
  auto handle = parts->values->restore(holes.front().value);
  if (!handle) throw archive_error(handle.error().detail);
  holes = holes.subspan(1);
  return *std::move(handle);
}

void snapshot_loader::impl::read_version(input_archive& in, snapshot_record kind) {
  const bool expired = kind == snapshot_record::expired_tombstone;
  const bool tombstone = expired || kind == snapshot_record::tombstone;
  require(parts->level >= levels::expiry || (!expired && kind != snapshot_record::ending_value),
          "key expiry below feature level 6");
  std::string key;
  version v;
  end_mark end;
  in >> key >> v.mod_revision;
  require(key.size() <= limits::key_bytes_max, "key too long");
  if (tombstone) {
    v.value = blob{key};
    v.set_tombstone(expired);
  } else {
    std::uint64_t number{};
    media_type type{};
    in >> v.create_revision >> number >> type;
    v.value = parts->kept(read_value(in));
    require(number < std::uint64_t{1} << 56, "version number out of range");
    v.set_value(type, number);
    if (kind == snapshot_record::ending_value) {
      std::uint64_t bits{};
      in >> bits;
      end = end_mark::from_bits(bits);
      require(bool(end), "a value without its expiry");
    }
  }
  require(parts->keys->load(key, v, end));
  if (!parts->embedding->keeps_vectors()) return;
  fresh_value = tombstone || key == last_key ? revision_t{} : v.mod_revision;
  last_key = std::move(key);
}

/// The last value has no stored embedding: it still waits for the embedder.
void snapshot_loader::impl::settle_value() {
  if (fresh_value) parts->embedding->add_pending(last_key, fresh_value);
  fresh_value = {};
}

void snapshot_loader::impl::read_stored_embedding(input_archive& in) {
  require(bool(fresh_value), "a stored embedding without its value");
  stored_embedding e{std::exchange(fresh_value, {}), {}, {}};
  in >> e.outcome;
  e.vectors = read_value(in);
  // The table checks only what is in memory.
  if (parts->values && !e.vectors.is_handle() &&
      valid_vectors(e.vectors.view(), parts->embedding->model_of(last_key).dimension))
    e.vectors = parts->kept(std::move(e.vectors));
  require(parts->embedding->load(last_key, std::move(e)));
}

void snapshot_loader::impl::read_write_order(input_archive& in) {
  require(parts->level >= levels::rich_transactions, "an order of writes below its feature level");
  write_orders::order order;
  in >> order.revision >> order.positions;
  auto& keys = *parts->keys;
  require(order.revision > keys.compacted() && order.revision <= keys.revision(),
          "an order of writes outside the history");
  require(!keys.orders().first_after(order.revision - 1), "orders of writes out of order");
  keys.orders().add(std::move(order));
}

void snapshot_loader::impl::read_compaction(input_archive& in) {
  require(parts->level >= levels::compaction_records && last_kind != snapshot_record::compaction,
          "an invalid record of compactions");
  compaction_record record;
  serialize(in, record, parts->level);
  auto& keys = *parts->keys;
  require(record.by_client <= keys.compacted() + 1 && record.by_client <= keys.revision() &&
              record.unknown_until <= keys.revision(),
          "a compaction of the future");
  parts->compacted_by_client = record.by_client;
  require(!record.sealed || record.by_client > keys.compacted(), "a sealed revision before the history");
  if (record.sealed) keys.seal(record.by_client);
  keys.deletions() = deletion_summary{record.unknown_until};
  std::size_t next_place = 0;
  for (const auto& cell : record.cells) {
    require(cell.place >= next_place && cell.place < deletion_summary::rows * deletion_summary::row_cells &&
                cell.revision > record.unknown_until && cell.revision <= keys.compacted(),
            "an invalid summary of deletions");
    next_place = cell.place + std::size_t{1};
    keys.deletions().add(cell);
  }
}

void snapshot_loader::impl::read_end(input_archive& in) {
  end_record end;
  in >> end;
  require(end.records == records, "records are missing");
  require(parts->level < levels::compaction_records || last_kind == snapshot_record::compaction,
          "no record of compactions");
  require(parts->keys->finish_load());
  for (auto& [id, lease] : parts->keys->ends().leases())
    require(lease.keys <= limits::lease_keys_max && lease.key_bytes <= limits::lease_bytes_max,
            "more keys than a lease holds");
  auto table = access_table::load(access.version, access.on_since, std::move(access_items), parts->level);
  if (!table) throw archive_error(table.error().detail);
  parts->access = *std::move(table);
  parts->sessions.finish_load();
  parts->keys->ends().drain_changes();
  ended = true;
}

} // namespace troupe::storage
