#pragma once

// Reads an encoded command without having all of it in memory. Decoding a bulk of many megabytes as a whole
// takes several times as long, because most of that time goes into touching fresh memory.

#include "command/command.hpp"

#include <functional>
#include <string_view>

namespace troupe {

/// A command of up to so many bytes is one piece.
inline constexpr std::size_t whole_command_bytes_max = 64 << 10;

/// Calls `use` with each piece of the command, until it returns false. A larger transaction comes as several
/// commands, each with some of its compares or of the operations of one branch, in their order. A nested
/// transaction is not divided.
///
/// Returns false if it meets bytes that are no command. It need not notice all that decode_command() refuses,
/// so it suits only questions about what a command might do.
bool decode_in_pieces(std::string_view encoded, const std::function<bool(const command&)>& use);

/// Whether the body of an encoded command is a `Body`, in whichever format version. Reads only the bytes
/// before the body, so decode_command() may still refuse it. It exists for access_change,
/// collection_change and hold_feature_level.
template <class Body>
bool has_body(std::string_view encoded);

} // namespace troupe
