#pragma once

// The cursor of GET /v1/kv. It is opaque to clients and contains all that the next page needs, so nodes keep
// no state between two pages.

#include "base/ids.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace troupe::net {

struct range_cursor {
  revision_t revision; ///< of all pages
  std::string start;   ///< the rest of the range: start <= key < end; an empty end is no bound
  std::string end;
  bool reverse = false;
  std::uint32_t check = 0; ///< range_check() of the first page

  friend bool operator==(const range_cursor&, const range_cursor&) = default;
};

/// A checksum of a range, which detects a cursor that a client sends with the parameters of another range.
std::uint32_t range_check(std::string_view start, std::string_view end, bool reverse);

/// Base64url of a version byte, the members and a CRC-32C. The checksum detects mistakes. Forgery needs no
/// protection, because a cursor gives access to nothing that the client could not read without it.
std::string write_cursor(const range_cursor& cursor);
/// None for text that write_cursor() never returns.
std::optional<range_cursor> read_cursor(std::string_view text);

} // namespace troupe::net
