#pragma once

// For `serialize` functions, which need nothing else of base/archive.hpp.

#include <stdexcept>

namespace troupe {

/// Thrown inside an input archive on bytes that no output archive writes; decode() turns it into
/// errc::corrupt.
struct archive_error : std::runtime_error {
  using std::runtime_error::runtime_error;
};
/// Thrown inside an input archive on a format that only a later build knows. The bytes are not damaged;
/// decode() turns it into errc::foreign.
struct newer_format_error : archive_error {
  using archive_error::archive_error;
};

} // namespace troupe
