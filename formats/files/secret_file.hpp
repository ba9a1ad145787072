#pragma once

// Files whose first line is a password, a token or an API key. No error shows their content.

#include "base/result.hpp"
#include "formats/files/byte_source.hpp"

#include <string>

namespace troupe::files {

inline constexpr std::size_t secret_line_bytes_max = std::size_t{64} << 10;

/// The first line, which is not empty. Blanks belong to a password.
result<std::string> read_password(byte_source from);

/// The first line without the blanks around it, which is not empty.
result<std::string> read_token(byte_source from);

/// As read_token(), and only blank lines may follow.
result<std::string> read_sole_token(byte_source from);

} // namespace troupe::files
