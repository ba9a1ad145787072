// What feature level 10 adds to commands and reads: versions, limits, and what needs no log entry.

#include "command/codec.hpp"
#include "tests/command/command_samples.hpp"

#include <gtest/gtest.h>

namespace troupe::rich_command_tests {
namespace {

constexpr command_bounds bounds{100, 100, limits::command_bytes_max};

command running(std::vector<operation> success, std::vector<operation> failure = {}) {
  return {{}, {}, transaction{{}, std::move(success), std::move(failure)}};
}
bool decodes(const command& c) {
  return decode_command(encode_command(c).view()).has_value();
}

TEST(rich_command, has_its_own_version_and_needs_its_level) {
  for (const auto& c : samples::rich_commands()) {
    EXPECT_TRUE(validate(c, bounds));
    std::string bytes{encode_command(c).view()};
    EXPECT_EQ(level_needed(bytes), levels::rich_transactions);
    EXPECT_EQ(level_needed(with_author(bytes, member_caller).view()), levels::rich_transactions);
    EXPECT_EQ(encoded_size(c), bytes.size());
    EXPECT_EQ(decode_command(bytes).value(), c);
    while (--bytes[0] > 0)
      EXPECT_FALSE(decode_command(bytes));
  }
}

TEST(rich_command, rich_results_round_trip_and_plain_results_keep_their_encoding) {
  const auto r = samples::some_rich_result();
  EXPECT_EQ(decode_result(encode_result(r)).value(), r);
  EXPECT_EQ(encoded_size(r), encode_result(r).size());
  EXPECT_EQ(decode_answers(encode_answers({{1, r}})).value().at(0), (answer{1, r}));
  EXPECT_EQ(encode_result(samples::some_result()).front(), static_cast<char>(outcome::applied));
}

TEST(rich_command, has_a_limited_depth_and_size) {
  auto c = running({get_operation{"k"}});
  for (std::size_t depth = 1; depth <= limits::transaction_depth_max + 1; ++depth) {
    EXPECT_EQ(validate(c, bounds).has_value(), depth <= limits::transaction_depth_max) << depth;
    EXPECT_EQ(decodes(c), depth <= limits::transaction_depth_max) << depth;
    c = running({}, {std::get<transaction>(c.body)});
  }
  const transaction half{{}, std::vector<operation>(limits::operations_max / 2 - 1, get_operation{"k"}), {}};
  EXPECT_TRUE(validate(running({half}, {half}), bounds) && decodes(running({half}, {half})));
  const auto larger = running({half}, {half, get_operation{"k"}});
  EXPECT_FALSE(validate(larger, bounds) || decodes(larger));

  const std::vector<operation> ranges(limits::ranges_max, delete_range_operation{"a", "b", true});
  EXPECT_TRUE(validate(running(ranges, ranges), bounds));
  EXPECT_FALSE(validate(running({range_operation{}, transaction{{}, {}, ranges}}), bounds));
}

TEST(rich_command, nested_operations_are_checked_like_others) {
  const auto nested = [](operation op) { return running({transaction{{}, {}, {std::move(op)}}}); };
  EXPECT_TRUE(may_grow(nested(put_operation{"k", {}})));
  EXPECT_TRUE(may_grow(nested(merge_patch_operation{"k", {}})));
  EXPECT_FALSE(may_grow(nested(range_operation{})));
  EXPECT_FALSE(validate(nested(get_operation{""}), bounds));
  EXPECT_FALSE(validate(nested(merge_patch_operation{"k", blob{"{}"}, 101}), bounds));
}

TEST(rich_command, a_transaction_is_read_only_if_it_has_no_write_session_or_idempotency_key) {
  const auto is_read = [](const command& c) {
    return read_only_transaction(encode_command(c).view()).has_value();
  };
  const operation get = get_operation{"k"};
  auto c = running({get, transaction{{compare{"k", {}, {}, {}}}, {range_operation{}}, {}}}, {get});
  EXPECT_EQ(read_only_transaction(encode_command(c).view()), std::get<transaction>(c.body));
  EXPECT_TRUE(is_read(running({})));
  EXPECT_FALSE(is_read(running({put_operation{"k", {}}})));
  EXPECT_FALSE(is_read(running({get, touch_operation{"k", {}}})));
  EXPECT_FALSE(is_read(running({get}, {transaction{{}, {}, {delete_operation{"k"}}}})));
  EXPECT_FALSE(is_read({{}, idempotency_stamp{"key", 1, 2}, c.body}));
  EXPECT_FALSE(is_read({session_stamp{session_id{1}, sequence_t{1}, sequence_t{1}}, {}, c.body}));
  EXPECT_FALSE(is_read({{}, {}, open_session{}}));
  const std::string bytes{encode_command(c).view()};
  for (std::size_t size = 0; size < bytes.size(); ++size)
    EXPECT_FALSE(read_only_transaction(bytes.substr(0, size)));
}

TEST(rich_command, new_forms_of_reads_round_trip_at_its_level) {
  range_query sorted;
  sorted.sort = sort_target::version;
  range_query filtered;
  filtered.filter.max_create = revision_t{5};
  for (const auto& read : {read_request{sorted}, read_request{filtered},
                           read_request{get_query{"k", {}}, consistency::stale, false}}) {
    const std::vector<request> batch{{1, 500, read}};
    EXPECT_EQ(decode_requests(encode_requests(batch, levels::rich_transactions)).value(), batch);
  }
}

} // namespace
} // namespace troupe::rich_command_tests
