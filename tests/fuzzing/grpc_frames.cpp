// The bytes of one connection to the gRPC port, behind the preface. The first byte says in which pieces they
// arrive, and whether memory is short.

#include "tests/net/grpc_frames.hpp"
#include "tests/fuzzing/fuzz_target.hpp"
#include "tests/net/grpc_echo.hpp"

namespace troupe::fuzzing {

namespace grpc_frames_target {
namespace {

void require_whole_frames(std::string_view bytes) {
  while (!bytes.empty()) {
    const auto size = 9 + std::size_t{net::test::h2::number_in(bytes.substr(0, 3))};
    require(size <= bytes.size(), "the server writes whole frames");
    bytes.remove_prefix(size);
  }
}

void run(std::string_view input) {
  if (input.empty()) return;
  const auto choice = static_cast<unsigned char>(input[0]);
  input.remove_prefix(1);
  const memory_bound bound{input.size(), std::size_t{4} << 20};
  net::test::echo_port port;
  port.service.answer_max = 2'000;
  if (choice >= 128) port.memory.max = 2'000;
  port.session->receive(net::test::h2::preface(1'000), port.now);
  const std::size_t piece = std::size_t{1} << choice % 16;
  for (; !input.empty() && !port.session->over(); input.remove_prefix(std::min(piece, input.size()))) {
    port.session->receive(input.substr(0, piece), port.now);
    port.session->check_deadlines(port.now += std::chrono::milliseconds{choice / 16 % 8 * 1'000});
    require_whole_frames(port.output());
  }
  port.session->drain();
  require_whole_frames(port.output());
  port.session.reset();
  require(port.memory.used == 0 && port.context.calls == 0 && port.service.open_calls.empty(),
          "nothing outlives its connection");
}

} // namespace
} // namespace grpc_frames_target

constinit const target grpc_frames{"grpc_frames", grpc_frames_target::run};

} // namespace troupe::fuzzing
