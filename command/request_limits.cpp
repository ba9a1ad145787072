#include "command/request_limits.hpp"

#include "base/excess.hpp"

#include <algorithm>

namespace troupe {

namespace {

bool allows_more(const command& c, std::size_t value_bytes_max) {
  const auto* t = std::get_if<transaction>(&c.body);
  return t && any_operation(*t, [&]<class Op>(const Op& op) {
           if constexpr (computes_value<Op>)
             return op.value_bytes_max > value_bytes_max;
           else
             return false;
         });
}

void lower_value_limits(transaction& t, std::size_t value_bytes_max) {
  const auto lower = [&]<class Op>(Op& op) {
    if constexpr (std::same_as<Op, transaction>)
      lower_value_limits(op, value_bytes_max);
    else if constexpr (computes_value<Op>)
      op.value_bytes_max =
          static_cast<std::uint32_t>(std::min<std::size_t>(op.value_bytes_max, value_bytes_max));
  };
  for (auto* branch : {&t.success, &t.failure})
    for (auto& op : *branch)
      std::visit(lower, op);
}

} // namespace

result<blob> encode_checked(const command& proposed, const command_bounds& bounds) {
  if (allows_more(proposed, bounds.value_bytes_max)) {
    auto lowered = proposed;
    lower_value_limits(std::get<transaction>(lowered.body), bounds.value_bytes_max);
    return encode_checked(lowered, bounds);
  }
  if (auto valid = validate(proposed, bounds); !valid) return valid.error();
  auto encoded = encode_command(proposed);
  if (encoded.size() > bounds.command_bytes_max)
    return error{errc::too_large, describe_excess("the command", encoded.size(), bounds.command_bytes_max)};
  return encoded;
}

result<command> decode_checked(blob& encoded, const command_bounds& bounds) {
  auto decoded = decode_command(encoded.view());
  if (!decoded) return decoded;
  if (allows_more(*decoded, bounds.value_bytes_max)) {
    lower_value_limits(std::get<transaction>(decoded->body), bounds.value_bytes_max);
    encoded = encode_command(*decoded);
  }
  if (auto valid = validate(*decoded, bounds); !valid) return valid.error();
  return decoded;
}

void limit_page(read_request& read, const page_limits& limits) {
  if (auto* keys = std::get_if<lease_keys_query>(&read.body))
    keys->limit = std::min(keys->limit, limits.items_max);
  const auto limit = [&](auto* page) {
    if (!page) return;
    page->limit = std::min(page->limit, limits.items_max);
    page->bytes_max = std::min(page->bytes_max, limits.bytes_max);
  };
  limit(std::get_if<range_query>(&read.body));
  limit(std::get_if<directory_query>(&read.body));
  limit(std::get_if<versions_query>(&read.body));
}

} // namespace troupe
