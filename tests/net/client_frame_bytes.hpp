#pragma once

// Frames of CAF's protocol as a client sends them, for the tests and the fuzzer of
// net/peers/client_frames.hpp.

#include "base/assert.hpp"
#include "messages/type_ids.hpp"
#include "net/peers/client_frames.hpp"

#include <caf/all.hpp>
#include <caf/io/basp/header.hpp>

namespace troupe::net::test {

class client_frame_bytes {
public:
  static constexpr caf::actor_id endpoint = 7;

  client_frames new_filter() { return {system, server, endpoint}; }

  std::string bytes_of(auto... values) {
    std::vector<char> out;
    const auto failed = caf::binary_serializer{system, out}(values...);
    TROUPE_ASSERT(!failed, "the types of these values are announced");
    return {out.begin(), out.end()};
  }
  std::string message_of(auto value) {
    return bytes_of(std::vector<caf::strong_actor_ptr>{}, caf::make_message(value));
  }
  std::string header_of(caf::io::basp::message_type type, const std::string& payload,
                        caf::actor_id receiver = endpoint) {
    return bytes_of(caf::io::basp::header{type, flags, static_cast<std::uint32_t>(payload.size()),
                                          caf::make_message_id().integer_value(), sender, receiver});
  }

  const caf::node_id server = caf::make_node_id(1, caf::node_id::default_data::host_id_type{1});
  const caf::node_id client = caf::make_node_id(2, caf::node_id::default_data::host_id_type{2});
  caf::actor_id sender = 1;
  std::uint8_t flags = 0;

private:
  static caf::actor_system_config& without_threads(caf::actor_system_config& config) {
    announce_network_messages(config);
    return config.set("scheduler.policy", caf::atom("testing"));
  }
  caf::actor_system_config config_;

public:
  caf::actor_system system{without_threads(config_)};
};

} // namespace troupe::net::test
