#include "actors/raft/requests/write_summary.hpp"

#include "command/codec.hpp"
#include "command/command_pieces.hpp"

#include <algorithm>
#include <utility>

namespace troupe {

/// The formats before that of range deletions have no operation whose work depends on the state.
bool is_surely_light(std::string_view command) {
  constexpr std::size_t bytes_max = 2 << 10;
  return command.size() <= bytes_max && level_needed(command) < levels::range_deletion;
}

write_summary summary_of(std::string_view encoded, bool has_model, storage::work_t window) {
  write_cost cost{.bytes = encoded.size(), .may_grow = false};
  std::size_t values = 0;
  key_ranges::range keys;
  const auto add = [&]<class Op>(const Op& op) {
    if constexpr (computes_value<Op>) cost.computed_bytes += op.value_bytes_max;
    const auto f = op.footprint();
    if (f.writes != write_kind::value || f.keys.is_range) return;
    if (values++ == 0 || f.keys.start < keys.start) keys.start = f.keys.start;
    if (f.keys.start > keys.end) keys.end = f.keys.start;
  };
  decode_in_pieces(encoded, [&, uncounted_bytes = encoded.size()](const command& piece) mutable {
    const auto work = storage::work_of(piece, std::exchange(uncounted_bytes, 0), has_model);
    cost.work = cost.work && work ? std::optional{*cost.work + *work} : std::nullopt;
    cost.may_grow = cost.may_grow || may_grow(piece);
    if (const auto* t = std::get_if<transaction>(&piece.body)) for_each_operation(*t, add);
    return true;
  });
  // The storage actor would have to decode it once more, only to find it costly.
  constexpr std::size_t estimated_bytes_max = 32 << 10;
  if (!cost.work && encoded.size() > estimated_bytes_max) cost.work = window;
  // A transaction that computes more is rolled back.
  cost.computed_bytes = std::min(cost.computed_bytes, limits::scanned_keys_max * limits::scanned_key_bytes);
  if (values < (encoded.size() >= write_summary::bulk_bytes ? 1 : write_summary::bulk_operations))
    return {cost};
  keys.end += '\0';
  return {cost, std::make_shared<const key_ranges::range>(std::move(keys))};
}

} // namespace troupe
