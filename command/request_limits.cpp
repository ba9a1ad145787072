#include "command/request_limits.hpp"

#include "base/excess.hpp"

#include <algorithm>

namespace troupe {

result<blob> encode_checked(const command& proposed, const command_bounds& bounds) {
  if (auto valid = validate(proposed, bounds); !valid) return valid.error();
  auto encoded = encode_command(proposed);
  if (encoded.size() > bounds.command_bytes_max)
    return error{errc::too_large, describe_excess("the command", encoded.size(), bounds.command_bytes_max)};
  return encoded;
}

result<command> decode_checked(std::string_view encoded, const command_bounds& bounds) {
  auto decoded = decode_command(encoded);
  if (!decoded) return decoded;
  if (auto valid = validate(*decoded, bounds); !valid) return valid.error();
  return decoded;
}

void limit_page(read_request& read, const page_limits& limits) {
  if (auto* keys = std::get_if<lease_keys_query>(&read.body))
    keys->limit = std::min(keys->limit, limits.items_max);
  if (auto* range = std::get_if<range_query>(&read.body)) {
    range->limit = std::min(range->limit, limits.items_max);
    range->bytes_max = std::min(range->bytes_max, limits.bytes_max);
  }
}

} // namespace troupe
