#pragma once

// Times as RFC 3339 writes them, and as databases print them.

#include <cstdint>
#include <optional>
#include <string_view>

namespace troupe {

/// Microseconds since 1970 of "2024-06-01", "2024-06-01T12:30:00Z", "2024-06-01 12:30:00.25+02:00". Seconds
/// may be left out, and the zone may be "+02", "+0200" or "UTC", also after a space; without one the time is
/// UTC. A name may follow the offset, as in "+02:00[Europe/Paris]" and "+0200 CEST". With a zone, it also
/// reads "20240601T123000Z", and the times of mail, HTTP and JavaScript's Date.toString(). Nothing for other
/// texts and for days that do not exist. A leap second counts as the second after it.
std::optional<std::int64_t> parse_rfc3339(std::string_view text);

} // namespace troupe
