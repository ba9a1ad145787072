// The body of a frame between two nodes.

#include "messages/peer_protocol.hpp"
#include "tests/fuzzing/fuzz_target.hpp"

namespace troupe::fuzzing {

namespace {

void run(std::string_view input) {
  memory_bound bound{input.size()};
  auto decoded = decode_peer_messages(input);
  if (!decoded) {
    const bool later = !input.empty() && static_cast<std::uint8_t>(input[0]) > feature_level_newest;
    require(decoded.error().code == (later ? errc::foreign : errc::corrupt),
            "damage is told from a later feature level");
    return;
  }
  require(encode_peer_messages(*decoded, static_cast<std::uint8_t>(input[0])) == input,
          "nothing has two encodings");
}

} // namespace

constinit const target peer_messages{"peer_messages", run};

} // namespace troupe::fuzzing
