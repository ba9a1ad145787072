#include "backup/uploader.hpp"

#include "base/deliberate_bug.hpp"
#include "storage/snapshots/snapshot_records.hpp"

#include <algorithm>
#include <cstdlib>

namespace troupe::backup {

namespace {

constexpr std::size_t entries_record_bytes = std::size_t{1} << 20;

result<storage::state_record> state_record_in(std::string_view first_chunk, const std::string& path) {
  try {
    input_archive in{first_chunk};
    auto kind = storage::snapshot_record::state;
    storage::state_record state;
    in >> kind >> state;
    return state;
  } catch (const archive_error& e) {
    return error{errc::corrupt, path + ": " + e.what()};
  }
}

error another_history(const archived& newest) {
  return {errc::foreign,
          "the target holds another history of this cluster, up to " + newest.name() +
              ". If this lasts, a copy of a data directory was started; give it a target of its own"};
}

/// Reads the last byte again, because a proxy may confirm an upload that it has dropped.
result<void> finish_object(object_writer& writer, object_store& store, const archived& what) {
  if (auto finished = writer.finish(); !finished) return finished;
  const auto last = store.read(what.name(), writer.bytes() - 1, 1);
  if (!last && last.error().code != errc::not_found) return last.error();
  if (last && !last->empty()) return {};
  return error{errc::io_error, "the target has confirmed " + what.name() + ", but not stored it"};
}

} // namespace

uploader::uploader(archive_access to, upload_options options, std::shared_ptr<storage::log_reader> log,
                   file_system& files, std::string snapshot_directory, std::shared_ptr<value_pool> values)
    : to_(std::move(to)), options_(options), log_(std::move(log)), files_(files),
      snapshot_directory_(std::move(snapshot_directory)), values_(std::move(values)),
      retention_(*to_.store, options.keep_ms, options.every_ms) {}

void uploader::stop() {
  full_.reset();
  retention_.stop();
  surveyed_in_ = {};
  span_.reset();
  goes_on_.reset();
  needed_after_.reset();
  problems_ = {};
}

upload_report uploader::report() const {
  upload_report now{.needed_after = needed_after_};
  if (span_) {
    now.newest = span_->to;
    now.full_unix_ms = span_->from.unix_ms;
  }
  const bool is_whole = goes_on_ && !retention_.is_damaged(span_->from) && !lacks_full_for_key_;
  now.is_current = is_whole && problems_.log.empty();
  // The absolute value: a backup that a wrong clock has dated ahead must not put off the next.
  const bool is_due = !is_whole || std::abs(unix_ms_ - span_->from.unix_ms) >= options_.every_ms ||
                      (span_->from.unix_ms <= doubted_ms_ && doubted_ms_ < unix_ms_);
  now.wants_snapshot = is_due && surveyed_in_ && !full_ && problems_.log.empty();
  now.awaits_full = full_ && problems_.log.empty();
  // A full backup may have arrived although its upload has failed.
  now.problem = problems_.log.empty() && is_due ? problems_.full : problems_.log;
  now.removal_problem = problems_.retention.empty() ? problems_.outdated : problems_.retention;
  return now;
}

void uploader::carry_out(const upload_order& order) {
  unix_ms_ = order.unix_ms;
  doubted_ms_ = order.doubted_ms;
  if (order.disk_full && full_) full_failed({errc::disk_full, "this node's disk is full"});
  if (order.is_flush) surveyed_in_ = {};
  const auto done = upload(order);
  problems_.log = done ? std::string{} : done.error().detail;
  if (!done) {
    surveyed_in_ = {}; // the object may have arrived
    return;
  }
  if (outdated_) note_removal(to_.store->remove(outdated_->name()), problems_.outdated);
  if (problems_.outdated.empty()) outdated_.reset();
  // After the log, or the next leader would go on from this full backup and leave a gap before it.
  if (order.snapshot && !full_)
    if (auto begun = begin_full(order); !begun) full_failed(begun.error());
  needed_after_ = goes_on_ ? span_->to.last : full_ ? full_->end.object.last : order.last;
}

void uploader::note_removal(const result<void>& outcome, std::string& problem) {
  const bool was_fine = problem.empty();
  problem = outcome ? "" : "old objects are not removed: " + outcome.error().detail;
  if (was_fine && !outcome) events_.warnings.push_back(problem);
}

result<void> uploader::finish(const upload_order& order) {
  // Without it the log would restore nothing.
  while (full_ && !goes_on_)
    if (auto done = continue_full(); !done) return done;
  if (auto done = upload(order); !done) return done;
  if (goes_on_) return {};
  return error{errc::not_yet, "the archive needs a full backup first"};
}

result<void> uploader::upload(const upload_order& order) {
  if (auto checked = check_target(order); !checked) return checked;
  if (!goes_on_) return {};
  auto done = upload_log(order);
  if (done || done.error().code != errc::compacted) return done;
  goes_on_.reset();
  events_.warnings.push_back("this node's log no longer has the entries after " +
                             std::to_string(span_->to.last.value) +
                             ", so the archive has a gap there; a full backup follows");
  return {};
}

result<void> uploader::check_target(const upload_order& order) {
  if (surveyed_in_ != order.term ||
      std::abs(order.unix_ms - surveyed_ms_) >= std::min(survey_every_ms, options_.every_ms))
    return survey(order);
  if (!span_) return {};
  // Logs without their full backup restore nothing, and uploads to an emptied target would not fail.
  const auto found = to_.store->read(span_->from.name(), 0, 1);
  if (found) return {};
  if (found.error().code != errc::not_found) return found.error();
  events_.warnings.push_back("the newest full backup has disappeared from the target: " + span_->from.name());
  return survey(order);
}

result<void> uploader::check_is_archive(const std::vector<archived>& full_backups,
                                        const upload_order& order) {
  if (!order.reached || (!full_backups.empty() && full_backups.back().last >= order.reached)) return {};
  const auto logs = list_logs(*to_.store, order.cluster, order.reached);
  if (!logs) return logs.error();
  if (!logs->empty()) return {};
  full_.reset();
  retention_.stop();
  span_.reset();
  goes_on_.reset();
  needed_after_.reset();
  return error{
      errc::inaccessible,
      "the leader does not find this cluster's archive at the target. Is its file system mounted, and do "
      "all nodes see the same one? If the archive is lost, run troupe backups flush --new-archive"};
}

result<void> uploader::survey(const upload_order& order) {
  auto full_backups = list_full_backups(*to_.store, order.cluster);
  if (!full_backups) return full_backups.error();
  if (auto found = check_is_archive(*full_backups, order); !found) return found;
  const bool had_gap = surveyed_in_ == order.term && span_ && !goes_on_;
  if (full_backups->empty()) {
    span_.reset();
    goes_on_.reset();
  } else {
    // Of several of one entry, one that a wrong clock has dated ahead would stay the newest, and stay due.
    const auto newest = std::ranges::max(*full_backups, {}, [&](const archived& one) {
      return std::pair{one.last, -std::abs(order.unix_ms - one.unix_ms)};
    });
    auto objects = list_logs(*to_.store, order.cluster, newest.last);
    if (!objects) return objects.error();
    std::erase_if(*objects, [](const archived& one) { return one.bytes == 0; });
    objects->push_back(newest);
    span_ = spans_of(*std::move(objects)).front();
    goes_on_.reset();
    if (auto found = had_gap ? result<void>{} : continue_at(span_->to, order); !found) {
      if (found.error().code == errc::foreign) span_.reset();
      return found;
    }
  }
  if ((span_ ? span_->to.revision : revision_t{}) < order.reported)
    events_.warnings.push_back("the target no longer reaches revision " +
                               std::to_string(order.reported.value) + "; were objects removed?");
  surveyed_in_ = order.term;
  surveyed_ms_ = order.unix_ms;
  retention_.plan(*std::move(full_backups), order.unix_ms);
  if (!retention_.has_work()) problems_.retention.clear();
  return {};
}

/// Sets goes_on_, unless what follows could not be restored together with `newest`.
result<void> uploader::continue_at(const archived& newest, const upload_order& order) {
  // Or this node has just lost its leadership; then it gets no further order.
  if (newest.last > order.last && !order.is_last) return another_history(newest);
  const auto reader = object_reader::open(*to_.store, newest);
  if (!reader && reader.error().code != errc::corrupt && reader.error().code != errc::foreign)
    return reader.error();
  if (!reader) {
    events_.warnings.push_back(reader.error().detail + "; a full backup follows");
    return {};
  }
  // The successor of a node that stops may have been quicker.
  const bool is_ahead = newest.last > order.last;
  if (is_ahead && reader->header().last.term <= order.term) return another_history(newest);
  const auto own = is_ahead ? std::optional<entry_stamp>{} : own_stamp(newest.last);
  if (!own) return own.error();
  if (*own && **own != reader->header().last) return another_history(newest);
  if (to_.key.has_value() == reader->header().key_id.empty())
    return error{
        errc::inaccessible,
        to_.key ? "the archive is not encrypted, and the leader has a key_file; give all nodes a new target"
                : "the archive is encrypted, and the leader has no key_file; give it the key, or give all "
                  "nodes a new target"};
  goes_on_ = reader->header().last;
  return to_.key ? check_key_of(span_->from) : result<void>{};
}

result<void> uploader::check_key_of(const archived& full) {
  const auto reader = object_reader::open(*to_.store, full);
  if (!reader && reader.error().code != errc::corrupt && reader.error().code != errc::foreign)
    return reader.error();
  const bool lacks = !reader || reader->header().key_id != to_.key->id();
  if (!std::exchange(lacks_full_for_key_, lacks) && lacks)
    events_.warnings.emplace_back("the key does not open the newest full backup; another follows");
  return {};
}

/// Nothing if the log no longer has the entry.
result<std::optional<entry_stamp>> uploader::own_stamp(index_t index) {
  const auto entries = log_->read(index, index, 0);
  if (entries) return std::optional{entry_stamp::of(entries->front())};
  if (entries.error().code == errc::compacted) return std::optional<entry_stamp>{};
  return entries.error();
}

result<void> uploader::upload_log(const upload_order& order) {
  const auto former = span_->to;
  archived next{order.cluster, former.last + 1, order.last, order.revision, order.unix_ms};
  // A leader also replaces a later date, which is that of a wrong clock.
  const auto least_ms = former.is_empty() && !order.is_flush ? options_.idle_ms : 0;
  if (order.is_last || next.last != former.last
          ? !ends_before(former, next)
          : next.unix_ms >= former.unix_ms && next.unix_ms <= former.unix_ms + least_ms)
    return {};
  while (deliberately(bug::archive_from_own_term) && next.first < next.last && !order.times.of(next.first))
    next.first = next.first + 1;
  const auto last = next.is_empty() ? goes_on_ : own_stamp(next.last);
  if (!last) return last.error();
  if (!*last) return error{errc::compacted, {}};
  auto writer = object_writer::begin(to_, next, *goes_on_, **last);
  if (!writer) return writer.error();
  if (auto added = append_entries(*writer, next.first, order); !added) return added;
  if (auto finished = finish_object(*writer, *to_.store, next); !finished) return finished;
  span_->to = next;
  goes_on_ = *last;
  // It only said that nothing had happened until its time, and its successor says so too.
  if (former.is_empty()) outdated_ = former;
  return {};
}

result<void> uploader::append_entries(object_writer& to, index_t first, const upload_order& order) {
  while (first <= order.last) {
    auto entries = log_->read(first, order.last, entries_record_bytes);
    if (!entries) return entries.error();
    first = entries->back().index + 1;
    std::vector<timed_entry> timed;
    timed.reserve(entries->size());
    for (auto& e : *entries) {
      const auto seen = order.times.of(e.index);
      const auto unix_ms =
          seen.value_or(std::min(e.leader_time_ms + order.log_time_offset_ms, order.unix_ms));
      timed.push_back({std::move(e), unix_ms, !seen});
    }
    if (auto added = to.append(encode_entries(timed)); !added) return added;
  }
  return {};
}

result<void> uploader::begin_full(const upload_order& order) {
  const auto& snapshot = *order.snapshot;
  const auto open = [&](bool is_sparse) {
    const auto name = storage::snapshot_name(snapshot.index, snapshot.term, is_sparse);
    return storage::snapshot_reader::open_complete(files_, snapshot_directory_ + "/" + name, values_);
  };
  auto from = open(false);
  if (!from && from.error().code == errc::not_found && values_) from = open(true);
  if (!from) return from.error();
  const auto chunk = from->next();
  if (!chunk) return chunk.error();
  const auto state = state_record_in(chunk->value_or(""), from->info().path);
  if (!state) return state.error();
  // Killed leaders leave them, and a bucket charges for them.
  if (auto removed = to_.store->remove_unfinished(order.cluster.to_string() + "/"); !removed)
    events_.warnings.push_back("unfinished uploads were not removed: " + removed.error().detail);
  const archive_end end{
      {order.cluster, {}, snapshot.index, state->revision, snapshot.unix_ms, from->info().bytes},
      {snapshot.term, state->leader_time_ms}};
  auto writer = object_writer::begin(to_, end.object, {}, end.stamp);
  if (!writer) return writer.error();
  if (auto added = writer->append(encode(from->info().meta)); !added) return added;
  if (auto added = writer->append(**chunk); !added) return added;
  full_.emplace(full_upload{std::move(*from), std::move(*writer), end});
  return {};
}

void uploader::step() {
  if (full_) {
    if (auto done = continue_full(); !done) full_failed(done.error());
  } else if (retention_.has_work()) {
    const auto done = retention_.step();
    if (!done && is_of_one_object(done.error()))
      events_.warnings.push_back("old backups were not removed: " + done.error().detail);
    else if (!retention_.has_work())
      note_removal(done, problems_.retention);
  }
}

result<void> uploader::continue_full() {
  const auto chunk = full_->from.next();
  if (!chunk) return chunk.error();
  if (*chunk) return full_->to.append(**chunk);
  if (auto finished = finish_object(full_->to, *to_.store, full_->end.object); !finished) return finished;
  auto end = full_->end;
  end.object.bytes = full_->to.bytes();
  full_.reset();
  problems_.full.clear();
  lacks_full_for_key_ = false;
  events_.full_backups.push_back(end.object);
  if (!goes_on_ || ends_before(span_->to, end.object)) {
    span_ = span{end.object, end.object};
    goes_on_ = end.stamp;
  }
  span_->from = end.object;
  surveyed_ms_ = 0; // retention may have work now
  return {};
}

void uploader::full_failed(const error& why) {
  full_.reset();
  surveyed_ms_ = 0;
  problems_.full = "the full backup failed: " + why.detail;
}

} // namespace troupe::backup
