#include "tests/net/client_frame_bytes.hpp"

#include <gtest/gtest.h>

namespace troupe::net::client_frames_tests {
namespace {

using enum caf::io::basp::message_type;
using verdict = client_frames::verdict;

class client_frames_test : public ::testing::Test, public test::client_frame_bytes {
protected:
  verdict send(client_frames& to, caf::io::basp::message_type type, const std::string& payload,
               caf::actor_id receiver = endpoint) {
    if (to.received(header_of(type, payload, receiver)) == verdict::close) return verdict::close;
    EXPECT_EQ(to.next_bytes(), payload.size());
    return to.received(payload);
  }
  verdict after_handshake(auto... frame) {
    auto frames = new_filter();
    EXPECT_EQ(send(frames, client_handshake, bytes_of(client)), verdict::pass);
    return send(frames, frame...);
  }

  const caf::node_id other = caf::make_node_id(3, caf::node_id::default_data::host_id_type{3});
};

TEST_F(client_frames_test, passes_only_requests_to_the_endpoint) {
  const auto requests = message_of(client_requests{.payload = "batch"});
  EXPECT_EQ(after_handshake(direct_message, requests), verdict::pass);
  EXPECT_EQ(after_handshake(direct_message, requests, endpoint + 1), verdict::skip);
  EXPECT_EQ(after_handshake(direct_message, message_of(42)), verdict::close);
  EXPECT_EQ(after_handshake(monitor_message, bytes_of(client, server), endpoint + 1), verdict::skip);
  EXPECT_EQ(after_handshake(routed_message, requests), verdict::close);
}

TEST_F(client_frames_test, passes_only_complete_requests) {
  const auto requests = message_of(client_requests{.payload = std::string(200, 'x')});
  for (std::size_t size = 1; size < requests.size(); ++size)
    EXPECT_EQ(after_handshake(direct_message, requests.substr(0, size)), verdict::close) << size;
  EXPECT_EQ(after_handshake(direct_message, requests), verdict::pass);
  EXPECT_EQ(after_handshake(direct_message, requests + 'x'), verdict::close);
}

TEST_F(client_frames_test, a_connection_speaks_for_one_client) {
  EXPECT_EQ(after_handshake(client_handshake, bytes_of(client)), verdict::pass);
  EXPECT_EQ(after_handshake(client_handshake, bytes_of(other)), verdict::close);
  EXPECT_EQ(after_handshake(monitor_message, bytes_of(client, server)), verdict::pass);
  EXPECT_EQ(after_handshake(monitor_message, bytes_of(other, server)), verdict::close);
  EXPECT_EQ(after_handshake(monitor_message, bytes_of(client, other)), verdict::close);
  EXPECT_EQ(after_handshake(down_message, bytes_of(other, server, caf::error{})), verdict::close);
}

TEST_F(client_frames_test, passes_only_the_forms_that_clients_send) {
  for (auto& name : {std::string{"node"}, bytes_of(server), bytes_of(client, client)}) {
    auto frames = new_filter();
    EXPECT_EQ(send(frames, client_handshake, name), verdict::close);
  }
  const auto down = [this](caf::error why) {
    return after_handshake(down_message, bytes_of(client, server, why));
  };
  EXPECT_EQ(down({}), verdict::pass);
  EXPECT_EQ(down(caf::exit_reason::kill), verdict::pass);
  EXPECT_EQ(down(caf::make_error(caf::sec::runtime_error, "with a text")), verdict::close);
}

TEST_F(client_frames_test, a_first_handshake_has_no_flags_and_requests_name_no_actor) {
  auto greeted = new_filter(), fresh = new_filter();
  send(greeted, client_handshake, bytes_of(client));
  flags = caf::io::basp::header::named_receiver_flag;
  EXPECT_EQ(send(fresh, client_handshake, bytes_of(client)), verdict::close);
  EXPECT_EQ(send(greeted, direct_message, message_of(client_requests{})), verdict::skip);
}

TEST_F(client_frames_test, bounds_the_living_actors_of_a_client) {
  auto frames = new_filter();
  send(frames, client_handshake, bytes_of(client));
  const auto ask_as_new_actor = [&] {
    ++sender;
    return send(frames, direct_message, message_of(client_requests{}));
  };
  for (std::size_t i = 0; i < client_frames::senders_max; ++i)
    ASSERT_EQ(ask_as_new_actor(), verdict::pass);
  send(frames, down_message, bytes_of(client, server, caf::error{}));
  EXPECT_EQ(ask_as_new_actor(), verdict::pass);
  EXPECT_EQ(ask_as_new_actor(), verdict::close);
}

TEST_F(client_frames_test, bounds_the_length) {
  const auto with = [this](std::size_t bytes) {
    return message_of(client_requests{.payload = std::string(bytes, 'x')});
  };
  EXPECT_EQ(after_handshake(direct_message, with(client_batch_bytes_max)), verdict::pass);
  EXPECT_EQ(after_handshake(direct_message, with(client_batch_bytes_max + 1'000)), verdict::close);
  EXPECT_EQ(after_handshake(direct_message, with(1'000), endpoint + 1), verdict::close);
}

} // namespace
} // namespace troupe::net::client_frames_tests
