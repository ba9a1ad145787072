#include "backup/object_format.hpp"
#include "command/codec.hpp"
#include "messages/peer_protocol.hpp"
#include "messages/slices.hpp"
#include "tests/fuzzing/pieces.hpp"
#include "tests/fuzzing/raft_samples.hpp"
#include "tests/fuzzing/seeds.hpp"
#include "tests/net/client_frame_bytes.hpp"

namespace troupe::fuzzing {

namespace {

/// A client connects, asks, and ends.
std::string client_connection() {
  using enum caf::io::basp::message_type;
  net::test::client_frame_bytes port;
  const auto frame = [&](auto type, const std::string& payload,
                         caf::actor_id to = net::test::client_frame_bytes::endpoint) {
    return port.header_of(type, payload, to) + payload;
  };
  const auto requests = port.message_of(client_requests{client_protocol_version, "batch", 1});
  return frame(client_handshake, port.bytes_of(port.client)) + frame(direct_message, requests, 1) +
         frame(monitor_message, port.bytes_of(port.client, port.server)) + frame(direct_message, requests) +
         frame(heartbeat, {}) + frame(down_message, port.bytes_of(port.client, port.server, caf::error{}));
}

} // namespace

void make_peer_seeds(const seed_sink& keep) {
  keep("client_port", "connection", client_connection());
  using namespace raft;
  std::vector<peer_message> every{
      message{pre_vote_request{term_t{1}, index_t{2}, term_t{3}}},
      message{append_request{term_t{9}, index_t{10}, term_t{3}, index_t{11}, 12, false, {entry_at(11, 4)}}},
      message{install_snapshot{term_t{18}, {index_t{2}, term_t{3}, three_members()}, 100, 5, "chunk", true}},
      forward_proposals{term_t{27}, {{entry_kind::command, {incarnation_t{28}, 29}, blob{"a"}}}},
      forward_refusal{incarnation_t{31}, {32, 33}, raft::refusal::overloaded, {}},
      peer_health{true},
      forward_member{incarnation_t{36}, 37, 500, {member_action::promote, node_id{"n3"}, {}}},
      member_answer{incarnation_t{38}, 39, member_result{true, index_t{40}, 3, 1}},
      forward_transfer{term_t{35}, node_id{"n3"}},
  };
  keep("peer_messages", "every", encode_peer_messages(every));
  keep("peer_messages", "renewal-with-author",
       encode_peer_messages({forward_renewal{incarnation_t{38}, 39, {lease_id{7}}, user_id{5}, caller_id{6}},
                             renewal_counted{incarnation_t{38}, 39, index_t{40}, true}},
                            feature_level_floor));
  const auto times = encode_peer_messages(
      {lease_times_request{incarnation_t{38}, 39, {lease_id{7}}, {}, user_id{5}},
       lease_times_answer{incarnation_t{38}, 39, index_t{40}, {{{lease_id{7}, 500}}, false}}},
      feature_level_floor);
  keep("peer_messages", "lease-times", times);
  const comparison_id first{term_t{2}, 1};
  keep("peer_messages", "replicas",
       encode_peer_messages(
           {backup_progress{{"/backups", revision_t{3}, 4, 5, "full"}, index_t{6}}, forward_verify{},
            hash_order{first, index_t{7}}, hash_answer{first, index_t{7}, 1, "ab", {}},
            comparison_done{first,
                            {index_t{7}, revision_t{3}, 8, {{node_id{"n1"}, replica_state::differs, "ab"}}}},
            replica_report{replica_state::quarantined, 8}},
           feature_level_floor));
  const forward_flush flush{incarnation_t{1}, 2};
  keep("peer_messages", "flushes",
       encode_peer_messages({flush, flush_done{flush, revision_t{3}, "full"}}, feature_level_floor));
  keep("peer_messages", "backlog", encode_peer_messages({apply_backlog{true}}, feature_level_floor));
  const auto put = encode_command({{}, {}, transaction{{}, {put_operation{"a", blob{"b"}}}, {}}});
  keep("archive", "entries",
       "e" + backup::encode_entries(
                 {{{term_t{1}, index_t{2}, entry_kind::command, 10, {}, put}, 1'400, false},
                  {{term_t{1}, index_t{3}, entry_kind::command, 20, {}, put}, 1'900, true}}));
  keep("archive", "object", std::string{"otroupeAR\1\0\0\0\0\0\0\0", 17});
  keep("archive", "name",
       "n" + backup::archived{{1, 2}, index_t{2}, index_t{3}, revision_t{2}, 2'000}.name());
  keep("archive", "listing",
       "x<ListBucketResult><Contents><Key>a</Key><Size>1</Size></Contents></ListBucketResult>");
  std::string slices = "\xff";
  append_stretch(slices, encode_slice(times, 0, 10));
  append_stretch(slices, encode_slice(times, 10, times.size() - 10));
  keep("peer_messages", "slices", slices);
  for (std::size_t i = 0; i < every.size(); ++i)
    keep("peer_messages", std::to_string(i), encode_peer_messages({every[i]}));
}

} // namespace troupe::fuzzing
