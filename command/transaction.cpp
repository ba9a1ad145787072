#include "command/transaction.hpp"

#include <algorithm>

namespace troupe {

format_version transaction::format() const {
  auto highest = command_format_version;
  for (const auto& c : compares)
    highest = std::max(highest, c.format());
  for_each_operation(*this, [&](const auto& op) { highest = std::max(highest, op.format()); });
  return highest;
}

bool transaction::may_grow() const {
  return any_operation(*this, [](const auto& op) { return op.may_grow(); });
}

} // namespace troupe
