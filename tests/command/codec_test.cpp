#include "command/codec.hpp"

#include "command/command_archive.hpp"
#include "command/limits.hpp"
#include "tests/command/command_samples.hpp"

#include <gtest/gtest.h>

#include <cstdio>
#include <limits>

namespace troupe::codec_tests {
namespace {

std::string hex(std::string_view bytes) {
  std::string out;
  char digits[3];
  for (unsigned char c : bytes) {
    std::snprintf(digits, sizeof digits, "%02x", c);
    out += digits;
  }
  return out;
}

TEST(command_codec, gives_back_every_kind_of_command) {
  for (auto& all : {samples::commands(), samples::embedding_commands(), samples::increment_commands(),
                    samples::delete_range_commands(), samples::end_commands()})
    for (auto& c : all) {
      auto bytes = encode_command(c);
      EXPECT_EQ(bytes.size(), encoded_size(c));
      auto back = decode_command(bytes.view());
      ASSERT_TRUE(back) << back.error().detail;
      EXPECT_EQ(*back, c);
    }
}

TEST(command_codec, gives_back_batches_and_results) {
  auto requests = decode_requests(encode_requests(samples::requests()));
  ASSERT_TRUE(requests) << requests.error().detail;
  EXPECT_EQ(*requests, samples::requests());
  auto answers = decode_answers(encode_answers(samples::answers()));
  ASSERT_TRUE(answers) << answers.error().detail;
  EXPECT_EQ(*answers, samples::answers());
  for (auto& r :
       {samples::some_result(), samples::some_sums(), samples::some_deletions(), samples::some_ends()}) {
    auto encoded = encode_result(r);
    EXPECT_EQ(encoded.size(), encoded_size(r));
    auto result = decode_result(encoded);
    ASSERT_TRUE(result) << result.error().detail;
    EXPECT_EQ(*result, r);
  }
}

// clang-format off: one line a part
// These bytes are in logs and snapshots. If a change breaks this test, it needs a new format version.
TEST(command_codec, pins_the_format_of_commands) {
  command put{
      .session = session_stamp{session_id{5}, sequence_t{6}, sequence_t{4}},
      .idempotency = idempotency_stamp{"id", 1, 2},
      .body = transaction{.compares = {{"c", compare_target::exists, compare_op::equal, {}, 1}},
                          .success = {put_operation{"k", blob{"v"}, media_type::text}, delete_operation{"d"}},
                          .failure = {get_operation{"g"}}}};
  EXPECT_EQ(hex(encode_command(put).view()),
            "01" // version
            "01"
            "0500000000000000"
            "0600000000000000"
            "0400000000000000" // session
            "01"
            "02000000"
            "6964"
            "0100000000000000"
            "0200000000000000" // idempotency
            "00"               // transaction
            "01000000"
            "01000000"
            "63"
            "04"
            "00"
            "00000000"
            "0100000000000000" // compares
            "02000000"
            "00"
            "01000000"
            "6b"
            "01000000"
            "76"
            "01"
            "01"
            "01000000"
            "64" // put, delete
            "01000000"
            "02"
            "01000000"
            "67"); // get
  EXPECT_EQ(hex(encode_command({{}, {}, open_session{}}).view()), "01"
                                                                  "00"
                                                                  "00"
                                                                  "01");
  EXPECT_EQ(hex(encode_command({{}, {}, close_session{session_id{7}}}).view()), "01"
                                                                                "00"
                                                                                "00"
                                                                                "02"
                                                                                "0700000000000000");
  EXPECT_EQ(hex(encode_command({{}, {}, compact_history{revision_t{8}}}).view()), "01"
                                                                                  "00"
                                                                                  "00"
                                                                                  "03"
                                                                                  "0800000000000000");
}

TEST(command_codec, pins_the_format_of_embedding) {
  command annotating{
      {},
      {},
      transaction{{},
                  {put_embedding_operation{"k", revision_t{7}, model_id{3}, embedding_outcome::embedded,
                                           encode_vectors({{{1, 4}}, {1.0f, -2.0f}})}},
                  {put_embedding_operation{"x", {}, {}, embedding_outcome::skipped, {}}}}};
  EXPECT_EQ(hex(encode_command(annotating).view()),
            "02" // version
            "00"
            "00"
            "00"
            "00000000" // stamps, transaction, compares
            "01000000"
            "03"
            "01000000"
            "6b"
            "0700000000000000"
            "0300000000000000"
            "00" // store the embedding of: key, mod, model, outcome,
            "14000000"
            "01000000"
            "01000000"
            "04000000"
            "0000803f"
            "000000c0" //   vectors: passages, begin, end, floats
            "01000000"
            "03"
            "01000000"
            "78"
            "0000000000000000"
            "0000000000000000"
            "02"
            "00000000");
  command setting{
      {}, {}, set_embedding{{embedding_provider::http, "m@2", 512, vector_metric::inner_product}}};
  EXPECT_EQ(hex(encode_command(setting).view()),
            "02"
            "00"
            "00"
            "04"
            "03"
            "03000000"
            "6d4032"
            "00020000"
            "01"); // provider, name, dimension, metric
}

TEST(command_codec, the_memory_alarm_is_version_3) {
  for (bool on : {false, true}) {
    command alarm{{}, {}, set_memory_alarm{on}};
    auto bytes = std::string{encode_command(alarm).view()};
    EXPECT_EQ(hex(bytes), on ? "0300000501" : "0300000500");
    EXPECT_EQ(encoded_size(alarm), bytes.size());
    auto decoded = decode_command(bytes);
    ASSERT_TRUE(decoded);
    EXPECT_EQ(*decoded, alarm);
    for (char version : {1, 2, 4}) {
      bytes[0] = version;
      EXPECT_FALSE(decode_command(bytes)) << "nothing has two encodings";
    }
  }
  for (auto& other : samples::commands()) {
    auto bytes = std::string{encode_command(other).view()};
    bytes[0] = 3;
    EXPECT_FALSE(decode_command(bytes));
  }
}

TEST(command_codec, pins_the_format_of_results) {
  EXPECT_EQ(hex(encode_result(samples::some_result())),
            "00"
            "01"
            "00"
            "01"
            "2a00000000000000"
            "0900000000000000" // code, flags, revision, session
            "05000000"
            "00"
            "01"
            "01"
            "00"
            "02"
            "00" // put, delete, get of an absent key
            "02"
            "01"
            "06000000"
            "757365722f31"
            "02000000"
            "0102"
            "02" // get: key, value, type
            "0300000000000000"
            "0700000000000000"
            "0200000000000000" // create, mod, version
            "03"
            "01"); // store the embedding of
}

TEST(command_codec, pins_the_format_of_batches) {
  EXPECT_EQ(
      hex(encode_requests({{3, 500, read_request{get_query{"k", revision_t{8}}, consistency::stale}}}, 24)),
      "1c"
      "01000000"
      "0300000000000000"
      "f4010000"
      "01"
      "00"
      "01000000"
      "6b"
      "01"
      "0800000000000000"
      "00"
      "01"
      "01");
  EXPECT_EQ(hex(encode_requests({{3, 500, write_request{blob{"c"}, true}}}, 24)), "1c"
                                                                                  "01000000"
                                                                                  "0300000000000000"
                                                                                  "f4010000"
                                                                                  "00"
                                                                                  "01000000"
                                                                                  "63"
                                                                                  "01"
                                                                                  "00");
  EXPECT_EQ(hex(encode_answers({{5, refusal{refusal_kind::overloaded, 250, "no"}}}, feature_level_first)),
            "05"
            "01000000"
            "0500000000000000"
            "04"
            "01"
            "fa000000"
            "02000000"
            "6e6f");
}

// clang-format on

TEST(command_codec, refuses_what_breaks_the_hard_bounds) {
  auto refused = [](const command& c) {
    auto back = decode_command(encode_command(c).view());
    return !back && back.error().code == errc::corrupt;
  };
  auto deleting = [](std::string key) {
    return command{{}, {}, transaction{{}, {delete_operation{std::move(key)}}, {}}};
  };
  EXPECT_TRUE(refused(deleting("")));
  EXPECT_FALSE(refused(deleting(std::string(limits::key_bytes_max, 'k'))));
  EXPECT_TRUE(refused(deleting(std::string(limits::key_bytes_max + 1, 'k'))));
  auto stamped = [](std::size_t bytes) {
    return command{{}, idempotency_stamp{std::string(bytes, 'i'), 0, 0}, transaction{}};
  };
  EXPECT_TRUE(refused(stamped(0)));
  EXPECT_FALSE(refused(stamped(limits::idempotency_key_bytes_max)));
  EXPECT_TRUE(refused(stamped(limits::idempotency_key_bytes_max + 1)));
  transaction many;
  many.compares.resize(limits::operations_max / 2, {"c", compare_target::exists, compare_op::equal, {}, 0});
  many.failure.resize(limits::operations_max / 2, get_operation{"g"});
  EXPECT_FALSE(refused({{}, {}, many}));
  many.success.push_back(get_operation{"g"});
  EXPECT_TRUE(refused({{}, {}, many}));
  command large{
      {},
      {},
      transaction{{}, {put_operation{"k", blob{std::string(limits::command_bytes_max, 'v')}, {}}}, {}}};
  EXPECT_TRUE(refused(large));
}

TEST(command_codec, refuses_annotations_and_models_out_of_bounds) {
  auto refused = [](const command& c) {
    auto back = decode_command(encode_command(c).view());
    return !back && back.error().code == errc::corrupt;
  };
  auto annotating = [](embedding_outcome o, std::size_t bytes) {
    put_embedding_operation a{"k", {}, {}, o, blob{std::string(bytes, 'v')}};
    return command{{}, {}, transaction{{}, {std::move(a)}, {}}};
  };
  EXPECT_FALSE(refused(annotating(embedding_outcome::embedded, limits::vectors_bytes_max)));
  EXPECT_TRUE(refused(annotating(embedding_outcome::embedded, limits::vectors_bytes_max + 1)));
  EXPECT_FALSE(refused(annotating(embedding_outcome::failed, 0)));
  EXPECT_TRUE(refused(annotating(embedding_outcome::failed, 1)));
  EXPECT_TRUE(refused(annotating(embedding_outcome::skipped, 1)));
  auto setting = [](embedding_provider provider, std::size_t name, std::uint32_t dimension) {
    return command{
        {}, {}, set_embedding{{provider, std::string(name, 'n'), dimension, vector_metric::cosine}}};
  };
  EXPECT_FALSE(refused(
      setting(embedding_provider::client, limits::model_name_bytes_max, limits::vector_dimension_max)));
  EXPECT_TRUE(refused(setting(embedding_provider::client, limits::model_name_bytes_max + 1, 1)));
  EXPECT_TRUE(refused(setting(embedding_provider::http, 1, limits::vector_dimension_max + 1)));
  EXPECT_TRUE(refused(setting(embedding_provider::builtin, 1, 0)));
  EXPECT_TRUE(refused(setting(embedding_provider::none, 1, 1)));
}

TEST(command_codec, keeps_each_command_to_its_version) {
  const auto versions = {command_format_version, command_format_version_embedding,
                         command_format_version_increment, command_format_version_delete_range};
  auto expect_only = [&](std::uint8_t own, const std::vector<command>& commands) {
    for (auto& c : commands)
      for (auto version : versions) {
        std::string bytes{encode_command(c).view()};
        bytes[0] = static_cast<char>(version);
        EXPECT_EQ(decode_command(bytes).has_value(), version == own);
      }
  };
  expect_only(command_format_version, samples::commands());
  expect_only(command_format_version_embedding, samples::embedding_commands());
  expect_only(command_format_version_increment, samples::increment_commands());
  expect_only(command_format_version_delete_range, samples::delete_range_commands());
  expect_only(command_format_version_end, samples::end_commands());
}

TEST(command_codec, what_concerns_the_feature_level_is_version_4) {
  EXPECT_EQ(hex(encode_command({{}, {}, raise_feature_level{2}}).view()), "0400000602000000");
  EXPECT_EQ(hex(encode_command({{}, {}, hold_feature_level{true}}).view()), "0400000701");
  for (command c : {command{{}, {}, raise_feature_level{7}}, command{{}, {}, hold_feature_level{false}}}) {
    auto bytes = encode_command(c);
    EXPECT_EQ(encoded_size(c), bytes.size());
    auto decoded = decode_command(bytes.view());
    ASSERT_TRUE(decoded);
    EXPECT_EQ(*decoded, c);
  }
}

TEST(command_codec, a_command_of_a_later_version_is_foreign_and_not_damaged) {
  const auto later = static_cast<char>(feature_level_newest + 1) + std::string{"whatever"};
  EXPECT_EQ(decode_command(later).error().code, errc::foreign);
  EXPECT_EQ(decode_command("\x06whatever").error().code, errc::corrupt);
  EXPECT_GT(level_needed(later), feature_level_newest);
  EXPECT_EQ(level_needed("\x04whatever"), feature_level_first);
  EXPECT_EQ(level_needed(""), feature_level_first);
  EXPECT_EQ(level_needed(encode_command({{}, {}, raise_feature_level{9}}).view()), 9u);
  EXPECT_EQ(level_needed(encode_command({{}, {}, hold_feature_level{true}}).view()), feature_level_first);
}

TEST(command_codec, pins_the_format_of_ends) {
  command ends{{},
               {},
               transaction{{},
                           {put_operation{"k", blob{"v"}, media_type::text, key_end::after(500)},
                            increment_operation{"n", 5, key_end::with(lease_id{7})}},
                           {put_operation{"k", {}, {}}}}};
  EXPECT_EQ(hex(encode_command(ends).view()),
            "07" // version
            "00"
            "00"
            "00"
            "00000000" // stamps, transaction, compares
            "02000000"
            "00"
            "01000000"
            "6b"
            "01000000"
            "76"
            "01"
            "02"
            "f401000000000000" // put, after 500 ms
            "04"
            "01000000"
            "6e"
            "0500000000000000"
            "03"
            "0700000000000000" // increment, with lease 7
            "01000000"
            "00"
            "01000000"
            "6b"
            "00000000"
            "00"
            "00"); // put that lasts
  const std::string lease = "0700000000000000", length = "f401000000000000";
  EXPECT_EQ(hex(encode_command({{}, {}, grant_lease{lease_id{7}, 500}}).view()), "07000008" + lease + length);
  EXPECT_EQ(hex(encode_command({{}, {}, revoke_lease{lease_id{7}}}).view()), "07000009" + lease);
  EXPECT_EQ(hex(encode_command({{}, {}, expire_keys{{lease_id{7}}, 500, 9, index_t{3}}}).view()),
            "0700000a01000000" + lease + length + "09000000" + "0300000000000000");
}

TEST(command_codec, a_batch_says_the_feature_level_it_is_encoded_at) {
  EXPECT_EQ(encode_requests({})[0], static_cast<char>(batch_format_version + client_level_oldest));
  auto bytes = encode_answers({{1, snapshot_result{}}}, client_level_oldest - 1);
  EXPECT_EQ(decode_answers(bytes).error().code, errc::foreign);
  for (int wrong :
       {batch_format_version - 1, static_cast<int>(batch_format_version + feature_level_newest + 1)}) {
    bytes[0] = static_cast<char>(wrong);
    EXPECT_EQ(decode_answers(bytes).error().code, errc::foreign);
    EXPECT_EQ(decode_requests(bytes).error().code, errc::foreign);
  }
}

TEST(command_codec, refuses_numbers_that_no_node_answers) {
  auto found = samples::some_found();
  found.hits[0].score = std::numeric_limits<double>::quiet_NaN();
  EXPECT_FALSE(decode_answers(encode_answers({{1, found}})));
  found = samples::some_found();
  found.hits[0].explanation->text[0].idf = std::numeric_limits<double>::infinity();
  EXPECT_FALSE(decode_answers(encode_answers({{1, found}})));
}

TEST(command_codec, a_facet_is_refused_if_its_numbers_or_booleans_are_not_json) {
  const auto is_decoded = [](const facet_value& value, const facet_range& range = {}) {
    search_result found;
    found.facets = {{"f", {value}}};
    found.facet_stats = {range};
    return decode_answers(encode_answers({{1, found}})).has_value();
  };
  EXPECT_TRUE(is_decoded({"1e+22", 1, facet_value::type::number}, {"f", 0, 0, "-1", "1"}));
  EXPECT_TRUE(is_decoded({"false", 1, facet_value::type::boolean}));
  EXPECT_FALSE(is_decoded({"1,", 1, facet_value::type::number}));
  EXPECT_FALSE(is_decoded({"yes", 1, facet_value::type::boolean}));
  EXPECT_FALSE(is_decoded({}, {"f", 0, 0, "x", ""}));
  EXPECT_FALSE(is_decoded({}, {"f", 0, 0, "", "x"}));
}

TEST(command_codec, refuses_unknown_versions) {
  for (int version = 0; version < 256; ++version) {
    std::string bytes{encode_command({{}, {}, open_session{}}).view()};
    bytes[0] = static_cast<char>(version);
    EXPECT_EQ(decode_command(bytes).has_value(), version == command_format_version);
  }
  EXPECT_FALSE(decode_command(""));
  EXPECT_FALSE(decode_requests(""));
  EXPECT_FALSE(decode_answers(""));
}

} // namespace
} // namespace troupe::codec_tests
