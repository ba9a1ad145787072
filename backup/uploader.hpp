#pragma once

// Keeps the archive of a cluster up to date while this node leads. It learns from the target where to go on,
// and only adds objects that are true whoever writes them, so uploaders may overlap. Calls block; it knows no
// clock and no actor.

#include "backup/retention.hpp"
#include "backup/upload_order.hpp"
#include "storage/log/log_reader.hpp"
#include "storage/snapshots/snapshot_file.hpp"

namespace troupe::backup {

/// What is worth a line in the node's log.
struct upload_events {
  std::vector<archived> full_backups;
  std::vector<std::string> warnings;
};

class uploader {
public:
  /// The target is listed again after this long, or between full backups if they are more frequent.
  static constexpr std::int64_t survey_every_ms = 600'000;

  /// `files` must outlive it.
  uploader(archive_access to, upload_options options, std::shared_ptr<storage::log_reader> log,
           file_system& files, std::string snapshot_directory, std::shared_ptr<value_pool> values = {});

  /// Uploads the log, and begins the full backup of the order.
  void carry_out(const upload_order& order);
  /// Full backups and retention take many steps, between which orders are carried out.
  bool has_work() const { return full_ || retention_.has_work(); }
  void step();
  /// Carries out the last order of a node that stops. Without an error the archive has its entries.
  result<void> finish(const upload_order& order);
  /// This node no longer leads.
  void stop();

  upload_report report() const;
  upload_events take_events() { return std::exchange(events_, {}); }

private:
  struct archive_end {
    archived object;
    entry_stamp stamp;
  };
  struct full_upload {
    storage::snapshot_reader from;
    object_writer to;
    archive_end end;
  };

  result<void> upload(const upload_order& order);
  result<void> check_target(const upload_order& order);
  /// Fails, and forgets what it knew of the target, if that lacks the archive which the cluster remembers.
  result<void> check_is_archive(const std::vector<archived>& full_backups, const upload_order& order);
  result<void> survey(const upload_order& order);
  result<void> continue_at(const archived& newest, const upload_order& order);
  result<void> check_key_of(const archived& full);
  result<std::optional<entry_stamp>> own_stamp(index_t index);
  result<void> upload_log(const upload_order& order);
  result<void> append_entries(object_writer& to, index_t first, const upload_order& order);
  result<void> begin_full(const upload_order& order);
  result<void> continue_full();
  void full_failed(const error& why);
  void note_removal(const result<void>& outcome, std::string& problem);

  archive_access to_;
  upload_options options_;
  std::shared_ptr<storage::log_reader> log_;
  file_system& files_;
  std::string snapshot_directory_;
  std::shared_ptr<value_pool> values_;
  retention retention_;
  upload_events events_;

  term_t surveyed_in_; ///< 0: the target has to be listed
  std::int64_t surveyed_ms_ = 0;
  std::int64_t unix_ms_ = 0;            ///< of the last order
  std::int64_t doubted_ms_ = 0;         ///< likewise
  std::optional<span> span_;            ///< from the newest full backup on
  std::optional<entry_stamp> goes_on_;  ///< of span_->to; none: a full backup has to come first
  std::optional<index_t> needed_after_; ///< as in upload_report
  bool lacks_full_for_key_ = false;     ///< the log goes on under a new key at once, so that it gets no gap
  std::optional<full_upload> full_;
  std::optional<archived> outdated_; ///< without entries, replaced, and not removed yet
  /// Why the last attempt of each kind has failed.
  struct {
    std::string log;
    std::string full;
    std::string outdated;
    std::string retention;
  } problems_;
};

} // namespace troupe::backup
