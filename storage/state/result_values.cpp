#include "storage/state/result_values.hpp"

namespace troupe::storage {

void for_each_value(command_result& result, const std::function<void(blob&)>& visit) {
  for (const auto& one : result.results)
    shows_value(one, [&](const key_value& shown) {
      // The operations give their values only as constants, but the result is not constant.
      visit(const_cast<blob&>(shown.value));
      return false;
    });
}

std::size_t bytes_on_disk(const command_result& result) {
  std::size_t bytes = 0;
  for (const auto& one : result.results)
    shows_value(one, [&](const key_value& shown) {
      if (shown.value.is_handle()) bytes += shown.value.size();
      return false;
    });
  return bytes;
}

} // namespace troupe::storage
