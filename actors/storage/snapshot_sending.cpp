#include "actors/storage/snapshot_sending.hpp"

#include "values/value_cache.hpp"

namespace troupe {

storage::snapshot_source* snapshot_sending::source_for(index_t wanted) {
  auto& sources = open_.sources;
  if (const auto found = sources.find(wanted); found != sources.end()) return &found->second;
  if (!kept_.newest()) return nullptr;
  const auto newest = kept_.newest()->meta.index;
  if (const auto found = sources.find(newest); found != sources.end()) return &found->second;
  auto source = storage::snapshot_source::open(ctx_.files, kept_.newest()->path, ctx_.memory->values);
  if (!source) {
    kept_.read_failed(newest, source.error());
    return nullptr;
  }
  if (sources.size() >= storage::snapshots_kept) sources.erase(sources.begin());
  return &sources.emplace(newest, std::move(*source)).first->second;
}

void snapshot_sending::send_piece(const raft::snapshot_request& asked) {
  checks_since_piece_ = 0;
  snapshot_piece piece{asked, false, {}, 0, {}, false};
  if (auto* source = source_for(asked.index)) {
    const auto offset = asked.index == source->info().meta.index ? asked.offset : 0;
    auto bytes = source->read(offset, asked.bytes_max);
    if (!bytes) return kept_.read_failed(source->info().meta.index, bytes.error());
    piece.ok = true;
    piece.meta = source->info().meta;
    piece.total_size = source->info().bytes;
    piece.done = offset + bytes->size() >= piece.total_size;
    piece.bytes = std::move(*bytes);
  }
  ctx_.out.send(std::move(piece));
}

void snapshot_sending::read_backup(const backup_read& asked) {
  const bool begins = asked.request.offset == 0;
  const auto& newest = kept_.newest();
  const auto snapshot =
      begins && newest ? newest->meta.index : open_.backups.snapshot_of(asked.request.transfer);
  auto part = open_.backups.read(ctx_.files, newest, asked.request, asked.silent, ctx_.memory->values);
  // The node can serve all other keys, and `troupe backup` is what its operator is told to try first.
  if (!part && part.error().detail.starts_with(unreadable_value_text)) {
    open_.backups.close(snapshot);
    part = refusal{refusal_kind::not_possible, 0,
                   part.error().detail + "; back up another node, or stop this one and run `troupe recover`"};
  }
  if (!part) {
    kept_.read_failed(snapshot, part.error());
    if (!is_snapshot_damage(part.error())) return;
    part = refusal{refusal_kind::not_possible, 0,
                   "this node's snapshot is damaged, and is being replaced; start again"};
  }
  // An empty part makes the caller ask again.
  if (begins && kept_.is_newest_damaged()) part = backup_part{asked.request.covers, 0, {}};
  std::visit([&](auto& body) { ctx_.out.send(asked.caller, answer{asked.id, std::move(body)}); }, *part);
}

void snapshot_sending::close_unused() {
  constexpr unsigned checks_in_a_minute = 12;
  if (++checks_since_piece_ > checks_in_a_minute && kept_.newest())
    open_.sources.erase(open_.sources.begin(), open_.sources.lower_bound(kept_.newest()->meta.index));
}

} // namespace troupe
