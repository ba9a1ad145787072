// The body of a frame between two nodes.

#include "messages/peer_protocol.hpp"
#include "messages/slices.hpp"
#include "tests/fuzzing/fuzz_target.hpp"
#include "tests/fuzzing/pieces.hpp"

namespace troupe::fuzzing {

namespace peer_messages_target {
namespace {

/// The input after its first byte is a series of slices.
void join_slices(std::string_view input) {
  constexpr std::size_t bytes_max = 4'096;
  slice_joiner joiner;
  for (pieces in{input.substr(1)}; !in.done();) {
    const auto joined = joiner.add(in.stretch(), bytes_max);
    require(!joined || !*joined || (*joined)->size() <= bytes_max, "a joined batch is within its limit");
  }
}

void run(std::string_view input) {
  if (is_slice(input)) return join_slices(input);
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
} // namespace peer_messages_target

constinit const target peer_messages{"peer_messages", peer_messages_target::run};

} // namespace troupe::fuzzing
