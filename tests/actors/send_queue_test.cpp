// What a link sends at once, what waits, and how slices are paced and joined.

#include "actors/cluster/send_queue.hpp"
#include "messages/slices.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <string>
#include <utility>
#include <vector>

namespace troupe::test::send_queue_tests {
namespace {

constexpr std::size_t large = 100'000;
constexpr std::size_t limit = std::size_t{64} << 20;
using texts = std::vector<std::string>;

/// Returns an append request with the entries after `previous` up to `last`.
raft::append_request append(std::uint64_t previous, std::uint64_t last, std::size_t bytes = large,
                            std::uint64_t term = 2) {
  raft::append_request m{term_t{term}, index_t{previous}, term_t{1}, index_t{3}, 7, true, {}, 300'000};
  for (auto i = previous + 1; i <= last; ++i)
    m.entries.push_back(
        {term_t{term}, index_t{i}, entry_kind::command, 0, {}, blob{std::string(bytes, 'x')}});
  return m;
}

raft::install_snapshot chunk(std::uint64_t offset) {
  return {term_t{2}, {index_t{9}, term_t{1}, {}}, 10 * large, offset, std::string(large, 'x'), false};
}

forward_proposals proposal(std::size_t bytes) {
  return {term_t{2}, {{entry_kind::command, {incarnation_t{1}, 1}, blob{std::string(bytes, 'x')}}}};
}

std::string text_of(const peer_message& m) {
  const auto* core = std::get_if<raft::message>(&m);
  if (const auto* a = std::get_if<raft::append_request>(core))
    return "after " + std::to_string(a->previous_index.value) + ": " + std::to_string(a->entries.size());
  if (const auto* s = std::get_if<raft::install_snapshot>(core)) return "chunk " + std::to_string(s->offset);
  return std::holds_alternative<forward_proposals>(m) ? "proposals" : "other";
}

texts texts_of(const std::vector<peer_message>& messages) {
  texts out;
  for (const auto& m : messages)
    out.push_back(text_of(m));
  return out;
}

class send_queue_test : public testing::Test {
protected:
  /// Returns what leaves at once.
  texts add(peer_message m) { return texts_of(queue.add({std::move(m)}, feature_level_floor, 0).at_once); }
  /// Delivers the next slice. Returns false if nothing is queued.
  bool deliver_slice() {
    const auto slice = queue.next_slice(frames + 1, 0);
    if (!slice) return false;
    ++frames;
    if (const auto whole = joiner.add(*slice, limit).value())
      arrived.push_back(decode_peer_messages(*whole).value().at(0));
    return true;
  }
  /// Delivers all that waits, and acknowledges nothing.
  texts drain() {
    while (deliver_slice()) {
    }
    return texts_of(std::exchange(arrived, {}));
  }

  send_queue queue{limit, 100};
  slice_joiner joiner;
  std::uint64_t frames = 0;
  std::vector<peer_message> arrived;
};

TEST_F(send_queue_test, small_messages_leave_at_once_and_unchanged) {
  EXPECT_EQ(add(append(4, 6, 100)), texts{"after 4: 2"});
  EXPECT_EQ(add(append(6, 6)), texts{"after 6: 0"});
  EXPECT_EQ(add(proposal(100)), texts{"proposals"});
  EXPECT_EQ(drain(), texts{});
}

TEST_F(send_queue_test, a_small_message_is_queued_if_the_pacing_window_is_full) {
  const auto sorted = queue.add({proposal(100)}, feature_level_floor, pacing_window::bytes_min);
  EXPECT_TRUE(sorted.at_once.empty());
  EXPECT_EQ(drain(), texts{"proposals"});
}

TEST_F(send_queue_test, a_queued_append_is_preceded_by_a_heartbeat_with_its_round_and_promise) {
  const auto sorted = queue.add({append(4, 5)}, feature_level_floor, 0);
  ASSERT_EQ(sorted.at_once.size(), 1U);
  const raft::append_request ahead{term_t{2}, {}, {}, index_t{3}, 7, true, {}, 300'000};
  EXPECT_EQ(std::get<raft::message>(sorted.at_once[0]), raft::message{ahead});
  while (deliver_slice()) {
  }
  EXPECT_GT(frames, 5U);
  EXPECT_EQ(std::get<raft::message>(arrived.at(0)), raft::message{append(4, 5)});
}

TEST_F(send_queue_test, heartbeats_votes_and_responses_overtake_queued_entries_which_stay_in_order) {
  add(append(4, 5));
  EXPECT_EQ(add(append(5, 5)), texts{"after 0: 0"});
  EXPECT_EQ(add(append(5, 5)), texts{"after 0: 0"});
  EXPECT_EQ(add(append(5, 6, 10)), texts{"after 0: 0"});
  EXPECT_EQ(add(raft::pre_vote_response{term_t{3}, false}), texts{"other"});
  EXPECT_EQ(add(raft::read_index_response{term_t{2}, 1, true, index_t{3}}), texts{"other"});
  EXPECT_EQ(drain(), (texts{"after 4: 1", "after 5: 0", "after 5: 1"}));
}

TEST_F(send_queue_test, a_followers_responses_overtake_its_queued_proposals) {
  EXPECT_EQ(add(proposal(large)), texts{});
  EXPECT_EQ(add(proposal(1)), texts{});
  EXPECT_EQ(add(raft::append_response{term_t{2}, true, index_t{4}, {}, {}, 7}), texts{"other"});
  EXPECT_EQ(add(forward_renewal{{}, 1, {lease_id{1}}}), texts{"other"});
  EXPECT_EQ(add(forward_renewal{{}, 2, std::vector<lease_id>(5'000, lease_id{1})}), texts{});
  EXPECT_EQ(drain(), (texts{"proposals", "proposals", "other"}));
}

TEST_F(send_queue_test, entries_in_transit_are_left_out_of_a_repeated_probe) {
  add(append(4, 5));
  deliver_slice();
  EXPECT_EQ(add(append(4, 5)), texts{"after 0: 0"});
  EXPECT_EQ(add(append(4, 7)), texts{"after 0: 0"});
  while (deliver_slice()) {
  }
  EXPECT_EQ(std::get<raft::append_request>(std::get<raft::message>(arrived.back())).previous_term, term_t{2});
  EXPECT_EQ(drain(), (texts{"after 4: 1", "after 5: 0", "after 5: 2"}));
  EXPECT_EQ(add(append(4, 7)), texts{"after 7: 0"}) << "sent, and not acknowledged";
  queue.acknowledged(frames, 0);
  add(append(4, 7));
  EXPECT_EQ(drain(), texts{"after 4: 3"}) << "the follower has not taken the first copy";
}

TEST_F(send_queue_test, entries_in_transit_are_sent_again_in_a_new_term) {
  add(append(4, 5));
  drain();
  add(append(4, 5, large, 3));
  EXPECT_EQ(drain(), texts{"after 4: 1"});
}

TEST_F(send_queue_test, a_chunk_in_transit_is_not_sent_again) {
  add(chunk(0));
  add(chunk(0));
  EXPECT_EQ(add(append(0, 0)), texts{"after 0: 0"});
  EXPECT_EQ(drain(), texts{"chunk 0"});
  add(chunk(0));
  EXPECT_EQ(drain(), texts{});
  queue.acknowledged(frames, 0);
  add(chunk(0));
  deliver_slice();
  add(chunk(large));
  EXPECT_EQ(drain(), texts{"chunk 100000"}) << "the answer to the first copy came late";
}

TEST_F(send_queue_test, an_append_at_an_earlier_index_drops_the_queued_later_entries) {
  add(append(8, 9));
  add(append(9, 10));
  deliver_slice();
  add(append(4, 5));
  EXPECT_EQ(drain(), texts{"after 4: 1"});
}

TEST_F(send_queue_test, a_new_term_drops_entries_and_keeps_proposals) {
  add(proposal(large));
  add(append(4, 5));
  add(raft::append_response{term_t{3}, true, index_t{4}, {}, {}, 0});
  EXPECT_EQ(drain(), texts{"proposals"});
}

TEST_F(send_queue_test, a_full_queue_refuses_and_still_sends_heartbeats) {
  queue = send_queue{large * 3 / 2, 2};
  add(append(4, 5));
  const auto sorted = queue.add({append(5, 6), proposal(1), proposal(2)}, feature_level_floor, 0);
  EXPECT_EQ(texts_of(sorted.at_once), texts{"after 0: 0"});
  EXPECT_EQ(texts_of(sorted.refused), (texts{"after 5: 1", "proposals"}));
  EXPECT_EQ(drain(), (texts{"after 4: 1", "proposals"}));
  EXPECT_TRUE(queue.add({append(5, 6)}, feature_level_floor, 0).refused.empty());
}

struct transfer {
  std::int64_t ms = 0;
  std::int64_t longest_wait_ms = 0; ///< of a heartbeat behind the slices
};

/// Sends 8 MB over a simulated network with unlimited buffers, in steps of 1 ms with a tick every 50.
transfer send_over(std::size_t bytes_per_ms, std::int64_t round_trip_ms) {
  struct frame {
    std::uint64_t number;
    std::size_t bytes;
    std::int64_t acknowledged_ms;
  };
  send_queue queue{limit, 100};
  queue.add({proposal(8'000'000)}, feature_level_floor, 0);
  std::deque<frame> frames;
  std::uint64_t sent = 0;
  std::size_t in_flight = 0;
  std::size_t busy_until = 0; // the time, in bytes of the network
  for (transfer t;; ++t.ms) {
    if (t.ms % 50 == 0) queue.time_passed(t.ms);
    for (; !frames.empty() && frames.front().acknowledged_ms <= t.ms; frames.pop_front()) {
      in_flight -= frames.front().bytes;
      queue.acknowledged(frames.front().number, frames.front().bytes);
    }
    while (const auto slice = queue.next_slice(sent + 1, in_flight)) {
      busy_until = std::max(busy_until, static_cast<std::size_t>(t.ms) * bytes_per_ms) + slice->size();
      const auto through_ms = static_cast<std::int64_t>(busy_until / bytes_per_ms);
      frames.push_back({++sent, slice->size(), through_ms + round_trip_ms});
      in_flight += slice->size();
      t.longest_wait_ms = std::max(t.longest_wait_ms, through_ms - t.ms);
    }
    if (frames.empty()) return t;
  }
}

TEST(pacing, a_transfer_uses_the_bandwidth_and_delays_heartbeats_only_briefly) {
  for (const std::size_t megabits : {5U, 10U, 100U, 1'000U})
    for (const std::int64_t round_trip_ms : {1, 20, 45, 100}) {
      const auto done = send_over(megabits * 125, round_trip_ms);
      const auto ideal_ms = static_cast<std::int64_t>(64'000 / megabits);
      SCOPED_TRACE(std::to_string(megabits) + " Mbit/s, round trip " + std::to_string(round_trip_ms));
      EXPECT_LE(done.longest_wait_ms, 170);
      EXPECT_LE(done.ms, ideal_ms * 5 / 4 + 25 * round_trip_ms);
    }
}

TEST(pacing, the_window_shrinks_after_an_idle_period) {
  pacing_window window;
  window.acknowledged(10'000'000);
  window.time_passed(50);
  EXPECT_GT(window.bytes(), 1'000'000U);
  window.time_passed(200);
  EXPECT_EQ(window.bytes(), pacing_window::warm_bytes);
  window.time_passed(pacing_window::warm_ms);
  EXPECT_EQ(window.bytes(), pacing_window::bytes_min);
}

TEST(slices, a_batch_with_a_missing_slice_is_dropped) {
  slice_joiner joiner;
  EXPECT_FALSE(joiner.add(encode_slice("abcdef", 0, 2), 6).value());
  EXPECT_FALSE(joiner.add(encode_slice("abcdef", 4, 2), 6).value());
  EXPECT_FALSE(joiner.add(encode_slice("abcdef", 2, 4), 6).value());
  EXPECT_FALSE(joiner.add(encode_slice("ghi", 0, 1), 6).value());
  EXPECT_EQ(joiner.add(encode_slice("ghi", 1, 2), 6).value(), "ghi");
}

TEST(slices, truncated_and_oversized_slices_are_refused) {
  slice_joiner joiner;
  const auto slice = encode_slice("abcdef", 4, 2);
  for (std::size_t size = 0; size + 2 <= slice.size(); ++size)
    EXPECT_FALSE(joiner.add(slice.substr(0, size), 6)) << size;
  EXPECT_FALSE(joiner.add(slice + "g", 6)) << "beyond the end";
  EXPECT_FALSE(joiner.add(slice, 5)) << "above the limit";
  EXPECT_FALSE(is_slice(encode_peer_messages({}, feature_level_newest)));
}

} // namespace
} // namespace troupe::test::send_queue_tests
