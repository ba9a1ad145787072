#include "tests/sim/archive_observer.hpp"

#include "backup/check.hpp"
#include "backup/directory_store.hpp"
#include "storage/snapshots/state_hash.hpp"

#include <algorithm>

namespace troupe::simulation {

backup::archive_access archive_observer::open(std::uint64_t writer) {
  return {backup::open_directory_store(disk_, "/target", writer)};
}

void archive_observer::break_target(dice& random) {
  is_broken_ = true;
  const std::vector<file_op> operations{file_op::open, file_op::write, file_op::rename, file_op::sync_folder};
  disk_.fail(random.pick(operations), static_cast<std::uint64_t>(random.between(1, 4)), errc::io_error, true);
}

void archive_observer::repair_target() {
  is_broken_ = false;
  disk_.heal();
}

void archive_observer::committed(const std::vector<entry>& entries) {
  for (const auto& e : entries)
    if (e.index.value == log_.size() + 1) log_.push_back(e);
}

result<backup::cluster_archive> archive_observer::listed() {
  auto access = open(0);
  auto objects = backup::list_archives(*access.store);
  if (!objects) return objects.error();
  return backup::cluster_archive{std::move(access), *std::move(objects)};
}

std::optional<std::string> archive_observer::check_claim(const backup_status& status) {
  if (first_full_ms_ == 0) first_full_ms_ = status.full_unix_ms;
  if (is_broken_ || status.restorable_unix_ms <= claimed_ms_) return std::nullopt;
  claimed_ms_ = status.restorable_unix_ms;
  const auto archive = listed();
  if (!archive) return archive.error().detail;
  const auto spans = backup::spans_of(archive->objects);
  if (!spans.empty() && spans.back().to.revision >= status.revision && spans.back().to.unix_ms >= claimed_ms_)
    return std::nullopt;
  auto wrong = "a gap: a leader says that " + backup::describe_moment(status.revision, claimed_ms_) +
               " can be restored, and the archive has only:";
  for (const auto& one : archive->objects)
    wrong.append("\n  ").append(one.name());
  return wrong;
}

std::optional<std::string> archive_observer::check_restore(const backup::cluster_archive& archive,
                                                           revision_t revision) const {
  auto restored = backup::restore_moment(archive, {.revision = revision});
  if (!restored) return restored.error().detail;
  storage::state_machine expected;
  while (expected.applied() < restored->state.applied())
    expected.apply(log_.at(expected.applied().value));
  if (expected.revision() == revision && hash_of_state(expected) == hash_of_state(restored->state))
    return std::nullopt;
  return "revision " + std::to_string(revision.value) + " is restored to another state than the log gives";
}

std::optional<std::string> archive_observer::check_at_end(std::int64_t unix_ms, dice& random,
                                                          coverage& seen) {
  const auto archive = listed();
  if (!archive) return archive.error().detail;
  const auto checked = backup::check_archive(*archive);
  if (!checked) return checked.error().detail;
  if (!checked->problems.empty()) return checked->problems.front();
  const auto spans = backup::spans_of(archive->objects);
  for (std::size_t i = 1; i < spans.size(); ++i) {
    seen.reached("archive with a gap, because a leader lacked the entries");
    // A deposed leader may have added the last object after its successor had listed the target.
    const auto& end = spans[i - 1].to;
    const auto excuse = installed_.upper_bound(end.is_full() ? end.last : end.first - 1);
    if (excuse == installed_.end() || *excuse > spans[i].from.last)
      return "a gap after entry " + std::to_string(spans[i - 1].to.last.value) +
             ", although every leader had the next";
  }
  if (spans.front().from.unix_ms > std::max(first_full_ms_, unix_ms - keep_ms))
    return "retention has removed a moment that was promised";
  if (spans.front().from.unix_ms > first_full_ms_) seen.reached("old backups removed");
  for (const auto& one : spans) {
    const auto revisions = static_cast<std::int64_t>(one.to.revision - one.from.revision);
    const auto revision = one.from.revision + static_cast<std::uint64_t>(random.between(0, revisions));
    if (auto wrong = check_restore(*archive, revision)) return wrong;
  }
  seen.reached("revision restored from the archive");
  return std::nullopt;
}

} // namespace troupe::simulation
