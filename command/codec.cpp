#include "command/codec.hpp"

#include "command/command_archive.hpp"

#include <algorithm>
#include <limits>
#include <map>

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
result<T> decode_batch(std::string_view bytes, std::string_view what) {
  if (bytes.empty()) return error{errc::corrupt, std::string(what) + ": empty"};
  auto version = static_cast<std::uint8_t>(bytes[0]);
  if (version < batch_format_version + feature_level_first ||
      version > batch_format_version + feature_level_newest)
    return unknown_version(what, version);
  return decode<T>(bytes.substr(1), what, version - batch_format_version);
}

/// Of several operations the highest version counts.
std::uint8_t version_of(const operation& op) {
  if (auto* put = std::get_if<put_operation>(&op))
    return put->end == key_end{} ? command_format_version : command_format_version_end;
  if (auto* add = std::get_if<increment_operation>(&op))
    return add->end == key_end::kept() ? command_format_version_increment : command_format_version_end;
  if (std::holds_alternative<touch_operation>(op)) return command_format_version_end;
  if (std::holds_alternative<delete_range_operation>(op)) return command_format_version_delete_range;
  return std::holds_alternative<put_embedding_operation>(op) ? command_format_version_embedding
                                                             : command_format_version;
}

std::uint8_t version_of(const transaction& t) {
  auto highest = command_format_version;
  for (auto* branch : {&t.success, &t.failure})
    for (auto& op : *branch)
      highest = std::max(highest, version_of(op));
  return highest;
}

/// The level given to the archives: it decides whether puts have an end, and which members a model has.
feature_level archive_level(std::uint8_t version) {
  if (version == command_format_version_level_9) return 9;
  return version == command_format_version_end ? 6 : feature_level_first;
}

} // namespace

bool sets_ends(const transaction& t) {
  return version_of(t) == command_format_version_end;
}

namespace {

std::uint8_t version_of(const command& c) {
  if (auto* t = std::get_if<transaction>(&c.body)) return version_of(*t);
  if (auto* change = std::get_if<access_change>(&c.body))
    return std::holds_alternative<initial_administrator>(change->what) ? command_format_version_level_9
                                                                       : command_format_version_access;
  if (auto* set = std::get_if<set_embedding>(&c.body))
    return set->model.has_text_settings() ? command_format_version_level_9 : command_format_version_embedding;
  if (std::holds_alternative<retry_embeddings>(c.body)) return command_format_version_level_9;
  if (std::holds_alternative<set_memory_alarm>(c.body)) return command_format_version_alarm;
  if (std::holds_alternative<raise_feature_level>(c.body) ||
      std::holds_alternative<hold_feature_level>(c.body))
    return command_format_version_level;
  if (std::holds_alternative<grant_lease>(c.body) || std::holds_alternative<revoke_lease>(c.body) ||
      std::holds_alternative<expire_keys>(c.body))
    return command_format_version_end;
  return command_format_version;
}

} // namespace

blob encode_command(const command& c) {
  std::string out;
  out.reserve(encoded_size(c));
  const auto version = version_of(c);
  out.push_back(static_cast<char>(version));
  encode_to(out, c, archive_level(version));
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
  auto c = decode<command>(bytes.substr(1), "command", archive_level(version));
  if (c && version_of(*c) != version)
    return error{errc::corrupt, "command: not of format version " + std::to_string(version)};
  if (c) c->author = author;
  return c;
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
  if (version < command_format_version_level) return feature_level_first;
  if (version == command_format_version_increment) return 3;
  if (version == command_format_version_delete_range) return 4;
  if (version == command_format_version_end) return 6;
  // A later version may have written the command behind the author.
  if (version == command_format_version_author && command.size() > author_bytes)
    version = std::max(version, static_cast<std::uint8_t>(command[author_bytes]));
  if (version > command_format_version_newest) return std::numeric_limits<feature_level>::max();
  if (version == command_format_version_level_9) return 9;
  if (version >= command_format_version_access) return 7;
  return level_raised_to(command).value_or(feature_level_first);
}

bool raises_level(std::string_view command) {
  return level_raised_to(command).has_value();
}

namespace {

/// Requests that only nodes of level 6 can read.
bool needs_level_6(const request& r) {
  if (const auto* read = std::get_if<read_request>(&r.body))
    return std::holds_alternative<lease_query>(read->body) ||
           std::holds_alternative<lease_keys_query>(read->body);
  return std::holds_alternative<renew_leases_request>(r.body) ||
         std::holds_alternative<watch_request>(r.body);
}

bool asks_for_time_left(const request& r) {
  const auto* read = std::get_if<read_request>(&r.body);
  const auto* leases = read ? std::get_if<lease_query>(&read->body) : nullptr;
  return leases && leases->with_time_left;
}

feature_level level_needed(const request& r) {
  if (asks_for_time_left(r)) return 9;
  if (std::holds_alternative<access_request>(r.body)) return 7;
  if (needs_level_6(r)) return 6;
  const auto* search = std::get_if<search_request>(&r.body);
  if (!search) return feature_level_first;
  // An older node would order by the first key alone, and find nothing for a plain *.
  if (!search->then_by.empty() || search->literal_sort ||
      (search->syntax == search_syntax::plain && search->query == "*"))
    return levels::search_warnings;
  if (search->min_similarity) return 5;
  const bool has_weights =
      std::ranges::any_of(search->fields, [](auto& f) { return f.find('^') != std::string::npos; });
  return search->syntax != search_syntax::query || !search->sort.empty() || has_weights ? 4
                                                                                        : feature_level_first;
}

} // namespace

feature_level level_needed(const std::vector<request>& batch) {
  feature_level needed = feature_level_first;
  for (const auto& r : batch)
    needed = std::max(needed, level_needed(r));
  return needed;
}

std::string encode_requests(const std::vector<request>& batch, std::optional<feature_level> level) {
  return encode_batch(batch, level.value_or(level_needed(batch)));
}
std::vector<std::string> encode_requests_by_level(std::vector<request> batch) {
  std::map<feature_level, std::vector<request>> by_level;
  for (auto& r : batch)
    by_level[level_needed(r)].push_back(std::move(r));
  std::vector<std::string> out;
  for (auto& [level, part] : by_level)
    out.push_back(encode_requests(part, level));
  return out;
}
result<std::vector<request>> decode_requests(std::string_view bytes) {
  return decode_batch<std::vector<request>>(bytes, "requests");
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
  return decode_batch<std::vector<answer>>(bytes, "answers");
}

std::string encode_result(const command_result& r) {
  return encode(r);
}
result<command_result> decode_result(std::string_view bytes) {
  return decode<command_result>(bytes, "command result");
}

} // namespace troupe
