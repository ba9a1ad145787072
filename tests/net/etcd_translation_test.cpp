// What a comparison with etcd cannot reach: the edges of the JSON reader, and the cutting of encoded events.

#include "formats/json/value_kind.hpp"
#include "net/etcd/translation/json_messages.hpp"
#include "net/etcd/translation/operations.hpp"
#include "net/etcd/translation/watch_events.hpp"

#include <gmock/gmock.h>

namespace troupe::net::etcd::translation_tests {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

template <class Message>
Message from_json(std::string_view json) {
  const auto read = read_json_messages(json, Message::default_instance());
  Message message;
  EXPECT_TRUE(read && read->size() == 1 && message.ParseFromString(read->front())) << json;
  return message;
}

std::string json_error(std::string_view json) {
  const auto read = read_json_messages(json, pb::TxnRequest::default_instance());
  return read ? "accepted" : read.error().detail;
}

std::vector<std::string> keys_in(const std::string& encoded) {
  pb::WatchResponse response;
  EXPECT_TRUE(response.ParseFromString(encoded));
  std::vector<std::string> keys;
  for (const auto& event : response.events())
    keys.push_back(event.kv().key());
  return keys;
}

key_event event(const char* key, std::uint64_t revision, key_event::kind what, std::uint32_t position = 0) {
  const key_value now{key,           blob{std::string(100, 'v')}, media_type::text,
                      revision_t{1}, revision_t{revision},        1};
  return {what, key_event::match::none, now, {}, position};
}

std::vector<revision_events> history() {
  using enum key_event::kind;
  return {{revision_t{1}, {event("a", 1, put, 1), event("b", 1, put, 0)}},
          {revision_t{2}, {event("c", 2, expired)}},
          {revision_t{3}, {event("d", 3, put)}}};
}

TEST(EtcdJson, NumbersKeepAllTheirDigits) {
  EXPECT_EQ(from_json<pb::LeaseID>(R"({"ID":9223372036854775807})").id(), INT64_MAX);
  EXPECT_EQ(from_json<pb::LeaseID>(R"({"ID":"-9223372036854775808"})").id(), INT64_MIN);
  EXPECT_EQ(from_json<pb::MoveLeaderRequest>(R"({"targetID":18446744073709551615})").targetid(), UINT64_MAX);
  EXPECT_EQ(from_json<pb::LeaseGrantRequest>(R"({"TTL":30.0})").ttl(), 30);
  for (const std::string number : {"9223372036854775808", "1.5", R"("1x")", "true"})
    EXPECT_THAT(json_error(R"({"compare":[{"version":)" + number + "}]}"),
                HasSubstr("version must be a whole"));
}

TEST(EtcdJson, AcceptsAByteOrderMarkLineBreaksInBase64AndNull) {
  EXPECT_EQ(from_json<pb::PutRequest>("\xEF\xBB\xBF {\"key\":\"YWJj\\nZA==\",\"value\":null}\r\n").key(),
            "abcd");
}

TEST(EtcdJson, ErrorsNameTheirCause) {
  EXPECT_THAT(json_error("{}\n{\"compare\":]"), HasSubstr("line 2, column 12"));
  EXPECT_THAT(json_error(R"({"compare":{}})"), HasSubstr("compare must be an array"));
  EXPECT_THAT(json_error(R"({"compare":[{"target":"mod"}]})"), HasSubstr("unknown value \"mod\""));
  EXPECT_THAT(json_error(R"({"compare":[{"key":"YQ==YQ=="}]})"), HasSubstr("illegal base64"));
  EXPECT_THAT(json_error("[]"), HasSubstr("must be a JSON object"));
  EXPECT_THAT(json_error(std::string(1'000, '[')), HasSubstr("too deep"));
}

TEST(EtcdJson, ABodyHasALimitOfRequests) {
  std::string body;
  for (std::size_t i = 0; i < json_messages_max; ++i)
    body += "{}";
  EXPECT_EQ(json_error(body), "accepted");
  EXPECT_THAT(json_error(body + "{}"), HasSubstr("10000 requests"));
}

TEST(EtcdValues, OnlyObjectsAreJson) {
  EXPECT_EQ(media_type_of_value(" {\"a\": 1}\n"), media_type::json);
  for (const auto* text : {"", "5", "[1]", "\"a\"", "{", "{} {}"})
    EXPECT_EQ(media_type_of_value(text), media_type::text) << text;
  EXPECT_EQ(media_type_of_value("{\"a\":\"\xff\"}"), media_type::bytes);
}

TEST(EtcdValues, NoKeyWasCreatedAtTheFirstRevision) {
  EXPECT_EQ(created_at("k", 0).number, 0U);
  EXPECT_EQ(created_at("k", 1).number, UINT64_MAX);
  EXPECT_EQ(created_at("k", 2).number, 1U);
}

TEST(EtcdEvents, HaveTheOrderOfTheOperations) {
  EXPECT_THAT(keys_in(encode_events(history(), {})), ElementsAre("b", "a", "c", "d"));
  EXPECT_THAT(keys_in(encode_events(history(), {.puts = false})), ElementsAre("c"));
  EXPECT_EQ(encode_events(history(), {false, false}), "");
}

TEST(EtcdEvents, AreSplitBetweenRevisions) {
  const auto all = encode_events(history(), {});
  const auto [early, late] = split_events(all, revision_t{2});
  EXPECT_THAT(keys_in(early), ElementsAre("b", "a", "c"));
  EXPECT_EQ(early + late, all);
  EXPECT_EQ(split_events(all, revision_t{}).first, "");
}

TEST(EtcdEvents, FragmentsHoldWholeEvents) {
  const auto all = encode_events(history(), {});
  const auto parts = fragment_events(all, 150);
  ASSERT_EQ(parts.size(), 3U);
  EXPECT_THAT(keys_in(parts[1]), ElementsAre("a", "c"));
  EXPECT_EQ(parts[0] + parts[1] + parts[2], all);
  EXPECT_EQ(fragment_events(all, 1).size(), 4U);
}

} // namespace
} // namespace troupe::net::etcd::translation_tests
