#include "storage/state/state_machine_memory.hpp"

#include "base/assert.hpp"
#include "command/codec.hpp"
#include "command/limits.hpp"
#include "storage/state/result_values.hpp"

#include <algorithm>

namespace troupe::storage {

namespace {

/// The value of a single counter, the size of a deleted range and a lease are always remembered, like the
/// answer of a single put.
std::size_t bytes_of_number(const command_result& r) {
  if (r.results.size() != 1) return 0;
  auto& only = r.results.front();
  if (std::holds_alternative<lease_result>(only)) return sizeof(lease_result);
  const bool counted =
      std::holds_alternative<increment_result>(only) || std::holds_alternative<delete_range_result>(only);
  return counted ? sizeof(std::uint64_t) : 0;
}

} // namespace

blob remember(const command_result& r, std::size_t bytes_left) {
  const auto small = limits::small_result_bytes + bytes_of_number(r);
  const auto allowed = std::max(small, bytes_left);
  const auto bytes_max = std::min(limits::remembered_result_bytes_max, allowed);
  const auto on_disk = bytes_on_disk(r);
  if (on_disk == 0 && encoded_size(r) <= bytes_max) return blob{encode_result(r)};
  if (on_disk != 0 && on_disk <= bytes_max) {
    auto loaded = r;
    for_each_value(loaded, [](blob& value) { value = value.loaded(); });
    return remember(loaded, bytes_left);
  }
  command_result without = {.code = r.code,
                            .replayed = r.replayed,
                            .truncated = r.truncated || !r.results.empty(),
                            .succeeded = r.succeeded,
                            .revision = r.revision,
                            .session = r.session,
                            .results = {}};
  return blob{encode_result(without)};
}

command_result recall(const blob& remembered) {
  auto r = decode_result(remembered.view());
  TROUPE_ASSERT(r, "a remembered result was checked when it was made or loaded");
  r->replayed = true;
  return std::move(*r);
}

} // namespace troupe::storage
