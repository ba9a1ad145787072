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

/// Only the values of a snapshot can be lost, since the log has the later ones. So it takes the values that
/// the other directory has for the same keys, as near as it can to that entry.
result<void> add_copies(const surveyed_folder& other, surveyed_folder& damaged) {
  auto data = open_for_reading(other);
  if (!data) return data.error();
  auto& state = *data->state;
  const auto apply = [&](const entry& e) { state.apply(e); };
  if (auto applied = replay(other, *data, std::min(damaged.snapshot.index, other.last), apply); !applied)
    return applied;
  for (const auto* keys : {&damaged.losses.keys, &damaged.losses.vectors, &damaged.losses.read_in_vain})
    for (const auto& key : *keys)
      for (auto& item : state.scan({key, key + '\0'}, 1).items) {
        damaged.copies.push_back(std::move(item.value));
        if (item.embedding) damaged.copies.push_back(item.embedding->vectors);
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

result<std::size_t> copy_lost_values(std::vector<surveyed_folder>& folders, std::size_t chosen) {
  auto& damaged = folders.at(chosen);
  auto& losses = damaged.losses;
  const auto lost = losses.keys.size() + losses.vectors.size();
  if (folders.size() == 1 || (lost == 0 && !losses.first_guessed)) return std::size_t{0};
  for (const auto& other : folders)
    if (auto added = &other == &damaged ? result<void>{} : add_copies(other, damaged); !added)
      return added.error();
  auto data = open_for_reading(damaged);
  auto left = data ? apply_all(damaged, *data) : data.error();
  if (!left) return left.error();
  // The directory itself is as damaged as before.
  left->damage = std::move(losses.damage);
  left->stops_at = losses.stops_at;
  losses = *std::move(left);
  return lost - std::min(lost, losses.keys.size() + losses.vectors.size());
}

} // namespace troupe
