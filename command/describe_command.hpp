#pragma once

#include <string>
#include <string_view>

namespace troupe {

/// Describes an encoded command for the log of slow requests. Of a transaction it says how many operations it
/// has, and its first key. It shows no value.
std::string describe_briefly(std::string_view command);

} // namespace troupe
