#include "storage/snapshots/chunk_encoder.hpp"

#include "base/assert.hpp"
#include "base/deliberate_bug.hpp"

#include <algorithm>

namespace troupe::storage {

sparse_chunk chunk_encoder::next(std::size_t bytes_max) {
  TROUPE_ASSERT(!done(), "nothing is left to read");
  bytes_max = std::max<std::size_t>(bytes_max, 1);
  auto& out = chunk_.bytes;
  left_out_ = 0;
  // write_part() makes no progress when the key space has skipped many versions newer than the view: return
  // early then, so that one call takes a bounded time.
  auto before = part::done;
  while (out.size() < bytes_max && !done() && at_ != before) {
    before = at_;
    write_part(out, bytes_max);
  }
  return std::exchange(chunk_, {});
}

void chunk_encoder::write_part(std::string& out, std::size_t bytes_max) {
  switch (at_) {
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

void chunk_encoder::write_state(std::string& out) {
  write(out, snapshot_record::state, from_.state);
  at_ = part::proposers;
}

void chunk_encoder::write_proposers(std::string& out, std::size_t bytes_max) {
  while (next_proposer_ < from_.proposers.size() && out.size() < bytes_max) {
    auto& [who, window] = from_.proposers[next_proposer_++];
    if (from_.state.level < levels::eviction)
      write(out, snapshot_record::proposer,
            proposer_record{who, window.last_used_ms, window.highest, ring_of(window)});
    else
      write(out, snapshot_record::proposer,
            proposer_record_2{who, window.last_used, window.since, window.highest, window.applied.blocks()});
  }
  if (next_proposer_ == from_.proposers.size()) at_ = part::sessions;
}

void chunk_encoder::write_sessions(std::string& out, std::size_t bytes_max) {
  if (deliberately(bug::forget_sessions_in_snapshot)) from_.sessions.clear();
  while (next_session_ < from_.sessions.size() && out.size() < bytes_max) {
    auto& s = from_.sessions[next_session_++];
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
  if (next_session_ == from_.sessions.size()) at_ = part::idempotency;
}

void chunk_encoder::write_idempotency(std::string& out, std::size_t bytes_max) {
  for (; next_idempotency_ < from_.idempotency.count && out.size() < bytes_max; ++next_idempotency_) {
    auto place = from_.idempotency.first + next_idempotency_;
    auto& e = from_.idempotency.segments[place / idempotency_segment::entries_max]
                  ->entries[place % idempotency_segment::entries_max];
    write(out, snapshot_record::idempotency, e.key, e.fingerprint_high, e.fingerprint_low, e.time_ms,
          e.result);
  }
  if (next_idempotency_ < from_.idempotency.count) return;
  from_.idempotency.segments.clear();
  at_ = part::embedding;
}

void chunk_encoder::write_embedding(std::string& out) {
  if (from_.model.id) write(out, snapshot_record::embedding, from_.model);
  at_ = part::leases;
}

void chunk_encoder::write_leases(std::string& out, std::size_t bytes_max) {
  while (next_lease_ < from_.leases.size() && out.size() < bytes_max)
    write(out, snapshot_record::lease, from_.leases[next_lease_++]);
  if (next_lease_ < from_.leases.size()) return;
  from_.leases = {};
  next_lease_ = 0;
  if (from_.access.version())
    write(out, snapshot_record::access, access_record{from_.access.version(), from_.access.on_since()});
  at_ = part::access;
}

void chunk_encoder::write_access(std::string& out, std::size_t bytes_max) {
  while (next_access_item_ < from_.access.items() && out.size() < bytes_max)
    write(out, snapshot_record::access_item, from_.access.item_at(next_access_item_++));
  if (next_access_item_ == from_.access.items()) at_ = part::collections;
}

void chunk_encoder::write_collections(std::string& out) {
  at_ = part::versions;
  if (!from_.collections.version()) return;
  write(out, snapshot_record::collections,
        collections_record{from_.collections.version(), from_.collections.others_embedded_since(),
                           static_cast<std::uint32_t>(from_.collections.rows().size())});
  output_archive archive{out, from_.state.level};
  for (const auto& row : from_.collections.rows())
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

void chunk_encoder::write_value(output_archive& archive, const blob& value) {
  if (is_hashed_ && from_.state.level >= levels::values_on_disk && value.size() >= large_value_bytes) {
    archive << static_cast<std::uint32_t>(value.size()) << value.checksum();
    if (!value.is_handle()) left_out_ += value.size(); // the checksum took time
  } else if (value.is_handle()) {
    archive << blob{};
    chunk_.holes.push_back(
        {static_cast<std::uint32_t>(chunk_.bytes.size()), value_handle::of(value).reference()});
    chunk_.handles.push_back(value);
    left_out_ += value.size();
  } else {
    archive << value;
  }
}

void chunk_encoder::write_versions(std::string& out, std::size_t bytes_max) {
  const blob no_value;
  from_.keys->walk(history_, from_.oldest, from_.newest, [&](std::string_view key, const version& v) {
    output_archive archive{out};
    archive << kind_of(v);
    archive << static_cast<std::uint32_t>(key.size());
    archive.save_binary(key.data(), key.size());
    archive << (v.mod_revision > from_.certain ? from_.state.revision : v.mod_revision);
    if (!v.tombstone()) {
      const bool created_anew = v.create_revision > from_.certain;
      archive << (created_anew ? from_.state.revision : v.create_revision);
      archive << (created_anew ? std::uint64_t{1} : v.number()) << v.type();
      write_value(archive, &v == sealed_ ? no_value : v.value);
      if (v.end()) archive << v.end().bits();
    }
    ++records_;
    sealed_ = v.mod_revision == from_.readable ? history_.next : nullptr;
    if ((from_.model.id || from_.collections.has_models()) && !is_hashed_ && key != last_key_) {
      last_key_ = key;
      if (auto* e = from_.embedding_of(key, v)) {
        write(out, snapshot_record::stored_embedding, e->outcome);
        write_value(archive, e->vectors);
      }
    }
    return out.size() + left_out_ < bytes_max;
  });
  if (history_.done) at_ = part::orders;
}

void chunk_encoder::write_key_orders(std::string& out, std::size_t bytes_max) {
  while (out.size() < bytes_max) {
    const auto* order = from_.keys->orders().first_after(std::max(last_order_, from_.oldest));
    if (!order || order->revision > from_.newest) {
      at_ = from_.state.level >= levels::compaction_records ? part::compaction : part::end;
      return;
    }
    write(out, snapshot_record::write_order, order->revision, order->positions);
    last_order_ = order->revision;
  }
}

/// Nodes free compacted tombstones at different times, but never beyond the floor of an open view.
void chunk_encoder::write_compaction(std::string& out) {
  constexpr std::size_t versions_in_a_step = 20'000;
  summarized_ = from_.keys->add_deletions(from_.deletions, summarized_, from_.floor, versions_in_a_step);
  if (summarized_ < from_.floor) return;
  for (const auto& cell : from_.keys->deletions().cells())
    from_.deletions.add(cell);
  write(out, snapshot_record::compaction,
        compaction_record{from_.compacted_by_client, from_.deletions.unknown_until(), from_.deletions.cells(),
                          from_.readable > from_.oldest});
  at_ = part::end;
}

void chunk_encoder::write_end(std::string& out) {
  write(out, snapshot_record::end, end_record{records_});
  at_ = part::done;
}

} // namespace troupe::storage
