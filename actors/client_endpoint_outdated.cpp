#include "actors/client_endpoint_outdated.hpp"

#include "command/codec.hpp"

#include <cstdint>

namespace troupe {

namespace {

bool opens_session(const request& r) {
  const auto* write = std::get_if<write_request>(&r.body);
  if (!write) return false;
  const auto decoded = decode_command(write->command.view());
  return decoded && std::holds_alternative<open_session>(decoded->body);
}

answer answer_to_outdated(const request& r) {
  if (!opens_session(r))
    return {r.id, refusal{refusal_kind::invalid, 0,
                          "this client is too old: the node does not serve the protocol version of troupe "
                          "0.1.0; upgrade the client"}};
  // The client repeats a refused session until its timeout, but reports a refused write at once. No cluster
  // has a session with this number.
  command_result opened;
  opened.session = session_id{UINT64_MAX};
  return {r.id, opened};
}

} // namespace

result<std::vector<answer>> refuse_outdated_client(std::string requests) {
  if (!requests.starts_with(static_cast<char>(batch_format_version)))
    return error{errc::foreign, "requests: not of the version that the client has announced"};
  // But for this byte, its requests are those of the first feature level.
  requests.front() = static_cast<char>(batch_format_version + feature_level_first);
  const auto decoded = decode_requests(requests);
  if (!decoded) return decoded.error();
  std::vector<answer> answers;
  answers.reserve(decoded->size());
  for (const auto& r : *decoded)
    answers.push_back(answer_to_outdated(r));
  return answers;
}

} // namespace troupe
