#include "client/follow/slot.hpp"

#include "base/checksum.hpp"

#include <absl/strings/ascii.h>
#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/str_split.h>

#include <algorithm>
#include <thread>

namespace troupe::follow {

namespace {

/// Returns whether synchronous_standby_names lets the server choose a connection with this name.
bool names_standby(const std::string& setting, const std::string& application) {
  const std::vector<std::string> words =
      absl::StrSplit(setting, absl::ByAnyChar{" ,()\""}, absl::SkipEmpty{});
  return std::ranges::any_of(
      words, [&](auto& one) { return one == "*" || absl::EqualsIgnoreCase(one, application); });
}

} // namespace

std::string slot_name(const options& given, const std::string& database) {
  constexpr std::size_t readable_bytes_max = 47; // PostgreSQL allows 63, and a checksum may follow
  const auto wanted = given.slot.empty() ? database + '_' + given.collection : given.slot;
  auto name = wanted.substr(0, readable_bytes_max);
  for (char& c : name)
    c = absl::ascii_isalnum(static_cast<unsigned char>(c))
            ? absl::ascii_tolower(static_cast<unsigned char>(c))
            : '_';
  if (name != wanted) absl::StrAppend(&name, "_", absl::Hex(crc32c(wanted), absl::kZeroPad8));
  return "troupe_" + name;
}

result<std::string> check_server(connection& db) {
  // The recovery after a crash keeps the postmaster, but resets the statistics.
  const auto facts =
      db.row("SELECT current_setting('wal_level'), current_setting('synchronous_standby_names'), "
             "pg_is_in_recovery(), pg_postmaster_start_time(), stats_reset FROM pg_stat_bgwriter");
  if (!facts) return facts.error();
  const auto& one = *facts;
  if (one[2] == "t")
    return failure{failure_kind::unavailable, "this server is a standby; follow the primary"};
  if (one[0] != "logical")
    return failure{failure_kind::invalid,
                   "wal_level is " + one[0] +
                       ". Run: ALTER SYSTEM SET wal_level = logical; and restart PostgreSQL"};
  if (names_standby(one[1], db.application()))
    return failure{failure_kind::unavailable,
                   "synchronous_standby_names is '" + one[1] +
                       "', so PostgreSQL could take the follower for a " +
                       "synchronous standby, and commits would wait for ever. Name only the real standbys: " +
                       "ALTER SYSTEM SET synchronous_standby_names = '...'"};
  return one[3] + one[4];
}

failure with_remains(connection& db, const options& given, failure why) {
  const auto name = slot_name(given, db.database());
  if (const auto published = db.rows("SELECT 1 FROM pg_publication WHERE pubname = $1", {name});
      published && !published->empty())
    why.detail = "until this is mended, or --remove drops the slot and the publication " + name +
                 ", PostgreSQL keeps its write-ahead log, and refuses to update a followed table without a "
                 "replica identity: " +
                 why.detail;
  return why;
}

result<connection> open_replication(const options& given, connection& db) {
  auto opened = connection::open(given.address, connection::purpose::replication);
  if (opened) return opened;
  const auto may = db.row("SELECT rolsuper OR rolreplication FROM pg_roles WHERE rolname = session_user");
  if (!may || may->front() == "t") return opened;
  return failure{failure_kind::forbidden, opened.error().detail + ". Run: ALTER ROLE " + sql_name(db.user()) +
                                              " REPLICATION; on Amazon RDS, grant it rds_replication"};
}

result<std::optional<text_row>> slot::find() {
  // The last column exists from version 16 on.
  const auto rows = db_.rows("SELECT active_pid, database, confirmed_flush_lsn - '0/0', wal_status, "
                             "to_jsonb(s)->>'conflicting' FROM pg_replication_slots s WHERE slot_name = $1",
                             {name_});
  if (!rows) return rows.error();
  if (rows->empty()) return std::nullopt;
  const auto& one = rows->front();
  const std::string advice = "a follower for another collection or cluster needs a --slot of its own";
  if (one[1] != db_.database())
    return failure{failure_kind::invalid, "the slot " + name_ + " belongs to another database; " + advice};
  if (!one[0].empty())
    return failure{failure_kind::unavailable, "the slot " + name_ + " is in use by PostgreSQL's process " +
                                                  one[0] + ". Stop the follower that uses it; " + advice};
  return one;
}

result<std::optional<log_position>> slot::confirmed() {
  const auto found = find();
  if (!found) return found.error();
  const auto& one = *found;
  if (!one || (*one)[2].empty() || (*one)[3] == "lost" || (*one)[4] == "true") return std::nullopt;
  return std::stoull((*one)[2]);
}

result<std::string> slot::version_of_publication(const source& from) {
  std::vector<std::string> members;
  for (const auto& one : from.joins)
    for (const auto id : one.members)
      members.push_back(std::to_string(id));
  // Row filters and lists of columns exist from version 15 on, and pubgencols from 18 on.
  const auto rows = db_.rows(R"(
      SELECT p.oid, p.xmin, ARRAY(SELECT r.oid FROM pg_publication_rel r WHERE r.prpubid = p.oid ORDER BY 1)
      FROM pg_publication p, LATERAL (
        SELECT ARRAY(SELECT c.oid FROM pg_publication_tables t
                     JOIN pg_namespace n ON n.nspname = t.schemaname
                     JOIN pg_class c ON c.relnamespace = n.oid AND c.relname = t.tablename
                     WHERE t.pubname = p.pubname) AS ids) tables
      WHERE p.pubname = $1 AND p.pubinsert AND p.pubupdate AND p.pubdelete AND p.pubtruncate
        AND NOT p.pubviaroot AND coalesce(to_jsonb(p)->>'pubgencols', 's') = 's'
        AND tables.ids @> $2::oid[] AND tables.ids <@ $2::oid[]
        AND NOT EXISTS (SELECT FROM pg_publication_rel r WHERE r.prpubid = p.oid
                        AND coalesce(to_jsonb(r)->>'prqual', to_jsonb(r)->>'prattrs') IS NOT NULL))",
                             {name_, sql_array(members)});
  if (!rows) return rows.error();
  return rows->empty() ? "" : absl::StrJoin(rows->front(), " ");
}

failure slot::with_privilege_to(const std::string& statements, failure why) {
  const auto may_create = db_.row("SELECT has_database_privilege(current_database(), 'CREATE')");
  if (!may_create) return may_create.error();
  why.detail += may_create->front() == "t"
                    ? ". As the owner of the tables, run: " + statements
                    : ". Run: GRANT CREATE ON DATABASE " + sql_name(db_.database()) + " TO " +
                          sql_name(db_.user()) + "; or, as an administrator: " + statements;
  return why;
}

result<std::string> slot::publish(const source& from) {
  auto version = version_of_publication(from);
  if (version && version->empty()) {
    std::set<std::string> tables;
    for (const auto& one : from.joins)
      tables.insert(one.table);
    // Otherwise a generated column in a replica identity makes the updates of its table fail.
    const auto* options = db_.major_version() >= 18 ? " WITH (publish_generated_columns = stored)" : "";
    const auto statements = "DROP PUBLICATION IF EXISTS " + name_ + "; CREATE PUBLICATION " + name_ +
                            " FOR TABLE " + absl::StrJoin(tables, ", ") + options;
    if (auto made = db_.run(statements); !made) {
      return made.error().kind == failure_kind::forbidden ? with_privilege_to(statements, made.error())
                                                          : made.error();
    }
    version = version_of_publication(from);
  }
  return version;
}

result<log_position> slot::renew() {
  const auto former = find();
  if (!former) return former.error();
  if (*former)
    if (auto dropped = replication_.run("DROP_REPLICATION_SLOT " + name_); !dropped) return dropped.error();
  if (auto made =
          replication_.run("CREATE_REPLICATION_SLOT " + name_ + " LOGICAL pgoutput NOEXPORT_SNAPSHOT");
      !made)
    return made.error();
  // A commit from just before the slot's first position may still wait for a synchronous standby.
  const auto newest = db_.row("SELECT pg_current_xact_id()");
  if (!newest) return newest.error();
  for (;; std::this_thread::sleep_for(std::chrono::milliseconds{20})) {
    const auto have_ended = db_.row("SELECT pg_snapshot_xmin(pg_current_snapshot()) > $1::xid8", *newest);
    if (!have_ended) return have_ended.error();
    if (have_ended->front() == "t") break;
  }
  const auto first = confirmed();
  if (!first) return first.error();
  if (!*first) return failure{failure_kind::unavailable, "the slot " + name_ + " was lost at once"};
  return **first;
}

result<void> slot::start(log_position from) {
  return replication_.start_stream(absl::StrCat("START_REPLICATION SLOT ", name_, " LOGICAL ",
                                                absl::Hex(from >> 32), "/", absl::Hex(from & UINT32_MAX),
                                                " (proto_version '1', publication_names '", name_, "')"));
}

result<bool> slot::remove() {
  const auto found = find();
  if (!found) return found.error();
  if (*found)
    if (auto dropped = replication_.run("DROP_REPLICATION_SLOT " + name_); !dropped) return dropped.error();
  const auto published = db_.rows("SELECT 1 FROM pg_publication WHERE pubname = $1", {name_});
  if (!published) return published.error();
  if (published->empty()) return found->has_value();
  const auto statement = "DROP PUBLICATION " + name_;
  const auto dropped = db_.run(statement);
  if (dropped) return true;
  return failure{dropped.error().kind, "the slot is gone, but not the publication. " +
                                           dropped.error().detail + ". As its owner, run: " + statement};
}

} // namespace troupe::follow
