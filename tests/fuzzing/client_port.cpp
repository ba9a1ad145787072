// The bytes of one connection to the client port. What the filter passes is decoded as CAF decodes it.

#include "tests/fuzzing/fuzz_target.hpp"
#include "tests/fuzzing/pieces.hpp"
#include "tests/net/client_frame_bytes.hpp"

namespace troupe::fuzzing {

namespace client_port_target {
namespace {

using enum caf::io::basp::message_type;
using verdict = net::client_frames::verdict;

/// Checks the frames that reach CAF on one connection.
class passed_frames {
public:
  explicit passed_frames(net::test::client_frame_bytes& port) : port_(port) {}

  void check(std::string_view head, std::string_view payload) {
    caf::io::basp::header h{};
    require(decodes(head, h) && h.payload_len == payload.size(), "filter and CAF agree where a frame ends");
    if (h.operation == heartbeat) return;
    caf::node_id from, to;
    if (h.operation == client_handshake) {
      require(decodes(payload, from) && from && from != port_.server, "a handshake names another node");
      require(!client_ || client_ == from, "a connection speaks for one client");
      client_ = from;
      return;
    }
    require(static_cast<bool>(client_), "the handshake comes first");
    if (h.operation == direct_message) return check_message(h, payload);
    caf::error why;
    require(h.operation == monitor_message ? h.dest_actor == port_.endpoint && decodes(payload, from, to)
                                           : h.operation == down_message && decodes(payload, from, to, why),
            "besides, a client only monitors the endpoint and reports the end of its actors");
    require(from == client_ && to == port_.server, "nothing is routed");
  }

private:
  bool decodes(std::string_view bytes, auto&... values) {
    return !caf::binary_deserializer{port_.system, bytes.data(), bytes.size()}(values...);
  }
  void check_message(const caf::io::basp::header& h, std::string_view payload) {
    require(h.dest_actor == port_.endpoint && h.flags == 0, "only the endpoint gets messages");
    std::vector<caf::strong_actor_ptr> stages;
    caf::message content;
    if (!decodes(payload, stages, content)) return;
    require(stages.empty() && content.match_elements<client_requests>(), "a message has requests only");
  }

  net::test::client_frame_bytes& port_;
  caf::node_id client_;
};

void run(std::string_view input) {
  // Never destroyed: an actor system has to end before the thread-local variables of CAF, and statics end
  // later.
  static auto& port = *new net::test::client_frame_bytes;
  auto filter = port.new_filter();
  passed_frames passed{port};
  memory_bound bound{input.size()};
  for (pieces in{input};;) {
    const auto head = in.take(caf::io::basp::header_size);
    if (head.size() < caf::io::basp::header_size) return;
    const auto of_head = filter.received(head);
    if (of_head == verdict::close) return;
    if (head[0] == static_cast<char>(heartbeat)) {
      passed.check(head, {});
      continue;
    }
    const auto size = filter.next_bytes();
    require(size <= client_batch_bytes_max + net::client_frames::small_bytes_max, "frames are bounded");
    const auto payload = in.take(size);
    if (payload.size() < size) return;
    const auto of_payload = filter.received(payload);
    if (of_payload == verdict::close) return;
    require(of_payload == of_head, "CAF gets a whole frame or nothing of it");
    if (of_payload == verdict::pass) passed.check(head, payload);
  }
}

} // namespace
} // namespace client_port_target

constinit const target client_port{"client_port", client_port_target::run};

} // namespace troupe::fuzzing
