#include "node/recover_replay.hpp"

#include "storage/log/log_reader.hpp"

namespace troupe {

namespace {

/// Calls apply(entry) for the entries of the log up to `last`.
template <class Apply>
result<void> replay(const surveyed_folder& f, opened_data& data, index_t last, Apply apply) {
  constexpr std::size_t read_bytes = 4U << 20;
  auto& state = *data.state;
  storage::log_reader log{*f.files, data.log->map(), storage::wal_options{}.record_bytes_max};
  while (state.applied() < last) {
    const auto entries = log.read(state.applied() + 1, last, read_bytes);
    if (!entries) return entries.error();
    for (const auto& e : *entries) {
      if (!state.can_apply(e))
        return error{errc::foreign,
                     f.path + ": entry " + std::to_string(e.index.value) +
                         " of the log was written by a later version; use that one's troupe-recover"};
      apply(e);
    }
    while (state.compact_some(1'000)) {
    }
    if (auto relieved = state.relieve_values(); !relieved) return relieved;
  }
  return {};
}

/// Returns the keys that have lost a value or vectors, or may have, as the snapshot has them. Only its values
/// can be lost, since the log has the later ones.
result<std::vector<storage::key_change>> wanted_items_of(const surveyed_folder& damaged) {
  const auto data = open_for_reading(damaged);
  if (!data) return data.error();
  std::vector<storage::key_change> items;
  auto keys = damaged.losses.read_in_vain;
  keys.insert(damaged.losses.keys.begin(), damaged.losses.keys.end());
  keys.insert(damaged.losses.vectors.begin(), damaged.losses.vectors.end());
  for (const auto& key : keys)
    if (auto item = data->state->current(key); item.exists) items.push_back(std::move(item));
  return items;
}

/// Takes what the other directory has for the same keys, as near as it can to the entry of that snapshot.
result<void> add_copies(const surveyed_folder& other, const std::vector<storage::key_change>& wanted,
                        surveyed_folder& damaged) {
  auto data = open_for_reading(other);
  if (!data) return data.error();
  auto& state = *data->state;
  const auto apply = [&](const entry& e) { state.apply(e); };
  if (auto applied = replay(other, *data, std::min(damaged.snapshot.index, other.last), apply); !applied)
    return applied;
  const auto offer = [&](const blob& own, const blob& copy) {
    if (own.is_handle()) damaged.copies.emplace(value_handle::of(own).number, copy);
  };
  for (const auto& own : wanted) {
    const auto theirs = state.current(own.key);
    if (theirs.exists) offer(own.value, theirs.value);
    if (own.embedding && theirs.embedding) offer(own.embedding->vectors, theirs.embedding->vectors);
    if (theirs.mod_revision == own.mod_revision) continue;
    for (const auto& earlier : state.run(get_query{own.key, own.mod_revision}).items)
      offer(own.value, earlier.value);
  }
  return {};
}

} // namespace

result<opened_data> open_for_reading(const surveyed_folder& f) {
  open_data_options options;
  options.folder = f.path;
  options.self = f.node;
  options.segment_bytes = recovery_segment_bytes;
  options.also_lost_log = true;
  options.spilled = f.spilled;
  auto opened = open_data(*f.files, options);
  if (auto* why = std::get_if<cannot_start>(&opened))
    return error{why->code == exit_code::storage ? errc::corrupt : errc::foreign, why->why};
  return std::move(std::get<opened_data>(opened));
}

result<value_losses> apply_all(const surveyed_folder& f, opened_data& data) {
  std::optional<value_salvage> salvage;
  if (data.salvaged) {
    data.salvaged->use_copies(f.copies);
    if (auto checked = salvage.emplace(*data.state, *data.salvaged).check_start(data.folder.value_folder());
        !checked)
      return checked.error();
  }
  const auto apply = [&](const entry& e) {
    if (salvage)
      salvage->apply(e);
    else
      data.state->apply(e);
  };
  if (auto applied = replay(f, data, f.last, apply); !applied) return applied.error();
  return salvage ? salvage->finish() : value_losses{};
}

result<void> apply_as_surveyed(const surveyed_folder& f, opened_data& data) {
  const auto losses = apply_all(f, data);
  if (!losses) return losses.error();
  if (losses->keys == f.losses.keys && losses->vectors == f.losses.vectors) return {};
  return error{errc::io_error,
               f.path + ": other values are unreadable now; copy the directory to another disk"};
}

result<bool> copy_lost_values(std::vector<surveyed_folder>& folders, std::size_t chosen) {
  auto& damaged = folders.at(chosen);
  auto& losses = damaged.losses;
  if (folders.size() == 1 || (losses.keys.empty() && losses.vectors.empty() && !losses.first_guessed))
    return false;
  const auto wanted = wanted_items_of(damaged);
  if (!wanted) return wanted.error();
  for (const auto& other : folders)
    if (auto added = &other == &damaged ? result<void>{} : add_copies(other, *wanted, damaged); !added)
      return added.error();
  auto data = open_for_reading(damaged);
  auto left = data ? apply_all(damaged, *data) : data.error();
  if (!left) return left.error();
  // The directory itself is as damaged as before.
  left->damage = std::move(losses.damage);
  left->stops_at = losses.stops_at;
  losses = *std::move(left);
  return true;
}

} // namespace troupe
