#pragma once

// One value of every encoded type, with every alternative and every optional member in use.

#include "command/limits.hpp"
#include "command/request.hpp"
#include "command/vectors.hpp"

#include <limits>
#include <string>
#include <vector>

namespace troupe::samples {

inline key_value some_key_value() {
  return {"user/1", blob{"\x01\x02"}, media_type::json, revision_t{3}, revision_t{7}, 2};
}

inline transaction some_transaction() {
  return {.compares = {{"a", compare_target::value, compare_op::not_equal, blob{"x"}, 0},
                       {"b", compare_target::version, compare_op::greater, {}, 9}},
          .success = {put_operation{"k", blob{"value"}, media_type::text}, delete_operation{"gone"},
                      get_operation{"k"}},
          .failure = {get_operation{"other"}}};
}

inline passage_vectors some_vectors() {
  return {.passages = {{0, 5}, {6, 11}}, .vectors = {1, -2, 0.5, 0, 3, 4}};
}

inline put_embedding_operation some_embedding() {
  return {"k", revision_t{7}, model_id{3}, embedding_outcome::embedded, encode_vectors(some_vectors())};
}

/// A command of format version 2.
inline std::vector<command> embedding_commands() {
  transaction t{.compares = {},
                .success = {put_operation{"k", blob{"value"}, media_type::text}, some_embedding()},
                .failure = {put_embedding_operation{"x", {}, {}, embedding_outcome::skipped, {}}}};
  embedding_model model{embedding_provider::client, "mine@1", 3, vector_metric::l2};
  return {
      {.session = session_stamp{session_id{5}, sequence_t{6}, sequence_t{4}}, .idempotency = {}, .body = t},
      {.session = {}, .idempotency = {}, .body = set_embedding{model}},
      {.session = {}, .idempotency = {}, .body = set_embedding{}}};
}

/// Commands of format version 5.
inline std::vector<command> increment_commands() {
  transaction mixed{
      .compares = {{"n", compare_target::exists, compare_op::equal, {}, 1}},
      .success = {increment_operation{"n", 5}, get_operation{"n"}, some_embedding()},
      .failure = {put_operation{"n", blob{"41"}, media_type::text}, increment_operation{"n", -1}}};
  transaction smallest{.compares = {},
                       .success = {increment_operation{"n", std::numeric_limits<std::int64_t>::min()}},
                       .failure = {}};
  return {{.session = {}, .idempotency = idempotency_stamp{"visit", 1, 2}, .body = mixed},
          {.session = {}, .idempotency = {}, .body = smallest}};
}

/// Commands of format version 6.
inline std::vector<command> delete_range_commands() {
  transaction mixed{.compares = {{"n", compare_target::exists, compare_op::equal, {}, 1}},
                    .success = {delete_range_operation{"a", "b"}, increment_operation{"n", 5}},
                    .failure = {delete_range_operation{std::string("k\0", 2), ""}, get_operation{"k"}}};
  transaction everything{.compares = {}, .success = {delete_range_operation{}}, .failure = {}};
  return {{.session = {}, .idempotency = idempotency_stamp{"clear", 1, 2}, .body = mixed},
          {.session = {}, .idempotency = {}, .body = everything}};
}

/// Commands of format version 7.
inline std::vector<command> end_commands() {
  transaction mixed{.compares = {},
                    .success = {put_operation{"k", blob{"v"}, media_type::text, key_end::after(30'000)},
                                put_operation{"plain", blob{"v"}, media_type::text},
                                increment_operation{"n", 5, key_end::with(lease_id{7})},
                                touch_operation{"k", key_end::kept()}, delete_range_operation{"a", "b"}},
                    .failure = {increment_operation{"n", 5}, touch_operation{"k", {}}}};
  return {
      {.session = {}, .idempotency = idempotency_stamp{"end", 1, 2}, .body = mixed},
      {.session = {}, .idempotency = {}, .body = grant_lease{lease_id{}, 10'000}},
      {.session = {}, .idempotency = {}, .body = revoke_lease{lease_id{limits::lease_id_max}}},
      {.session = {}, .idempotency = {}, .body = expire_keys{{lease_id{7}, lease_id{9}}, 123'456, 1'000}}};
}

/// Commands of format version 11, each for one reason.
inline std::vector<command> rich_commands() {
  const revision_filter filter{revision_t{1}, revision_t{9}, revision_t{2}, revision_t{8}};
  const std::vector<operation> operations{
      put_operation{"k", blob{"v"}, media_type::text, key_end::after(5), true},
      put_operation{"k", blob{"v"}, media_type::text, key_end::kept(), false, true},
      touch_operation{"k", {}, true},
      touch_operation{"k", {}, false, true},
      delete_operation{"k", true},
      delete_range_operation{"a", "b", true},
      range_operation{"a", "", 5, true, true, true, sort_target::mod_revision, filter, revision_t{1}},
      merge_patch_operation{"k", blob{R"({"a":null})"}, 100},
      some_transaction()};
  std::vector<command> all{
      {{}, {}, compact_history{revision_t{1}, true}},
      {{}, {}, transaction{{}, {put_operation{"b", {}}, put_operation{"a", {}}}, {}, true}}};
  for (const auto& op : operations)
    all.push_back({{}, {}, transaction{{}, {op}, {}}});
  for (const auto& c : {compare{"", compare_target::version, compare_op::less, {}, 3, "b"},
                        compare{"k", compare_target::lease, compare_op::equal, {}, 7},
                        compare{"k", compare_target::value, compare_op::not_equal, blob{"v"}, 0, {}, true}})
    all.push_back({{}, {}, transaction{{c}, {}, {}}});
  return all;
}

/// Commands of format version 19, each for one reason.
inline std::vector<command> model_commands() {
  embedding_model named{embedding_provider::http, "m@1", 2};
  named.alias = "other";
  const auto with = [](const std::string& name, const embedding_model& model) {
    return command{{}, {}, collection_change{name, collection_settings{.prefix = name, .model = model}}};
  };
  return {with("k", client_vectors(2, vector_metric::l2)),
          with("n", named),
          with("r", {}),
          {{}, {}, set_embedding{named}},
          {{}, {}, collection_change{"r", std::nullopt, true}}};
}

/// More vectors than a value had below feature level 25.
inline blob many_passages() {
  constexpr std::size_t count = limits::few_passages_max + 1;
  return encode_vectors({std::vector<passage>(count), std::vector<float>(2 * count, 1)});
}

/// A JSON Patch with every operation, and a value that it fits.
inline constexpr std::string_view some_json_patch =
    R"([{"op":"test","path":"/a/1","value":{"b":1.0}},{"op":"add","path":"/a/-","value":"x"},)"
    R"({"op":"incr","path":"/n","value":-2.5e1},{"op":"copy","from":"/a","path":"/c~1d"},)"
    R"({"op":"move","from":"/a/0","path":"/e"},{"op":"replace","path":"/c~1d/0","value":[]},)"
    R"({"op":"remove","path":"/a/1"}])";
inline constexpr std::string_view some_patched_value = R"({"a": [null, {"b": 1}], "n": 0.10})";

/// Commands of format version 24.
inline std::vector<command> level_30_commands() {
  const json_patch_operation patch{"k", blob{some_json_patch}, 1'000};
  const put_operation put{"k", blob{some_patched_value}, media_type::json};
  return {{{}, {}, transaction{{}, {put, patch}, {}}},
          {{}, {}, transaction{{}, {transaction{{}, {patch}, {patch}}}, {}}}};
}

/// Commands of format version 25.
inline std::vector<command> level_31_commands() {
  const collection_settings own_vectors{.prefix = "c/", .model = client_vectors(2)};
  return {{{}, {}, collection_change{.name = "c", .settings = own_vectors, .kept = metric_setting}}};
}

/// Commands of format version 23.
inline std::vector<command> level_29_commands() {
  return {{{}, {}, access_change{signing_key{"admin", "k", signature_algorithm::es256, "der"}}},
          {{}, {}, access_change{remove_signing_key{"a:b", "k"}}}};
}

/// Commands of format version 22, each for one reason.
inline std::vector<command> level_27_commands() {
  return {{{}, {}, access_change{remove_role{"r"}, 7}},
          {{}, {}, collection_change{.name = "c", .settings = {}, .if_tag = tag_of_absent}}};
}

/// Commands of format version 21, each for one reason.
inline std::vector<command> level_26_commands() {
  const add_token lasting{{{1, 2, 3, 4}}, "admin", "first", 1, add_token::never};
  return {{{}, {}, set_archive{{1, 2}, 3, index_t{4}}},
          {{}, {}, access_change{initial_administrator{lasting}}}};
}

/// Commands of format version 20, each for one reason.
inline std::vector<command> lossless_commands() {
  const auto doing = [](operation op) { return command{{}, {}, transaction{{}, {std::move(op)}, {}}}; };
  return {doing(put_operation{.key = "k", .value = blob{"9"}, .drop_vector = true}),
          doing(put_embedding_operation{"k", {}, {}, embedding_outcome::embedded, many_passages()}),
          {{}, {}, transaction{{{"k", compare_target::number, compare_op::less, blob{"1e1"}}}, {}, {}}},
          {{}, {}, collection_change{"c", collection_settings{"c/"}, false, setting_named("index")}},
          {{}, {}, collection_change{"c", std::nullopt, false, 0, true}}};
}

inline command_result some_rich_result() {
  auto leased = some_key_value();
  leased.lease = lease_id{7};
  command_result r;
  r.results = {put_result{false, leased}, hidden_result{true}, merge_patch_result{true},
               transaction_result{true, {range_result{{leased}, true, 5}, delete_range_result{1, {leased}}}}};
  return r;
}

inline std::vector<command> commands() {
  command stamped{.session = session_stamp{session_id{5}, sequence_t{6}, sequence_t{4}},
                  .idempotency = idempotency_stamp{"f81d4fae-7dec", 0x1122334455667788, 0x99aabbccddeeff00},
                  .body = some_transaction()};
  return {stamped,
          {.session = {}, .idempotency = {}, .body = transaction{}},
          {.session = {}, .idempotency = {}, .body = open_session{}},
          {.session = {}, .idempotency = {}, .body = close_session{session_id{77}}},
          {.session = {}, .idempotency = {}, .body = compact_history{revision_t{1234}}}};
}

inline command_result some_result() {
  return {.code = outcome::applied,
          .replayed = true,
          .truncated = false,
          .succeeded = true,
          .revision = revision_t{42},
          .session = session_id{9},
          .results = {put_result{true}, delete_result{false}, get_result{}, get_result{some_key_value()},
                      put_embedding_result{true}}};
}

/// The answer to the first of increment_commands().
inline command_result some_sums() {
  return {.code = outcome::applied,
          .replayed = false,
          .truncated = false,
          .succeeded = true,
          .revision = revision_t{43},
          .session = {},
          .results = {increment_result{-46}, get_result{some_key_value()}, put_embedding_result{false}}};
}

/// The answer to the first of delete_range_commands().
inline command_result some_deletions() {
  return {.code = outcome::applied,
          .replayed = false,
          .truncated = false,
          .succeeded = true,
          .revision = revision_t{44},
          .session = {},
          .results = {delete_range_result{70'000}, increment_result{5}}};
}

/// The answer to commands of end_commands().
inline command_result some_ends() {
  return {.code = outcome::applied,
          .replayed = false,
          .truncated = false,
          .succeeded = true,
          .revision = revision_t{45},
          .session = {},
          .results = {touch_result{true}, lease_result{lease_id{7}, 3}}};
}

inline watch_result some_events() {
  key_event changed{key_event::kind::put, key_event::match::begins, some_key_value(), some_key_value()};
  key_event gone{key_event::kind::expired, key_event::match::none, {}, {}};
  gone.now.key = "user/2";
  std::vector<revision_events> events{{revision_t{7}, {changed, gone}}, {revision_t{8}, {gone}}};
  return {.code = watch_outcome::ok,
          .revision = revision_t{9},
          .events = std::make_shared<const std::vector<revision_events>>(std::move(events)),
          .detail = {}};
}

inline search_request some_search() {
  return {.mode = search_mode::hybrid,
          .query = "red OR \"blue sky\"",
          .typos = false,
          .as_you_type = true,
          .vector = {0.5, -1, 2},
          .filter = "price<20",
          .prefix = "p/",
          .fields = {"title", "author.name"},
          .facets = {{"tags", 5}, {"year", 10}},
          .sort = "price",
          .descending = true,
          .limit = 20,
          .offset = 40,
          .text_weight = 0.25,
          .vector_weight = 0.75,
          .explain = true,
          .values = false,
          .highlights = false,
          .paged = true,
          .cursor = "c",
          .freshness = consistency::stale,
          .min_revision = revision_t{12},
          .wait_vectors = true};
}

inline search_result some_found() {
  search_explanation why{.text = {{"red", "title", 1.5, 2, 10, 12.5, 1, 0.75}},
                         .text_score = 0.75,
                         .text_rank = 1,
                         .vector_score = 0.5,
                         .vector_rank = 2,
                         .passage = 3};
  search_hit hit{.key = "p/1",
                 .mod_revision = revision_t{9},
                 .type = media_type::json,
                 .value = blob{"{}"},
                 .score = 0.03,
                 .highlights = {{"title", "a red door", {{2, 5}, {6, 10}}}},
                 .explanation = why};
  return {.code = search_outcome::ok,
          .hits = {hit, {.key = "p/2", .mod_revision = {}, .value = {}, .highlights = {}, .explanation = {}}},
          .total = 17,
          .facets = {{"tags", {{"blue", 3}, {"7", 2, facet_value::type::number}}}},
          .corrections = {{"recieve", {"receive"}}},
          .cursor = "n1/5/20",
          .indexed_revision = revision_t{40},
          .vector_revision = revision_t{39},
          .took_us = 250,
          .part = "q",
          .detail = "why",
          .begin = 1,
          .end = 2};
}

/// Searches of feature level 22, each for one reason.
inline std::vector<search_request> retrievals() {
  std::vector<search_request> all(8);
  all[0].passages = 3;
  all[1].like = "k";
  all[2].include_vectors = true;
  all[3].keys.emplace();
  all[4].keys.emplace(2, "k");
  all[5].ef = 200;
  all[6].text_fallback = true;
  all[7].further = {all[0]};
  return all;
}

inline search_result some_retrieved() {
  auto found = some_found();
  found.hits[0].passages = {{1, "title", "door", 6, 10, 0.5}, {0, "", "a", 0, 1, 0.25}};
  found.hits[0].vectors = encode_vectors(some_vectors());
  found.text_fallback = true;
  return found;
}

inline search_result some_planned() {
  auto found = some_found();
  found.plan = {{plan_step::way::prefix, "", 200}, {plan_step::way::test, "status", 41}};
  return found;
}

inline std::vector<request> requests() {
  return {
      {1, 500, write_request{blob{"encoded"}, true}},
      {2, 501, read_request{get_query{"k", revision_t{8}}, consistency::stale}},
      {3, 502,
       read_request{range_query{"a", "b", 10, 2000, true, true, revision_t{9}}, consistency::linearizable}},
      {4, 503, read_request{range_query{}, consistency::linearizable}},
      {5, 504, status_request{}},
      {6, 505, snapshot_now_request{}},
      {7, 506, some_search()},
      {8, 507, search_request{}},
      {9, 508, transfer_request{node_id{"n2"}}},
      {10, 509, member_request{member_action::replace, node_id{"n3"}, "127.0.0.1:7002"}},
      {11, 510, backup_request{77, index_t{12}, 1024}},
      {12, 511, read_request{lease_query{{lease_id{7}}, lease_id{5}}, consistency::linearizable}},
      {13, 512, read_request{lease_keys_query{lease_id{7}, "k", 5}, consistency::stale}},
      {14, 513, renew_leases_request{{lease_id{7}, lease_id{8}}}},
      {15, 514, watch_request{"a", "b", revision_t{7}, "price<2", false, false, true}}};
}

inline cluster_status some_status() {
  cluster_status s;
  s.cluster = {1, 2};
  s.self = node_id{"n1"};
  s.role = node_role::leader;
  s.leader = node_id{"n1"};
  s.term = term_t{3};
  s.commit = index_t{10};
  s.applied = index_t{9};
  s.last = index_t{11};
  s.first = index_t{2};
  s.snapshot = index_t{1};
  s.revision = revision_t{8};
  s.compacted = revision_t{4};
  s.keys = 100;
  s.log_bytes = 1000;
  s.memory_bytes = 70;
  s.memory_quota = 80;
  s.memory_alarm = true;
  s.disk_full = true;
  s.members = {{node_id{"n1"}, "127.0.0.1:7000", "127.0.0.1:8000", node_role::leader, index_t{11}, 0},
               {node_id{"n2"}, "127.0.0.1:7001", "127.0.0.1:8001", node_role::learner, index_t{5}, -1, false,
                true, true}};
  s.waiting = {{node_id{"n3"}, "127.0.0.1:7002", "127.0.0.1:8002", node_role::forming, {}, -1, false, false}};
  s.search = {true, true, true, revision_t{8}, revision_t{7}, 90, 80, 1, "mine@1"};
  return s;
}

inline std::vector<answer> answers() {
  return {{1, some_result()},
          {2, query_result{query_outcome::compacted, revision_t{5}, revision_t{4}, {some_key_value()}, true}},
          {3, some_status()},
          {4, snapshot_result{index_t{6}, term_t{2}, 12345}},
          {5, refusal{refusal_kind::disk_full, 250, "no space left under /data"}},
          {8, refusal{refusal_kind::memory_full, 250, "the quota is reached"}},
          {10, refusal{refusal_kind::not_ready, 250, "it waits to be added"}},
          {6, some_found()},
          {7, transfer_result{node_id{"n2"}, term_t{4}}},
          {9, member_result{true, index_t{12}, 3, 1}},
          {11, backup_part{index_t{12}, 2048, "part of a file"}},
          {12, query_result{query_outcome::ok,
                            revision_t{5},
                            revision_t{4},
                            {some_key_value()},
                            false,
                            {{0, 500, {}}, {1, 0, lease_id{7}}},
                            {{lease_id{7}, 10'000, 3}}}},
          {13, some_events()},
          {14, watch_result{watch_outcome::compacted, revision_t{9}, {}, "why"}}};
}

} // namespace troupe::samples
