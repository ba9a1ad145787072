#include "command/codec.hpp"

#include "command/command_archive.hpp"

#include <algorithm>
#include <numeric>

namespace troupe {

namespace {

/// No batch begins with this byte.
constexpr char token_mark = 0;

template <class T>
std::string encode_batch(const T& batch, feature_level level) {
  std::string out(1, static_cast<char>(batch_format_version + level));
  encode_to(out, batch, level);
  return out;
}

error unknown_version(std::string_view what, std::uint8_t version) {
  return {errc::foreign, std::string(what) + ": unknown format version " + std::to_string(version)};
}

template <class T>
result<T> decode_batch(std::string_view bytes, std::string_view what, feature_level oldest) {
  if (bytes.empty()) return error{errc::corrupt, std::string(what) + ": empty"};
  auto version = static_cast<std::uint8_t>(bytes[0]);
  if (version < batch_format_version + oldest || version > batch_format_version + feature_level_newest)
    return unknown_version(what, version);
  return decode<T>(bytes.substr(1), what, version - batch_format_version);
}

/// With the version byte, without an author.
std::size_t size_in_format(const command& c, format_version version) {
  return 1 + archived_size(c, level_of_format(version));
}

/// Returns about the size of the encoding. Most commands are a single put, for which counting is not worth
/// its time.
std::size_t size_to_reserve(const command& c, format_version version) {
  constexpr std::size_t other_bytes = 128;
  const auto* t = std::get_if<transaction>(&c.body);
  const auto* put = t ? t->single_put() : nullptr;
  return put ? put->key.size() + put->value.size() + other_bytes : size_in_format(c, version);
}

/// Every node decodes every entry. With a single return, the command is not moved once more.
result<command> decode_in_format(std::string_view bytes, format_version version, caller_id author) {
  auto c = decode<command>(bytes, "command", level_of_format(version));
  if (c && format_of(*c) != version)
    c = error{errc::corrupt, "command: not of format version " + std::to_string(version)};
  if (c) c->author = author;
  return c;
}

} // namespace

std::size_t encoded_size(const command& c) {
  return (c.author ? author_bytes : 0) + size_in_format(c, format_of(c));
}

std::size_t encoded_size(const operation& op) {
  return archived_size(op);
}

blob encode_command(const command& c) {
  const auto version = format_of(c);
  std::string out;
  out.reserve(size_to_reserve(c, version));
  out.push_back(static_cast<char>(version));
  encode_to(out, c, level_of_format(version));
  return c.author ? with_author(out, c.author) : blob{out};
}

blob with_author(std::string_view command, caller_id author) {
  std::string out;
  out.reserve(author_bytes + command.size());
  out.push_back(static_cast<char>(command_format_version_author));
  encode_to(out, author);
  return blob{out.append(command)};
}

result<command> decode_command(std::string_view bytes) {
  caller_id author;
  if (bytes.starts_with(static_cast<char>(command_format_version_author))) {
    if (bytes.size() >= author_bytes) std::memcpy(&author.value, bytes.data() + 1, sizeof author.value);
    if (!author) return error{errc::corrupt, "command: without the author it should have"};
    bytes.remove_prefix(author_bytes);
  }
  if (bytes.size() > limits::command_bytes_max) return error{errc::corrupt, "command: too large"};
  if (bytes.empty()) return error{errc::corrupt, "command: empty"};
  auto version = static_cast<std::uint8_t>(bytes[0]);
  if (version > command_format_version_newest) return unknown_version("command", version);
  return decode_in_format(bytes.substr(1), version, author);
}

namespace {

/// The level of a raise_feature_level; nothing for other commands and for invalid bytes.
std::optional<feature_level> level_raised_to(std::string_view command) {
  if (command.empty() || command[0] != static_cast<char>(command_format_version_level)) return std::nullopt;
  auto c = decode_command(command);
  auto* raise = c ? std::get_if<raise_feature_level>(&c->body) : nullptr;
  return raise ? std::optional{raise->level} : std::nullopt;
}

} // namespace

feature_level level_needed(std::string_view command) {
  auto version = command.empty() ? std::uint8_t{0} : static_cast<std::uint8_t>(command[0]);
  if (version == command_format_version_level) return level_raised_to(command).value_or(feature_level_first);
  // A later version may have written the command behind the author.
  if (version == command_format_version_author && command.size() > author_bytes)
    version = std::max(version, static_cast<std::uint8_t>(command[author_bytes]));
  return level_of_format(version);
}

bool raises_level(std::string_view command) {
  return level_raised_to(command).has_value();
}

namespace {

/// Whether the first operation of an encoded transaction writes. True also for bytes that are none.
bool begins_with_write(std::string_view bytes, feature_level level) {
  try {
    input_archive ar{bytes, level};
    std::uint32_t count{};
    for (ar& count; count > 0; --count) {
      compare skipped;
      ar& skipped;
    }
    ar& count;
    if (count == 0) return false;
    if (next_holds<put_operation, operation>(ar)) return true;
    transaction first;
    ar& first.success.emplace_back();
    return !first.only_reads();
  } catch (const archive_error&) {
    return true;
  }
}

} // namespace

std::optional<transaction> read_only_transaction(std::string_view command) {
  // After the version: no session, no idempotency key, the first alternative.
  constexpr std::string_view plain_transaction{"\0\0\0", 3};
  if (command.empty() || !command.substr(1).starts_with(plain_transaction)) return std::nullopt;
  const auto level = level_of_format(static_cast<format_version>(command[0]));
  if (begins_with_write(command.substr(1 + plain_transaction.size()), level)) return std::nullopt;
  auto decoded = decode_command(command);
  auto* t = decoded && !decoded->author ? std::get_if<transaction>(&decoded->body) : nullptr;
  if (!t || !t->only_reads()) return std::nullopt;
  return std::move(*t);
}

std::string encode_requests(const std::vector<request>& batch, feature_level level) {
  return encode_batch(batch, level);
}
result<std::vector<request>> decode_requests(std::string_view bytes) {
  return decode_batch<std::vector<request>>(bytes, "requests", feature_level_first);
}

std::vector<std::uint64_t> request_ids(std::string_view bytes) {
  constexpr std::size_t header_bytes = 1 + sizeof(std::uint32_t) + sizeof(std::uint64_t);
  constexpr std::size_t request_bytes_min = sizeof(request::id) + sizeof(request::timeout_ms) + 1;
  if (bytes.size() < header_bytes) return {};
  input_archive header{bytes.substr(1)};
  std::uint32_t count{};
  std::uint64_t first{};
  header& count& first;
  std::vector<std::uint64_t> ids(std::min<std::size_t>(count, bytes.size() / request_bytes_min));
  std::iota(ids.begin(), ids.end(), first);
  return ids;
}

std::string with_token(std::string_view token, std::string_view requests) {
  return std::string{token_mark, static_cast<char>(token.size())}.append(token).append(requests);
}

std::optional<std::string_view> take_token(std::string_view& requests) {
  if (requests.size() < 2 || requests[0] != token_mark) return std::nullopt;
  const auto token = requests.substr(2, static_cast<std::uint8_t>(requests[1]));
  requests.remove_prefix(2 + token.size());
  return token;
}

std::string encode_answers(const std::vector<answer>& batch, feature_level level) {
  return encode_batch(batch, level);
}
result<std::vector<answer>> decode_answers(std::string_view bytes) {
  return decode_batch<std::vector<answer>>(bytes, "answers", client_level_oldest);
}

namespace {

/// Begins a result that is encoded at levels::rich_transactions. No outcome has this number.
constexpr char rich_result_mark = '\xff';

/// Whether the first encoding of results would lose something.
bool is_rich(const command_result& r) {
  return std::ranges::any_of(r.results, [](const operation_result& one) {
    if (const auto* got = std::get_if<get_result>(&one)) return got->found && got->found->lease;
    return shows_value(one, [](const key_value&) { return true; });
  });
}

} // namespace

std::string encode_result(const command_result& r) {
  if (!is_rich(r)) return encode(r);
  std::string out(1, rich_result_mark);
  encode_to(out, r, levels::rich_transactions);
  return out;
}
std::size_t encoded_size(const command_result& r) {
  return is_rich(r) ? 1 + archived_size(r, levels::rich_transactions) : archived_size(r);
}
result<command_result> decode_result(std::string_view bytes) {
  const bool marked = bytes.starts_with(rich_result_mark);
  auto r = marked ? decode<command_result>(bytes.substr(1), "command result", levels::rich_transactions)
                  : decode<command_result>(bytes, "command result");
  if (r && is_rich(*r) != marked) return error{errc::corrupt, "command result: not in its own encoding"};
  return r;
}

} // namespace troupe
