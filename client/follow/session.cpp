#include "client/follow/session.hpp"

#include "base/hash.hpp"
#include "formats/import/fields.hpp"

#include <absl/cleanup/cleanup.h>
#include <absl/strings/str_cat.h>

#include <ranges>
#include <thread>

namespace troupe::follow {

namespace {

using namespace std::chrono_literals;
using importer::counted;

/// While only other tables change, the position is stored so often. A writer who waits for it waits that
/// long.
constexpr auto status_interval = 100ms;
/// While nothing changes, it is stored so often, to show that the follower lives.
constexpr auto heartbeat_interval = 10s;
constexpr auto definition_interval = 2s;
/// A batch is applied at this size of its keys, which is that of some 80,000, also within a transaction.
constexpr std::size_t batch_bytes_max = 8 << 20;
/// If a join concerns more rows, all records are compared.
constexpr std::size_t joined_keys_max = 100'000;
constexpr std::ptrdiff_t values_of_a_search_max = 1'000;

std::int64_t unix_ms_now() {
  return std::chrono::floor<std::chrono::milliseconds>(std::chrono::system_clock::now().time_since_epoch())
      .count();
}

std::string mark_of(const std::string& text) {
  return absl::StrCat(absl::Hex(hash_of_bytes(text), absl::kZeroPad16));
}

failure needs_max_deletes(const std::string& why, std::uint64_t count) {
  return {failure_kind::conflict, why + ". If that is meant, add --max-deletes " + std::to_string(count)};
}

/// A database that is empty by mistake must not empty the collection.
result<void> check_deletions(const differences& found, std::optional<std::uint64_t> max_deletes) {
  const auto stored = found.deleted + found.updated + found.unchanged;
  if (found.deleted <= max_deletes.value_or(stored / 2)) return {};
  return needs_max_deletes("the repair would delete " + std::to_string(found.deleted) + " of " +
                               counted(stored, "record") + ", which is more than " +
                               (max_deletes ? std::to_string(*max_deletes) : "half"),
                           found.deleted);
}

} // namespace

result<checked_source> checked_source::open(const options& given) {
  auto db = connection::open(given.address, connection::purpose::queries);
  if (!db) return db.error();
  auto run = check_server(*db);
  if (!run) return run.error();
  auto from = describe_source(*db, given);
  if (!from) return with_remains(*db, given, from.error());
  if (auto readable = source_rows{*db, *from}.check_privileges(); !readable) return readable.error();
  auto replication = open_replication(given, *db);
  if (!replication) return replication.error();
  auto system = replication->row("IDENTIFY_SYSTEM");
  if (!system) return system.error();
  return checked_source{*std::move(db),  *std::move(replication),  *std::move(from),
                        *std::move(run), std::move(system->at(0)), std::move(system->at(1))};
}

session::session(const options& given, const observer& user, checked_source& source, target& to)
    : given_(given), user_(user), source_(source), to_(to), rows_(source.db, source.from),
      slot_(source.db, source.replication, slot_name(given, source.db.database())) {}

failure session::run() {
  auto outcome = start();
  while (outcome)
    outcome = step();
  auto why = outcome.error();
  if (collector_ && why.kind != failure_kind::unavailable)
    why.detail += ". Until the follower goes on, or --remove drops the slot " + slot_.name() +
                  ", PostgreSQL keeps its write-ahead log";
  return why;
}

result<void> session::check_foreign_records(const std::string& owner) {
  const absl::Cleanup ends_progress = [this] { user_.progress({}, 0, 0); };
  const auto found = new_comparison().count();
  if (!found) return found.error();
  const auto lost = found->updated + found->deleted;
  if (lost <= given_.max_deletes.value_or(0)) return {};
  return needs_max_deletes("the keys with the prefix " + quoted_key(to_.prefix()) +
                               (owner.empty() ? " were not written by a follower" : " follow " + owner) +
                               ", and " + std::to_string(lost) +
                               " of them would be replaced or deleted; --collection names another place",
                           lost);
}

result<void> session::start() {
  const auto& from = source_.from;
  const auto former = to_.stored();
  position_ = {.source = from.relation.name + " in " + source_.db.database(),
               .prefix = to_.prefix(),
               .system = source_.system,
               .data_mark = mark_of(from.definition + source_.server_run)};
  const bool has_same_name = former.source == position_.source;
  const bool is_own = has_same_name && former.prefix == position_.prefix && former.system == position_.system;
  const auto owner = former.source + (has_same_name ? " on another server" : "");
  if (!is_own)
    if (auto harmless = check_foreign_records(former.prefix == position_.prefix ? owner : ""); !harmless)
      return harmless;
  // Vectors end with their collection.
  const bool has_same_data = former.data_mark == position_.data_mark && to_.has_collection();
  auto confirmed = slot_.confirmed();
  if (!confirmed) return confirmed.error();
  if (auto made = to_.prepare(from.vector.has_value(), [this] { return rows_.dimension(); }); !made)
    return made;
  auto publication = slot_.publish(from);
  if (!publication) return publication.error();
  publication_ = *std::move(publication);
  position_.slot_mark = mark_of(source_.timeline + ' ' + publication_);
  // A slot that is ahead of the position has dropped changes that a restored collection lacks.
  const bool has_all_changes = is_own && former.reached && *confirmed && **confirmed <= *former.reached &&
                               former.slot_mark == position_.slot_mark;
  if (has_all_changes) {
    // After a restore of the database, the position may lie beyond the end of its log.
    confirmed_ = has_same_data ? *former.reached : **confirmed;
  } else {
    if (auto stored = store_position(0); !stored) return stored;
    user_.note(
        "creating the slot " + slot_.name() +
        ", which waits for the open transactions. While no follower runs, the slot makes PostgreSQL keep "
        "its log, so use --remove when you stop for good");
    const auto first = slot_.renew();
    if (!first) return first.error();
    comparison_due_ = confirmed_ = *first;
  }
  if (has_all_changes && !has_same_data) {
    // The deletions that the slot knows of come first, since they need no --max-deletes.
    const auto end = end_of_log();
    if (!end) return end.error();
    comparison_due_ = *end;
  }
  if (auto started = slot_.start(confirmed_); !started) return started;
  collector_.emplace(from.joins, confirmed_);
  if (!comparison_due_) user_.note("following " + position_.source);
  return {};
}

result<void> session::step() {
  const bool compares = comparison_due_ && collector_->received() >= *comparison_due_;
  if (compares) {
    if (auto equal = compare_all([this](auto& found) { return check_deletions(found, given_.max_deletes); });
        !equal)
      return equal;
    comparison_due_.reset();
    if (auto stored = store_position(0); !stored) return stored;
    user_.note("following " + position_.source);
  }
  if (auto received = receive(); !received) return received;
  const auto changes = collector_->take();
  if (auto visible = wait_until_visible(changes.transactions); !visible) return visible;
  if (changes.may_be_redefined || clock::now() - last_checked_ >= definition_interval)
    if (auto same = check_definition(); !same) return same;
  if (auto applied = apply(changes); !applied) return applied;
  if (comparison_due_) return to_.flush();
  if (!changes.empty())
    return store_position(std::max<std::int64_t>(0, unix_ms_now() - changes.first_commit_unix_ms));
  const bool is_outdated = position_.reached != collector_->received() || position_.lag_ms != 0;
  return clock::now() - last_stored_ >= (is_outdated ? status_interval : heartbeat_interval)
             ? store_position(0)
             : result<void>{};
}

result<void> session::receive() {
  // Reading rows again may cost as much for a few changes as for many, as where one row joins thousands. So
  // after slow work, the next batch takes all that has been committed meanwhile.
  const auto began = clock::now();
  const auto busy = began - last_received_;
  const auto backlog_end = busy > status_interval ? end_of_log() : log_position{0};
  if (!backlog_end) return backlog_end.error();
  while (collector_->changes().bytes < batch_bytes_max) {
    report_status(false);
    if (stream_failure_) return *stream_failure_;
    // A small transaction is applied whole. Without a pause in the stream, further ones join it for a while.
    const bool may_end = !collector_->is_within_transaction();
    const bool is_behind = collector_->received() < *backlog_end;
    if (may_end && clock::now() >= (is_behind ? began + busy : began + status_interval)) break;
    const bool has_batch = may_end && !is_behind && !collector_->changes().empty();
    const auto bytes = source_.replication.receive(has_batch ? 0ms : status_interval);
    if (!bytes) return bytes.error();
    if (bytes->empty() && has_batch) break;
    if (bytes->empty()) continue;
    const auto message = read_message(*bytes);
    if (!message) return message.error();
    collector_->add(*message);
    if (const auto* alive = std::get_if<stream::keepalive>(&*message); alive && alive->wants_reply)
      report_status(true);
  }
  last_received_ = clock::now();
  return {};
}

result<log_position> session::end_of_log() {
  const auto end = source_.db.row("SELECT pg_current_wal_flush_lsn() - '0/0'");
  if (!end) return end.error();
  return std::stoull(end->front());
}

result<void> session::wait_until_visible(const std::set<std::uint32_t>& transactions) {
  constexpr auto pause_max = 50ms;
  for (auto pause = 1ms; !transactions.empty(); pause = std::min(2 * pause, pause_max)) {
    const auto snapshot = source_.db.row("SELECT pg_current_snapshot()");
    if (!snapshot) return snapshot.error();
    if (are_visible(transactions, snapshot->front())) break;
    // The commit may be waiting for this follower.
    if (pause == pause_max)
      if (auto fit = check_server(source_.db); !fit) return fit.error();
    report_status(false);
    std::this_thread::sleep_for(pause);
  }
  return {};
}

result<void> session::check_definition() {
  last_checked_ = clock::now();
  if (auto fit = check_server(source_.db); !fit) return fit.error();
  const auto now = describe_source(source_.db, given_);
  if (!now) return now.error();
  const auto publication = slot_.version_of_publication(*now);
  if (!publication) return publication.error();
  if (now->definition == source_.from.definition && *publication == publication_) return {};
  return failure{failure_kind::unavailable,
                 "the definition of " + now->relation.name + " or its publication has changed"};
}

result<std::optional<std::set<text_row>>> session::keys_in(const changed_rows& changes) {
  if (changes.concerns_all) return std::nullopt;
  std::set<text_row> keys;
  for (std::size_t i = 0; i < changes.by_join.size(); ++i) {
    const auto& by = source_.from.joins[i];
    const auto& values = changes.by_join[i];
    if (by.gives_keys) keys.insert(values.begin(), values.end());
    if (by.gives_keys || values.empty()) continue;
    // The view has the rows that the change has brought or altered, and only the collection those that it has
    // removed.
    const auto current = rows_.keys_of(by, values, joined_keys_max);
    if (!current) return current.error();
    if (current->size() >= joined_keys_max) return std::nullopt;
    keys.insert(current->begin(), current->end());
    for (const auto some : values | std::views::chunk(values_of_a_search_max)) {
      const auto stored = to_.keys_with(by.source_columns, {std::from_range, some}, joined_keys_max);
      if (!stored) return stored.error();
      if (stored->size() >= joined_keys_max || keys.size() >= 2 * joined_keys_max) return std::nullopt;
      for (const auto& key : *stored)
        if (auto one = source_.from.key.values_in(key)) keys.insert(*std::move(one));
    }
  }
  return keys;
}

result<void> session::apply(const changed_rows& changes) {
  const auto keys = keys_in(changes);
  if (keys && !*keys) return comparison_due_ ? result<void>{} : compare_for_stream();
  const auto is_complete = keys ? write_rows(**keys) : keys.error();
  if (is_complete) return *is_complete || comparison_due_ ? result<void>{} : compare_for_stream();
  if (!source_.db.has_refused_data()) return is_complete.error();
  // The stream has a value that the column's type lacks by now, such as the former label of an enum.
  comparison_due_ = comparison_due_.value_or(collector_->received());
  return {};
}

result<void> session::compare_for_stream() {
  // The stream vouches for these deletions, unless the source is another one by now.
  return compare_all([this](const differences&) { return check_definition(); });
}

result<bool> session::write_rows(const std::set<text_row>& keys) {
  std::set<std::string> found;
  auto written = rows_.read_keys(keys, [&](const record& row) -> result<void> {
    if (!found.insert(row.key).second) return rows_.repeated_key(row.key);
    report_status(false);
    auto operations = to_.operations_for(row);
    return operations ? to_.put(*std::move(operations)) : operations.error();
  });
  if (!written) return written.error();
  const bool has_spellings = std::ranges::any_of(source_.from.joins, &join::has_spellings);
  for (const auto& values : keys) {
    const auto key = source_.from.key.key_of(values);
    if (found.contains(key)) continue;
    if (has_spellings)
      if (const auto is_stored = to_.has(key); !is_stored || !*is_stored) return is_stored;
    if (auto erased = to_.erase(to_.prefix() + key); !erased) return erased.error();
  }
  return true;
}

comparison session::new_comparison() {
  return {rows_, to_, [this](const std::string& what, std::uint64_t done) {
            report_status(false);
            user_.progress(what, done, source_.from.relation.rows > done ? source_.from.relation.rows : 0);
          }};
}

result<void> session::compare_all(const comparison::guard& allows) {
  const auto found = new_comparison().repair(allows);
  user_.progress({}, 0, 0);
  if (!found) return found.error();
  user_.note("read all rows: " + counted(found->created, "record") + " created, " +
             std::to_string(found->updated) + " updated, " + std::to_string(found->deleted) + " deleted, " +
             std::to_string(found->unchanged) + " unchanged");
  return {};
}

result<void> session::store_position(std::int64_t lag_ms) {
  if (collector_) position_.reached = collector_->received();
  position_.lag_ms = lag_ms;
  position_.at_unix_ms = unix_ms_now();
  if (auto stored = to_.store(position_); !stored) return stored;
  last_stored_ = clock::now();
  confirmed_ = position_.reached.value_or(0);
  report_status(true);
  return {};
}

void session::report_status(bool at_once) {
  if (!collector_ || stream_failure_ || (!at_once && clock::now() - last_status_ < status_interval)) return;
  last_status_ = clock::now();
  // The reply tells how far the log is when no followed table changes.
  const auto sent =
      source_.replication.send(status_update(collector_->received(), confirmed_, unix_ms_now(), !at_once));
  if (!sent) stream_failure_ = sent.error();
}

} // namespace troupe::follow
