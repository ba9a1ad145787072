#include "backup/check.hpp"

#include "storage/snapshots/state_hash.hpp"

#include <algorithm>
#include <map>

namespace troupe::backup {

namespace {

class archive_check {
public:
  explicit archive_check(const cluster_archive& archive) : archive_(archive) {}

  result<checked_archive> run() {
    std::vector<archived> full_backups;
    std::ranges::copy_if(archive_.objects, std::back_inserter(full_backups), &archived::is_full);
    // Before the replay, because two states may not fit in memory.
    for (std::size_t i = 1; i < full_backups.size(); ++i)
      if (auto done = note(hash(full_backups[i])); !done) return done.error();
    for (const auto& full : full_backups)
      if (auto done = go_on_to(full); !done) return done.error();
    if (const auto reached = advance({}); !reached) return reached.error();
    for (const auto& one : spans_of(archive_.objects))
      if (one.is_cut) found_.problems.push_back(describe_cut(one));
    if (run_) found_.newest = restored_moment{std::move(run_->state()), run_->unix_ms(), {}};
    end_run();
    for (const auto& one : archive_.objects)
      if (auto done = checked_.contains(one.name()) ? result<void>{} : note(read_through(one)); !done)
        return done.error();
    if (!found_.newest && first_refused_) return *first_refused_;
    if (first_refused_)
      found_.problems.push_back("not all objects can be read with this key: " + first_refused_->detail);
    if (!found_.newest && found_.problems.empty()) found_.problems.emplace_back("there is no full backup");
    return std::move(found_);
  }

private:
  /// Keeps what is wrong with the archive, and passes on failures of the target.
  result<void> note(const result<void>& outcome) {
    if (outcome) return {};
    const auto& [code, detail] = outcome.error();
    if (!is_of_one_object(outcome.error()) && code != errc::foreign) return outcome;
    if (code == errc::invalid_argument)
      first_refused_ = first_refused_.value_or(outcome.error());
    else if (noted_.insert(detail).second)
      found_.problems.push_back(detail);
    return {};
  }

  result<void> read_through(const archived& one) {
    auto reader = object_reader::open(archive_.access, one);
    // The leader replaces an object without entries all the time, and a restore needs only its name.
    if (!reader && reader.error().code == errc::not_found && one.is_empty()) return {};
    if (!reader) return reader.error();
    for (;;) {
      const auto record = reader->next();
      if (!record) return record.error();
      if (!*record) return {};
    }
  }

  result<bool> advance(const replay_goal& goal) {
    if (!run_) return false;
    auto reached = run_->advance(goal);
    if (reached) return reached;
    if (auto noted = note(reached.error()); !noted) return noted.error();
    return false;
  }

  void end_run() {
    if (run_) checked_.insert(run_->checked().begin(), run_->checked().end());
    run_.reset();
  }

  result<void> hash(const archived& full) {
    auto loaded = replay::from(archive_, full);
    if (!loaded) return loaded.error();
    checked_.insert(full.name());
    hashes_[full.name()] = storage::hash_of_state(loaded->state());
    return {};
  }

  /// The replay goes on past a full backup that is damaged or differs, so the later ones get no blame.
  result<void> go_on_to(const archived& full) {
    const auto reached = advance({.index = full.last});
    if (!reached) return reached.error();
    const auto stored = hashes_.find(full.name());
    if (run_ && stored == hashes_.end()) return {};
    if (*reached) {
      if (stored->second != storage::hash_of_state(run_->state()))
        found_.problems.push_back(full.name() + " differs from the replay of the log since " + base_ +
                                  ": a node whose data differed has written one of the two");
      return {};
    }
    end_run();
    auto loaded = replay::from(archive_, full);
    if (!loaded) return note(loaded.error());
    run_ = std::move(*loaded);
    base_ = full.name();
    return {};
  }

  const cluster_archive& archive_;
  std::optional<replay> run_;
  std::string base_;                          ///< the full backup with which run_ began
  std::map<std::string, std::string> hashes_; ///< of the intact full backups after the first
  std::set<std::string> checked_;
  checked_archive found_;
  std::set<std::string> noted_;
  std::optional<error> first_refused_; ///< a wrong key would be a problem of every object
};

} // namespace

std::string describe_cut(const span& one) {
  return "the log entries after " + std::to_string(one.to.last.value) +
         " are missing, so the objects that follow them are of no use";
}

result<checked_archive> check_archive(const cluster_archive& archive) {
  return archive_check{archive}.run();
}

result<checked_archive> check_live_archive(cluster_archive& archive) {
  for (int attempts = 0; attempts < 5; ++attempts) {
    auto found = check_archive(archive);
    if (!found || found->problems.empty()) return found;
    auto objects = list_archives(*archive.access.store);
    if (!objects) return objects.error();
    const auto cluster = archive.objects.front().cluster;
    std::erase_if(*objects, [&](const archived& one) { return one.cluster != cluster; });
    // Retention removes only what lies before a full backup.
    const auto base = std::ranges::find_if(*objects, &archived::is_full);
    const auto is_expired = [&](const archived& one) { return ends_before(one, *base); };
    if (base == objects->end() ||
        std::ranges::count_if(*objects, is_expired) == std::ranges::count_if(archive.objects, is_expired))
      return found;
    archive.objects = *std::move(objects);
  }
  return error{errc::unavailable, "old backups are removed faster than they can be verified"};
}

} // namespace troupe::backup
