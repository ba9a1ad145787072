// Decoding a large command a piece at a time.

#include "command/codec.hpp"
#include "command/command_pieces.hpp"
#include "tests/command/command_samples.hpp"

#include <gtest/gtest.h>

namespace troupe::command_pieces_tests {
namespace {

std::vector<command> pieces_of(const command& c) {
  std::vector<command> pieces;
  EXPECT_TRUE(decode_in_pieces(encode_command(c).view(), [&](const command& piece) {
    pieces.push_back(piece);
    return true;
  }));
  return pieces;
}

template <class T>
void append_to(std::vector<T>& all, const std::vector<T>& some) {
  all.insert(all.end(), some.begin(), some.end());
}

void append_to(transaction& all, const transaction& some) {
  append_to(all.compares, some.compares);
  append_to(all.success, some.success);
  append_to(all.failure, some.failure);
}

command repeated(command c) {
  const auto once = std::get<transaction>(c.body);
  for (int i = 0; i < 4'000; ++i)
    append_to(std::get<transaction>(c.body), once);
  return c;
}

TEST(command_pieces, the_pieces_of_a_large_transaction_add_up_to_it_in_every_format_version) {
  transaction nested = samples::some_transaction();
  nested.failure.emplace_back(samples::some_transaction());
  for (const auto& c : {command{{}, {}, samples::some_transaction()}, command{{}, {}, nested, member_caller},
                        samples::embedding_commands().front(), samples::increment_commands().front()}) {
    const auto large = repeated(c);
    const auto pieces = pieces_of(large);
    ASSERT_GT(pieces.size(), 50U);
    transaction all;
    for (const auto& piece : pieces)
      append_to(all, std::get<transaction>(piece.body));
    auto joined = pieces.back();
    joined.body = all;
    EXPECT_EQ(joined, large);
  }
}

TEST(command_pieces, a_small_transaction_and_any_other_command_are_one_piece) {
  const command small{{}, {}, samples::some_transaction()};
  EXPECT_EQ(pieces_of(small), std::vector{small});
  collection_change change{"shop", {{.prefix = "shop/"}}};
  change.settings->synonyms.assign(whole_command_bytes_max / 10, "sofa, couch");
  const command other{{}, {}, change};
  EXPECT_EQ(pieces_of(other), std::vector{other});
}

TEST(command_pieces, decoding_stops_on_request_and_fails_on_truncated_bytes) {
  const auto encoded = encode_command(repeated({{}, {}, samples::some_transaction()}));
  const auto half = encoded.view().substr(0, encoded.size() / 2);
  int seen = 0;
  EXPECT_TRUE(decode_in_pieces(half, [&](const command&) { return ++seen < 2; }));
  EXPECT_EQ(seen, 2);
  EXPECT_FALSE(decode_in_pieces(half, [](const command&) { return true; }));
}

TEST(command_pieces, the_kind_of_a_command_is_found_in_every_format_version) {
  std::vector<command> all{{{}, {}, access_change{remove_role{"r"}}},
                           {session_stamp{session_id{1}, {}, {}}, {}, access_change{switch_access{false}}},
                           {{}, idempotency_stamp{"key", 1, 2}, access_change{switch_access{true, "ada"}}},
                           {{}, {}, collection_change{"a", std::nullopt}},
                           {{}, {}, skip_to_revision{revision_t{7}}}};
  append_to(all, samples::commands());
  append_to(all, samples::model_commands());
  append_to(all, samples::lossless_commands());
  for (auto& c : all)
    for (const auto author : {anonymous_caller, member_caller}) {
      c.author = author;
      const auto bytes = encode_command(c);
      EXPECT_EQ(has_body<access_change>(bytes.view()), std::holds_alternative<access_change>(c.body));
      EXPECT_EQ(has_body<collection_change>(bytes.view()), std::holds_alternative<collection_change>(c.body));
    }
  EXPECT_FALSE(has_body<access_change>(""));
}

} // namespace
} // namespace troupe::command_pieces_tests
