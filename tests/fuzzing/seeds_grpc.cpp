#include "tests/fuzzing/seeds.hpp"
#include "tests/net/grpc_frames.hpp"

namespace troupe::fuzzing {

void make_grpc_seeds(const seed_sink& keep) {
  namespace h2 = net::test::h2;
  const auto stream = h2::begin_call(1, "/t.Echo/Many");
  const auto asking = [](std::string_view text) { return h2::data_frames(1, h2::message(text)); };
  const std::pair<std::string_view, std::string> connections[]{
      {"unary", h2::unary_call(1, "/t.Echo/One", "a", {{"token", "troupe_1"}, {"hasleader", "true"}}) +
                    h2::unary_call(3, "/t.Echo/One", "fail 5%") + h2::unary_call(5, "/none", "")},
      {"deadline", h2::unary_call(1, "/t.Echo/Wait", "hold", {{"grpc-timeout", "1S"}}) +
                       h2::frame(h2::ping, 0, 0, "12345678")},
      {"window", stream + asking("bytes 2000") + asking("bytes 2000") + asking("bytes 2000") +
                     h2::frame(h2::window, 0, 1, h2::u32(9'000)) + h2::data_frames(1, "", true)},
      {"reset", stream + asking("pause") + asking("a") + h2::frame(h2::reset, 0, 1, h2::u32(8))}};
  for (const auto& [name, bytes] : connections) {
    keep("grpc_frames", name, '\x0f' + bytes);
    keep("grpc_frames", std::string{name} + "-slowly", '\x93' + bytes);
  }
  keep("etcd_messages", "nested",
       R"({"success":[{"request_put":{"key":"Yg==","value":"e30="}},{"requestPut":{"key":"YQ=="}}]}
          {"compare":[{"key":"YQ==","range_end":"AA==","target":"MOD","result":1,"mod_revision":"1"}],
           "success":[{"request_txn":{"success":[{"request_delete_range":{"key":"YQ==","prev_kv":true}}]}},
                      {"request_range":{"key":"AA==","range_end":"AA==","sort_target":"VALUE","limit":1}},
                      {"request_put":{"key":"Yg==","ignore_value":true,"prev_kv":true}}]})");
  keep("etcd_messages", "encoded", "\x12\x05\x12\x03\x0a\x01\x61");
}

} // namespace troupe::fuzzing
