#include "command/codec.hpp"
#include "command/vectors.hpp"
#include "tests/command/command_samples.hpp"
#include "tests/fuzzing/pieces.hpp"
#include "tests/fuzzing/seeds.hpp"

namespace troupe::fuzzing {

namespace {

/// The level of these seeds, fixed so that a new feature level leaves their bytes as they are.
constexpr feature_level seed_level = 2;

std::string entry_of(char how, char later, const command& c) {
  std::string out{how, later};
  append_stretch(out, encode_command(c).view());
  return out;
}

command changing(std::vector<operation> operations) {
  return {{}, {}, transaction{{}, std::move(operations), {}}};
}

/// A session with a request that is repeated; an idempotency key; a model and vectors; deletes and
/// compaction.
std::string history() {
  std::string out = entry_of(0, 1, {{}, {}, open_session{}});
  command stamped = changing({put_operation{"k", blob{"once"}, media_type::text}});
  stamped.session = session_stamp{session_id{1}, sequence_t{2}, sequence_t{1}};
  out += entry_of('\xe8', 1, stamped) + entry_of('\xe8', 1, stamped);
  command keyed = changing({put_operation{"a", blob{"{}"}, media_type::json}, get_operation{"k"}});
  keyed.idempotency = idempotency_stamp{"key", 1, 2};
  out += entry_of(0, 1, keyed) + entry_of(0, 1, keyed);
  embedding_model model{embedding_provider::client, "m@1", 3, vector_metric::cosine};
  out += entry_of(0, 1, {{}, {}, set_embedding{model}});
  out += entry_of(
      0, 1,
      changing({put_operation{"v", blob{"text"}, media_type::text},
                put_embedding_operation{
                    "v", {}, {}, embedding_outcome::embedded, encode_vectors(samples::some_vectors())}}));
  transaction compared{{{"k", compare_target::exists, compare_op::equal, {}, 1}},
                       {delete_operation{"k"}},
                       {put_operation{"else", blob{"x"}, media_type::bytes}}};
  out += entry_of(0, 1, {{}, {}, compared}) + entry_of(0, 1, {{}, {}, compared});
  out += entry_of(0, 1, {{}, {}, compact_history{revision_t{3}}});
  out += entry_of(16, 100, {{}, {}, close_session{session_id{1}}});
  return out;
}

void make_level_9_seeds(const seed_sink& keep) {
  const embedding_model model{embedding_provider::http, "m", 2, vector_metric::cosine, 500, "q: ", "d: "};
  const command commands[]{
      {{}, {}, raise_feature_level{9}},
      {{}, {}, set_embedding{model}},
      {{}, {}, retry_embeddings{}},
      {{}, {}, access_change{initial_administrator{{{{9}}, "admin", "t", 1, 2}}}, member_caller}};
  std::string entries;
  for (auto& c : commands) {
    const auto name = "level-9-" + std::to_string(&c - commands);
    keep("commands", name, '\0' + std::string(encode_command(c).view()));
    keep("apply", name, entries += entry_of(0, 1, c));
  }
  keep("commands", "request-time-left",
       '\1' + encode_requests({{1, 500, read_request{lease_query{{}, {}, true}}}}));
}

void make_rich_seeds(const seed_sink& keep) {
  auto entries = entry_of(0, 1, {{}, {}, raise_feature_level{levels::rich_transactions}});
  const auto commands = samples::rich_commands();
  for (std::size_t i = 0; i < commands.size(); ++i) {
    const auto name = "rich-" + std::to_string(i);
    keep("commands", name, '\0' + std::string(encode_command(commands[i]).view()));
    keep("apply", name, entries += entry_of(0, 1, commands[i]));
  }
  keep("commands", "result-rich", '\3' + encode_result(samples::some_rich_result()));
}

void make_access_seeds(const seed_sink& keep) {
  const access_role role{"r", {"a"}, {"a", "b"}, {permission::monitor}};
  const add_token token{{{5, 6, 7, 8}}, "ada", "t", 1, 2, password_hash{}};
  const auto ada = token.hash.id();
  const auto leased = changing({put_operation{"b", {}, {}, key_end::with(lease_id{7})}}).body;
  const command commands[]{
      {{}, {}, raise_feature_level{7}},
      {{}, {}, access_change{role}},
      {{}, {}, access_change{put_user{"ada", std::vector<std::string>{"r"}, password_hash{}}}},
      {{}, {}, access_change{token}},
      {{}, {}, access_change{reset_administrator{{{{9}}, "admin", "t", 1, 2}}}, member_caller},
      {{}, {}, open_session{}, ada},
      {{}, {}, grant_lease{lease_id{7}, 9}, ada},
      {{}, idempotency_stamp{"key", 1, 2}, leased, ada},
      {{}, {}, revoke_lease{lease_id{7}}, ada},
      {{}, {}, access_change{remove_token{ada}}, ada},
      {{}, {}, access_change{remove_user{"ada"}}},
      {{}, {}, access_change{remove_role{"r"}}}};
  std::string entries;
  for (auto& c : commands) {
    const auto name = "access-" + std::to_string(&c - commands);
    keep("commands", name, '\0' + std::string(encode_command(c).view()));
    keep("apply", name, entries += entry_of(0, 1, c));
  }
  keep("commands", "request-access",
       '\1' + with_token("troupe_1", encode_requests({{1, 500, access_request{}}})));
  const access_listing listing{true, {role}, {{"ada", {"r"}, true}}, {{ada, "ada", "t", 1, 2}}};
  keep("commands", "answer-access", '\2' + encode_answers({{1, listing}}));
}

void make_collection_seeds(const seed_sink& keep) {
  const collection_settings shop{"a", true, {"t^2"}, true, {"t"}, "german", {"x, y"}, sort_key{"n", true}};
  const command commands[]{{{}, {}, raise_feature_level{11}},
                           {{}, {}, collection_change{"shop", shop}},
                           {{}, {}, collection_change{"shop", std::nullopt}}};
  std::string entries;
  for (auto& c : commands) {
    const auto name = "collection-" + std::to_string(&c - commands);
    keep("commands", name, '\0' + std::string(encode_command(c).view()));
    keep("apply", name, entries += entry_of(0, 1, c));
  }
  keep("commands", "answer-collections", '\2' + encode_answers({{1, collection_listing{{{"shop", shop}}}}}));
  auto tuned = shop;
  tuned.geo = tuned.html = tuned.infix = tuned.boosts = {"t"};
  tuned.rules = {{"x", true, {"a1"}, {"a2"}}};
  tuned.collation = "de";
  const command change{{}, {}, collection_change{"shop", tuned}};
  keep("commands", "collection-options", '\0' + std::string(encode_command(change).view()));
  keep("apply", "collection-options",
       entry_of(0, 1, {{}, {}, raise_feature_level{16}}) + entry_of(0, 1, change));
  search_request near;
  near.near = geo_near{"at", 1, 2, 3};
  near.box = geo_box{"at", 1, 2, 3, 4};
  near.boosts = {"n^2"};
  near.facets = {{"t", 3, "x"}};
  keep("commands", "request-places", '\1' + encode_requests({{1, 500, near}}));
}

void make_retrieval_seeds(const seed_sink& keep) {
  auto entries = history() + entry_of(0, 1, {{}, {}, raise_feature_level{levels::collection_models}});
  for (int number = 0; const auto& c : samples::model_commands()) {
    keep("commands", "model-" + std::to_string(number++), '\0' + std::string(encode_command(c).view()));
    entries += entry_of(0, 1, c);
  }
  keep("apply", "models", entries + entry_of(0, 1, samples::embedding_commands().front()));
  entries += entry_of(0, 1, {{}, {}, raise_feature_level{levels::lossless_writes}});
  for (int number = 0; const auto& c : samples::lossless_commands()) {
    keep("commands", "lossless-" + std::to_string(number++), '\0' + std::string(encode_command(c).view()));
    entries += entry_of(0, 1, c);
  }
  keep("apply", "lossless", entries);
  entries += entry_of(0, 1, {{}, {}, raise_feature_level{levels::remembered_archive}});
  for (int number = 0; const auto& c : samples::level_26_commands()) {
    keep("commands", "level-26-" + std::to_string(number++), '\0' + std::string(encode_command(c).view()));
    entries += entry_of(0, 1, c);
  }
  keep("apply", "level-26", entries);
  entries += entry_of(0, 1, {{}, {}, raise_feature_level{levels::definition_tags}});
  for (int number = 0; const auto& c : samples::level_27_commands()) {
    keep("commands", "level-27-" + std::to_string(number++), '\0' + std::string(encode_command(c).view()));
    entries += entry_of(0, 1, c);
  }
  keep("apply", "level-27", entries);
  entries += entry_of(0, 1, {{}, {}, raise_feature_level{levels::signing_keys}});
  for (int number = 0; const auto& c : samples::level_29_commands()) {
    keep("commands", "level-29-" + std::to_string(number++), '\0' + std::string(encode_command(c).view()));
    entries += entry_of(0, 1, c);
  }
  keep("apply", "level-29", entries);
  entries += entry_of(0, 1, {{}, {}, raise_feature_level{levels::json_patch}});
  for (int number = 0; const auto& c : samples::level_30_commands()) {
    keep("commands", "level-30-" + std::to_string(number++), '\0' + std::string(encode_command(c).view()));
    entries += entry_of(0, 1, c);
  }
  keep("apply", "level-30", entries);
  entries += entry_of(0, 1, {{}, {}, raise_feature_level{levels::checked_writes}});
  for (int number = 0; const auto& c : samples::level_31_commands()) {
    keep("commands", "level-31-" + std::to_string(number++), '\0' + std::string(encode_command(c).view()));
    entries += entry_of(0, 1, c);
  }
  keep("apply", "level-31", entries);
  keep("json_patches", "every-operation",
       std::string{samples::some_json_patch}.append("\n").append(samples::some_patched_value));
  std::vector<request> searches;
  for (const auto& one : samples::retrievals())
    searches.push_back({1, 500, one});
  keep("commands", "request-retrieval", '\1' + encode_requests(searches));
  const auto found = encode_answers({{1, samples::some_retrieved()}});
  keep("commands", "answer-retrieval", '\2' + found);
  keep("http_answer", "retrieval", '\x2a' + found);
  keep("commands", "answer-plan", '\2' + encode_answers({{1, samples::some_planned()}}));
}

} // namespace

void make_value_seeds(const seed_sink& keep) {
  auto number = 0;
  auto name = [&](const char* what) { return what + std::to_string(number++); };
  std::string every;
  for (auto commands : {samples::commands(), samples::embedding_commands()})
    for (auto& c : commands) {
      keep("commands", name("command-"), '\0' + std::string(encode_command(c).view()));
      every += entry_of(0, 1, c);
    }
  for (auto& [which, c] : {std::pair{"raise", command{{}, {}, raise_feature_level{seed_level}}},
                           std::pair{"hold", command{{}, {}, hold_feature_level{true}}}}) {
    keep("commands", "command-" + std::string(which), '\0' + std::string(encode_command(c).view()));
    every += entry_of(0, 1, c);
  }
  auto increments = changing({put_operation{"n", blob{"41"}, media_type::text}, increment_operation{"n", 1}});
  keep("commands", "command-increment", '\0' + std::string(encode_command(increments).view()));
  keep("apply", "increments",
       entry_of(0, 1, {{}, {}, raise_feature_level{3}}) + entry_of(0, 1, increments) +
           entry_of(0, 1, changing({increment_operation{"n", -50}})));
  auto deletion =
      changing({put_operation{"n/1", blob{"1"}, media_type::text}, delete_range_operation{"n", "o"}});
  keep("commands", "command-delete-range", '\0' + std::string(encode_command(deletion).view()));
  keep("apply", "delete-range",
       entry_of(0, 1, {{}, {}, raise_feature_level{4}}) + entry_of(0, 1, increments) +
           entry_of(0, 1, deletion) + entry_of(0, 1, changing({delete_range_operation{}})));
  auto ending = changing({put_operation{"s/1", blob{"1"}, media_type::text, key_end::after(5)},
                          put_operation{"s/2", blob{"2"}, media_type::text, key_end::with(lease_id{7})},
                          touch_operation{"s/1", key_end::kept()}});
  keep("commands", "command-ends", '\0' + std::string(encode_command(ending).view()));
  keep("apply", "ends",
       entry_of(0, 1, {{}, {}, raise_feature_level{6}}) +
           entry_of(0, 1, {{}, {}, grant_lease{lease_id{7}, 9}}) + entry_of(0, 1, ending) +
           entry_of(100, 1, {{}, {}, expire_keys{{lease_id{7}}, INT64_MAX, 5}}) +
           entry_of(0, 1, {{}, {}, revoke_lease{lease_id{7}}}));
  make_access_seeds(keep);
  make_collection_seeds(keep);
  make_level_9_seeds(keep);
  make_rich_seeds(keep);
  make_retrieval_seeds(keep);
  keep("apply", "every-command", every);
  keep("apply", "history", history());
  std::string proposals = entry_of(0, 1, {{}, {}, raise_feature_level{2}});
  for (unsigned char number : {1, 2, 2, 200, 7}) {
    auto write = entry_of('\x80', 1, samples::commands().front());
    proposals += write.substr(0, 1) + static_cast<char>(number) + write.substr(1);
  }
  keep("apply", "proposals", proposals);
  for (auto& r : samples::requests())
    keep("commands", name("request-"), '\1' + encode_requests({r}));
  keep("commands", "requests-of-level-24", '\1' + encode_requests(samples::requests(), 24));
  auto similar = samples::some_search();
  similar.min_similarity = 0.5;
  keep("commands", "request-min-similarity", '\1' + encode_requests({{1, 500, similar}}));
  for (auto& a : samples::answers()) {
    keep("commands", name("answer-"), '\2' + encode_answers({a}));
    for (char plan = 0; plan < 11; ++plan)
      if (plan % 4 == static_cast<char>(a.id % 4))
        keep("http_answer", name("answer-"), plan + encode_answers({a}));
  }
  keep("http_answer", "every-answer", '\6' + encode_answers(samples::answers()));
  // To the deletion of a range and to a transaction.
  for (auto& [route, plan] : {std::pair{"deletion-of-range", '\x29'}, std::pair{"deletion-of-txn", '\x05'}})
    keep("http_answer", route, plan + encode_answers({{1, samples::some_deletions()}}));
  // To a transaction and to /v1/incr.
  for (auto& [route, plan] : {std::pair{"sums-of-txn", '\x05'}, std::pair{"sums-of-incr", '\x11'}})
    keep("http_answer", route, plan + encode_answers({{1, samples::some_sums()}}));
  keep("commands", "result", '\3' + encode_result(samples::some_result()));
  keep("commands", "result-sums", '\3' + encode_result(samples::some_sums()));
  keep("commands", "result-deletions", '\3' + encode_result(samples::some_deletions()));
  auto vectors = encode_vectors(samples::some_vectors());
  keep("commands", "vectors", std::string("\4\3\0", 3) + std::string(vectors.view()));
}

} // namespace troupe::fuzzing
