#include "command/delete_range.hpp"

#include "command/limits.hpp"
#include "command/query.hpp"

#include <utility>

namespace troupe {

result<delete_range_operation> deletion_of(range_to_delete range) {
  bool bounded = false;
  for (auto* bound : {&range.prefix, &range.start, &range.end}) {
    bounded = bounded || *bound;
    if (*bound && (*bound)->empty() && !range.all)
      return error{
          errc::invalid_argument,
          "prefix, start or end is empty, which sets no limit; nothing was deleted. Set all to allow this"};
  }
  if (!bounded && !range.all)
    return error{errc::invalid_argument,
                 "the range has neither prefix, start nor end; nothing was deleted. Set all to allow this"};
  delete_range_operation deletion{range.start.value_or(""), range.end.value_or("")};
  if (!deletion.end.empty() && deletion.start > deletion.end)
    return error{errc::invalid_argument, "start comes after end"};
  if (range.prefix) narrow_to_prefix(deletion.start, deletion.end, *range.prefix);
  return deletion;
}

std::string describe_range_too_large() {
  return "the range has more than " + std::to_string(limits::deleted_range_keys_max) +
         " keys, or their names have more than " + std::to_string(limits::deleted_range_bytes_max >> 20) +
         " MiB; nothing was applied. Delete it in parts, with start and end";
}

} // namespace troupe
