// What a target holds: the name and the bytes of an object, entries in an intact object, or a document of S3.

#include "backup/check.hpp"
#include "backup/directory_store.hpp"
#include "backup/s3/s3_xml.hpp"
#include "base/entry_archive.hpp"
#include "storage/snapshots/read_view.hpp"
#include "tests/fuzzing/fuzz_target.hpp"
#include "tests/fuzzing/snapshot_check.hpp"
#include "tests/support/fault_file.hpp"

namespace troupe::fuzzing {

namespace archive_target {
namespace {

using namespace backup;

constexpr archived fuzzed_full{{1, 2}, {}, index_t{1}, {}, 1'000};
constexpr archived fuzzed_log{{1, 2}, index_t{2}, index_t{3}, revision_t{2}, 2'000};
constexpr entry_stamp first_stamp{term_t{1}, 0};

void write_object(const archive_access& to, const archived& what, const std::vector<std::string>& records) {
  auto writer = object_writer::begin(to, what, first_stamp, first_stamp);
  require_success(writer, "an object can be begun");
  for (const auto& record : records)
    if (!record.empty()) require_success(writer->append(record), "a record can be written");
  require_success(writer->finish(), "an object can be finished");
}

void write_first_state(const archive_access& to) {
  storage::state_machine state;
  state.apply({first_stamp.term, index_t{1}, entry_kind::noop, 0, {}, {}});
  auto view = open_read_view(state, 0).value();
  std::vector<std::string> records{encode(view.meta())};
  while (!view.done())
    records.push_back(view.next_chunk());
  write_object(to, fuzzed_full, records);
}

void run(std::string_view input) {
  if (input.empty()) return;
  const auto kind = input.front();
  input.remove_prefix(1);
  if (kind == 'x') return static_cast<void>(parse_s3_document(input));
  if (kind == 'n') {
    const auto parsed = parse_object_name(input);
    return require(!parsed || parsed->name() == input, "an object has one name");
  }
  fault_file_system disk;
  const cluster_archive archive{{open_directory_store(disk, "/target", 1)}, {fuzzed_full, fuzzed_log}};
  write_first_state(archive.access);
  write_object(archive.access, fuzzed_log, {std::string{input}});
  if (kind == 'o') disk.set_content("/target/" + fuzzed_log.name(), std::string{input});
  auto checked = check_archive(archive);
  require_success(checked, "damage is no failure of the target");
  require(checked->newest.has_value(), "what comes before the damage can be restored");
  check_loaded(checked->newest.value().state);
  for (const auto& goal : {replay_goal{}, replay_goal{.unix_ms = 1'500}})
    require(restore_moment(archive, goal) || !checked->problems.empty(), "an intact archive can be restored");
}

} // namespace
} // namespace archive_target

constinit const target archive{"archive", archive_target::run};

} // namespace troupe::fuzzing
