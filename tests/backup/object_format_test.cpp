#include "base/checksum.hpp"
#include "tests/backup/leader.hpp"

#include <gmock/gmock.h>

namespace troupe::backup::object_format_tests {

using namespace test;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

const archived sample{{1, 2}, index_t{5}, index_t{9}, revision_t{7}, first_ms + 250};

std::string path_of(const archived& one) {
  return "/target/" + one.name();
}

void write_records(const archive_access& to, const std::vector<std::string>& records) {
  auto writer = object_writer::begin(to, sample, {}, {}).value();
  for (const auto& one : records)
    writer.append(one).value();
  writer.finish().value();
}

result<std::vector<std::string>> read_records(const archive_access& from, const archived& what = sample) {
  auto reader = object_reader::open(from, what);
  if (!reader) return reader.error();
  for (std::vector<std::string> records;;) {
    const auto next = reader->next();
    if (!next) return next.error();
    if (!*next) return records;
    records.push_back(next->value());
  }
}

TEST(object_names, a_name_encodes_cluster_indexes_revision_and_time_and_is_parsed_strictly) {
  const std::string name =
      "00000000000000010000000000000002/log/00000000000000000009-5-7-20270115T080000.250Z";
  EXPECT_EQ(sample.name(), name);
  EXPECT_EQ(parse_object_name(name), sample);
  for (const auto& other :
       {name + ".7.tmp", "x/" + name, name.substr(0, name.size() - 1), std::string{"README"}})
    EXPECT_FALSE(parse_object_name(other)) << other;
}

TEST(archived_objects, are_compressed_and_read_back_in_several_requests) {
  std::mt19937_64 random{1};
  std::string noise(300'000, '\0');
  std::ranges::generate(noise, [&] { return static_cast<char>(random()); });
  const std::vector<std::string> records{"a", std::string(1 << 20, 'x'), noise, "z"};
  for (const auto& key : {std::optional<archive_key>{}, std::optional{key_of('k')}}) {
    target to;
    write_records(to.open(key), records);
    EXPECT_LT(to.disk.bytes_used(), 302'000U);
    EXPECT_EQ(read_records(to.open(key)).value(), records);
    EXPECT_EQ(to.disk.content(path_of(sample)).find(noise.substr(100, 20)) == std::string::npos,
              key.has_value());
  }
}

TEST(archived_objects, any_changed_missing_or_added_byte_is_reported_as_damage) {
  for (const auto& key : {std::optional<archive_key>{}, std::optional{key_of('k')}}) {
    target to;
    write_records(to.open(key), {"first", "second"});
    const auto whole = to.disk.content(path_of(sample));
    for (std::size_t at = 0; at < whole.size(); ++at) {
      auto changed = whole;
      changed[at] = static_cast<char>(changed[at] ^ 4);
      for (const auto& damaged : {changed, whole.substr(0, at), whole + whole[at]}) {
        to.disk.set_content(path_of(sample), damaged);
        const auto read = read_records(to.open(key));
        ASSERT_FALSE(read) << at;
        EXPECT_THAT(read.error().detail, HasSubstr(sample.name() + " is damaged")) << at;
      }
    }
  }
}

/// Makes the checksums of all blocks right again.
std::string with_checksums(std::string bytes) {
  auto checksum = crc32c(std::string_view{bytes}.substr(0, 12));
  for (std::size_t at = 12; at < bytes.size();) {
    const auto size = 4 + (decode<std::uint32_t>(bytes.substr(at, 4), "size").value() & 0x7fff'ffffU);
    checksum = crc32c(std::string_view{bytes}.substr(at, size), checksum);
    bytes.replace(at + size, 4, encode(checksum));
    at += size + 4;
  }
  return bytes;
}

TEST(archived_objects, a_change_to_an_encrypted_object_is_detected_despite_valid_checksums) {
  target to;
  write_records(to.open(key_of('k')), {"first"});
  auto bytes = to.disk.content(path_of(sample));
  bytes[bytes.size() - 35] ^= 1;
  to.disk.set_content(path_of(sample), with_checksums(bytes));
  EXPECT_THAT(read_records(to.open(key_of('k'))).error().detail, HasSubstr("changed after it was encrypted"));
}

TEST(archived_objects, a_wrong_key_name_or_version_gets_a_specific_error) {
  target to;
  write_records(to.open(key_of('k')), {"first"});
  EXPECT_THAT(read_records(to.open()).error().detail, HasSubstr("is encrypted; give its key"));
  EXPECT_THAT(read_records(to.open(key_of('j'))).error().detail, HasSubstr("another key"));
  write_records(to.open(), {"first"});
  EXPECT_THAT(read_records(to.open(key_of('k'))).error().detail, HasSubstr("is not encrypted"));

  auto renamed = sample;
  renamed.unix_ms += 1;
  auto bytes = to.disk.content(path_of(sample));
  to.disk.set_content(path_of(renamed), bytes);
  EXPECT_THAT(read_records(to.open(), renamed).error().detail, HasSubstr("another object than its name"));
  bytes[8] = 2;
  to.disk.set_content(path_of(sample), with_checksums(bytes));
  EXPECT_EQ(read_records(to.open()).error().code, errc::foreign);
}

TEST(archive_keys, a_key_file_may_have_a_byte_order_mark_and_line_end_but_not_a_short_key) {
  const std::string text = "0123456789abcdef0123456789abcdef";
  const auto id = archive_key::from_file(text)->id();
  EXPECT_EQ(archive_key::from_file("\xEF\xBB\xBF" + text + "\r\n")->id(), id);
  EXPECT_NE(archive_key::from_file(text + "0")->id(), id);
  EXPECT_TRUE(archive_key::from_file("\x01" + std::string(31, '\n')));
  EXPECT_THAT(archive_key::from_file("password\n").error().detail, HasSubstr("openssl rand"));
  EXPECT_FALSE(archive_key::from_file(std::string(40, '\n')));
}

TEST(spans, a_span_includes_a_log_object_that_begins_in_a_gap_before_its_full_backup) {
  const auto log = [](std::uint64_t first, std::uint64_t last) {
    return archived{{1, 2}, index_t{first}, index_t{last}, revision_t{last}, static_cast<std::int64_t>(last)};
  };
  std::vector<std::pair<std::uint64_t, std::uint64_t>> found;
  for (const auto& one :
       spans_of({log(1, 2), log(0, 3), log(4, 6), log(8, 12), log(0, 10), log(13, 14), log(20, 21)}))
    found.emplace_back(one.from.last.value, one.to.last.value);
  EXPECT_THAT(found, ElementsAre(std::pair{3, 6}, std::pair{10, 14}));
}

TEST(commit_times, merged_commit_times_are_slightly_late_and_never_early) {
  commit_times times;
  constexpr std::uint64_t entries = 5 * commit_times::runs_max;
  for (std::uint64_t i = 1; i <= entries; ++i)
    times.add(index_t{i}, index_t{i}, static_cast<std::int64_t>(i));
  for (std::uint64_t i = 1; i <= entries; i += 997) {
    const auto late_ms = times.of(index_t{i}).value() - static_cast<std::int64_t>(i);
    EXPECT_TRUE(late_ms >= 0 && late_ms < 16) << i << ": " << late_ms;
  }
  EXPECT_GT(times.of(index_t{8}).value(), 8);
  times.forget_until(index_t{entries});
  EXPECT_FALSE(times.of(index_t{entries}));
}

} // namespace troupe::backup::object_format_tests
