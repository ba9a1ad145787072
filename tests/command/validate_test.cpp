#include "command/codec.hpp"
#include "command/limits.hpp"
#include "tests/command/command_samples.hpp"

#include <gtest/gtest.h>

namespace troupe::validate_tests {
namespace {

constexpr command_bounds bounds{.key_bytes_max = 8, .value_bytes_max = 16, .command_bytes_max = 256};

command with(transaction t) {
  return {{}, {}, std::move(t)};
}
command putting(std::string key, std::string value) {
  return with({{}, {put_operation{std::move(key), blob{value}, media_type::bytes}}, {}});
}

void expect_refused(const command& c, errc code, std::string_view naming) {
  auto r = validate(c, bounds);
  ASSERT_FALSE(r);
  EXPECT_EQ(r.error().code, code) << r.error().detail;
  EXPECT_NE(r.error().detail.find(naming), std::string::npos) << r.error().detail;
}

TEST(validate, accepts_what_is_within_the_bounds) {
  for (auto& c : samples::commands())
    EXPECT_TRUE(validate(c, bounds));
  EXPECT_TRUE(validate(putting(std::string(8, 'k'), std::string(16, 'v')), bounds));
}

TEST(validate, names_the_key_at_fault) {
  expect_refused(putting("", "v"), errc::invalid_argument, "empty");
  expect_refused(putting("123456789", "v"), errc::too_large, "\"123456789\"");
  expect_refused(putting("k\n\xff", std::string(17, 'v')), errc::too_large, "\"k\\x0a\\xff\"");
  expect_refused(with({{{"123456789", {}, {}, {}, 0}}, {}, {}}), errc::too_large, "\"123456789\"");
  expect_refused(with({{{"c", {}, {}, blob{std::string(17, 'v')}, 0}}, {}, {}}), errc::too_large, "\"c\"");
  expect_refused(with({{}, {}, {get_operation{""}}}), errc::invalid_argument, "empty");
  expect_refused(with({{}, {delete_range_operation{"123456789", ""}}, {}}), errc::too_large, "\"123456789\"");
  expect_refused(with({{}, {}, {delete_range_operation{"", "123456789"}}}), errc::too_large, "\"123456789\"");
}

TEST(validate, bounds_the_whole) {
  transaction many;
  for (int i = 0; i < 20; ++i)
    many.success.push_back(put_operation{"k", blob{std::string(16, 'v')}, {}});
  expect_refused(with(many), errc::too_large, "256");
  many.success.assign(limits::operations_max + 1, get_operation{"k"});
  expect_refused(with(many), errc::too_large, "100000");
  many.success.clear();
  for (char first = 'a'; many.success.size() <= limits::range_deletions_max; ++first)
    many.success.push_back(delete_range_operation{{first}, {static_cast<char>(first + 1)}});
  expect_refused(with(many), errc::too_large, "17 ranges to delete, the limit is 16");
}

TEST(validate, refuses_ranges_that_overlap) {
  using range = delete_range_operation;
  const auto both = [](range a, range b) { return with({{}, {a, b}, {}}); };
  expect_refused(both({"a", "c"}, {"b", "d"}), errc::invalid_argument, "overlap");
  expect_refused(both({"b", ""}, {"a", "c"}), errc::invalid_argument, "overlap");
  expect_refused(both({"", ""}, {"", ""}), errc::invalid_argument, "overlap");
  EXPECT_TRUE(validate(both({"a", "b"}, {"b", "c"}), bounds));
  EXPECT_TRUE(validate(both({"a", "c"}, {"b", "b"}), bounds)) << "the second range is empty";
}

TEST(validate, checks_the_stamps) {
  command c = putting("k", "v");
  c.session = session_stamp{session_id{0}, sequence_t{1}, sequence_t{1}};
  expect_refused(c, errc::invalid_argument, "start at 1");
  c.session = session_stamp{session_id{1}, sequence_t{2}, sequence_t{3}};
  expect_refused(c, errc::invalid_argument, "lowest");
  c.session.reset();
  c.idempotency = idempotency_stamp{"", 0, 0};
  expect_refused(c, errc::invalid_argument, "255");
  c.idempotency = idempotency_stamp{std::string(256, 'i'), 0, 0};
  expect_refused(c, errc::invalid_argument, "255");
}

TEST(validate, looks_at_annotations_and_models) {
  constexpr command_bounds wide{.key_bytes_max = 8, .value_bytes_max = 16, .command_bytes_max = 1 << 20};
  for (auto& all :
       {samples::embedding_commands(), samples::increment_commands(), samples::delete_range_commands()})
    for (auto& c : all)
      EXPECT_TRUE(validate(c, wide));
  auto annotating = [](std::string key, embedding_outcome o, blob vectors) {
    return with({{}, {put_embedding_operation{std::move(key), {}, {}, o, std::move(vectors)}}, {}});
  };
  auto good = encode_vectors(samples::some_vectors());
  expect_refused(annotating("", embedding_outcome::embedded, good), errc::invalid_argument, "empty");
  expect_refused(annotating("123456789", embedding_outcome::embedded, good), errc::too_large, "123456789");
  expect_refused(annotating("k", embedding_outcome::failed, good), errc::invalid_argument, "\"k\"");
  expect_refused(annotating("k", embedding_outcome::embedded, {}), errc::invalid_argument, "\"k\"");
  expect_refused(annotating("k", embedding_outcome::embedded, blob{std::string(16'000'000, '\0')}),
                 errc::too_large, "16000000");
  // A whole command counts, vectors included.
  auto large = encode_vectors({{{0, 1}}, std::vector<float>(100)});
  expect_refused(annotating("k", embedding_outcome::embedded, large), errc::too_large, "256");
  auto setting = [](embedding_provider provider, std::string name, std::uint32_t dimension) {
    return command{{}, {}, set_embedding{{provider, std::move(name), dimension, {}}}};
  };
  EXPECT_TRUE(validate(setting(embedding_provider::client, "m", limits::vector_dimension_max), bounds));
  EXPECT_TRUE(validate(setting(embedding_provider::none, "", 0), bounds));
  expect_refused(setting(embedding_provider::client, std::string(129, 'm'), 3), errc::too_large, "128");
  expect_refused(setting(embedding_provider::client, "m", 0), errc::invalid_argument, "4096");
  expect_refused(setting(embedding_provider::http, "m", 4097), errc::invalid_argument, "4096");
  expect_refused(setting(embedding_provider::none, "", 3), errc::invalid_argument, "is 0");
}

TEST(prefix_end, is_the_first_key_behind_the_prefix) {
  EXPECT_EQ(prefix_end("user/"), "user0");
  EXPECT_EQ(prefix_end("a\xff\xff"), "b");
  EXPECT_EQ(prefix_end("\xff\xff"), "");
  EXPECT_EQ(prefix_end(""), "");
  EXPECT_EQ(prefix_end(std::string(1, '\0')), "\x01");
}

TEST(validate, ends_of_keys_are_within_their_limits) {
  const command_bounds bounds{100, 100, 10'000};
  auto valid = [&](decltype(command::body) body) {
    return bool(validate({{}, {}, std::move(body)}, bounds));
  };
  auto ending = [&](key_end end) {
    return valid(transaction{{}, {put_operation{"k", {}, {}, end}}, {}}) &&
           valid(transaction{{}, {}, {touch_operation{"k", end}}});
  };
  EXPECT_TRUE(ending(key_end::after(1)));
  EXPECT_TRUE(ending(key_end::after(limits::ttl_ms_max)));
  EXPECT_FALSE(ending(key_end::after(0)));
  EXPECT_FALSE(ending(key_end::after(limits::ttl_ms_max + 1)));
  EXPECT_TRUE(ending(key_end::with(lease_id{1})));
  EXPECT_FALSE(ending(key_end::with({})));
  EXPECT_FALSE(ending(key_end::with(lease_id{limits::lease_id_max + 1})));
  EXPECT_TRUE(valid(grant_lease{{}, 1}));
  EXPECT_FALSE(valid(grant_lease{{}, 0}));
  EXPECT_FALSE(valid(grant_lease{lease_id{limits::lease_id_max + 1}, 1}));
  EXPECT_FALSE(valid(revoke_lease{{}}));
  EXPECT_FALSE(valid(expire_keys{})) << "only the leader proposes it";
}

TEST(may_grow, looks_at_both_branches_and_at_vectors) {
  auto of = [](std::vector<operation> success, std::vector<operation> failure = {}) {
    return may_grow({{}, {}, transaction{{}, std::move(success), std::move(failure)}});
  };
  put_embedding_operation vectors{"k", {}, {}, embedding_outcome::embedded, blob{"vectors"}};
  put_embedding_operation none{"k", {}, {}, embedding_outcome::skipped, {}};
  EXPECT_TRUE(of({put_operation{"k", {}, {}}}));
  EXPECT_TRUE(of({delete_operation{"k"}}, {put_operation{"k", {}, {}}}));
  EXPECT_TRUE(of({vectors}));
  EXPECT_TRUE(of({delete_operation{"k"}}, {increment_operation{"k", -1}}));
  EXPECT_FALSE(of({none}));
  EXPECT_FALSE(of({}));
  EXPECT_FALSE(of({delete_operation{"k"}, get_operation{"k"}}, {delete_operation{"j"}}));
  EXPECT_FALSE(of({delete_range_operation{"a", "b"}}));
  EXPECT_FALSE(of({touch_operation{"k", key_end::after(1)}})) << "the keys of others would end";
  EXPECT_TRUE(may_grow({{}, {}, grant_lease{{}, 1}}));
  EXPECT_TRUE(
      may_grow({{}, {}, collection_change{"c", collection_settings{.prefix = "c/", .synonyms = {"a, b"}}}}));
  EXPECT_FALSE(
      may_grow({{}, {}, collection_change{"c", collection_settings{.prefix = "c/", .index = false}}}));
  EXPECT_FALSE(may_grow({{}, {}, collection_change{"c", {}}}));
  EXPECT_FALSE(may_grow({{}, {}, revoke_lease{lease_id{1}}}));
  EXPECT_FALSE(may_grow({{}, {}, expire_keys{}}));
  EXPECT_FALSE(may_grow({{}, {}, open_session{}}));
  EXPECT_FALSE(may_grow({{}, {}, compact_history{}}));
  EXPECT_FALSE(may_grow({{}, {}, set_memory_alarm{true}}));
}

} // namespace
} // namespace troupe::validate_tests
