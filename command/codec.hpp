#pragma once

// The binary encoding of the values in this folder. docs/internals/formats.md describes the bytes.

#include "base/result.hpp"
#include "command/format_version.hpp"
#include "command/request.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace troupe {

inline constexpr std::size_t author_bytes = 1 + sizeof(caller_id);
/// The first byte of every encoded batch of requests or answers is this plus the feature level of its
/// encoding.
inline constexpr std::uint8_t batch_format_version = 4;

/// Encodes a command for the log. Does not check limits: validate() does.
blob encode_command(const command& c);
/// Adds the author to an encoded command without decoding it. The result may exceed limits::command_bytes_max
/// by author_bytes. Precondition: the author is not anonymous.
blob with_author(std::string_view command, caller_id author);
/// The size of encode_command's result, computed without encoding.
std::size_t encoded_size(const command& c);
/// The part of one operation in a command of the first format version.
std::size_t encoded_size(const operation& op);
/// errc::foreign for a command of a later version; errc::corrupt for other bytes that encode_command does not
/// produce, and for commands beyond the hard limits of command/limits.hpp.
result<command> decode_command(std::string_view bytes);
/// The feature level that a node needs to apply this encoded command; above feature_level_newest if only a
/// later build can. Invalid bytes need the first level, since every node refuses them alike. Reads the first
/// byte, and the rest only if the command concerns the feature level.
feature_level level_needed(std::string_view command);
/// Whether the command is a raise_feature_level.
bool raises_level(std::string_view command);

/// The transaction in an encoded command, if it needs no log entry: it only reads, and has neither session,
/// idempotency key nor author. Most writes are recognised without decoding a value.
std::optional<transaction> read_only_transaction(std::string_view command);

/// Checks a command against the limits. errc::too_large or errc::invalid_argument with a sentence that names
/// the key; empty keys are invalid.
result<void> validate(const command& c, const command_bounds& bounds);

/// Encodes requests for a node that knows this level. A node drops a batch of a level that it does not know.
std::string encode_requests(const std::vector<request>& batch, feature_level level = client_level_oldest);
/// Reads a batch of any level that this build knows. A client of 0.7.0 asks for the status at the first
/// level, and goes on at level 24 until the node has answered. errc::foreign for a batch of another version.
result<std::vector<request>> decode_requests(std::string_view bytes);
/// The ids in a batch of any release, for refusing a client that is too old. Only the first can be
/// read, and the others are counted up from it, as clients number their requests.
std::vector<std::uint64_t> request_ids(std::string_view bytes);
/// Puts a token, of at most 255 bytes, before an encoded batch of requests.
std::string with_token(std::string_view token, std::string_view requests);
/// Removes the token from the front of such bytes, and returns it; nothing if they have none.
std::optional<std::string_view> take_token(std::string_view& requests);
/// Encodes answers for a client that has announced this level. Below client_level_oldest it can read only
/// refusals.
std::string encode_answers(const std::vector<answer>& batch, feature_level level = feature_level_newest);
/// errc::foreign for a batch below client_level_oldest, or of another version.
result<std::vector<answer>> decode_answers(std::string_view bytes);

/// Encoding of results in the session table and in snapshots.
std::string encode_result(const command_result& r);
/// The size of encode_result's result, computed without encoding.
std::size_t encoded_size(const command_result& r);
result<command_result> decode_result(std::string_view bytes);

} // namespace troupe
