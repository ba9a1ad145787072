#include "config/schema.hpp"

#include "command/limits.hpp"
#include "config/text_keys.hpp"
#include "config/units.hpp"

#include <array>
#include <cmath>
#include <map>
#include <type_traits>
#include <vector>

namespace troupe::config {
namespace {

constexpr std::uint64_t second = 1000, minute = 60 * second, hour = 60 * minute, day = 24 * hour;
constexpr std::uint64_t million = 1'000'000, billion = 1000 * million;

template <auto Section, auto Member>
constexpr setting entry(std::string_view section, std::string_view key, std::uint64_t least,
                        std::uint64_t most, std::string_view meaning) {
  using value = std::remove_cvref_t<decltype((settings{}.*Section).*Member)>;
  setting s{};
  s.section = section;
  s.key = key;
  s.kind = std::is_same_v<value, milliseconds> ? quantity::time
           : std::is_same_v<value, double>     ? quantity::fraction
           : std::is_same_v<value, bool>       ? quantity::flag
           : key.ends_with("_bytes")           ? quantity::size
                                               : quantity::count;
  s.least = least;
  s.most = most;
  s.meaning = meaning;
  if constexpr (std::is_same_v<value, milliseconds>) {
    s.get = [](const settings& all) { return static_cast<std::uint64_t>(((all.*Section).*Member).count()); };
    s.set = [](settings& all, std::uint64_t v) {
      (all.*Section).*Member = milliseconds{static_cast<std::int64_t>(v)};
    };
  } else if constexpr (std::is_same_v<value, double>) {
    s.get = [](const settings& all) {
      return static_cast<std::uint64_t>(std::llround(((all.*Section).*Member) * 1000));
    };
    s.set = [](settings& all, std::uint64_t v) { (all.*Section).*Member = static_cast<double>(v) / 1000; };
  } else {
    s.get = [](const settings& all) -> std::uint64_t { return (all.*Section).*Member; };
    s.set = [](settings& all, std::uint64_t v) { (all.*Section).*Member = static_cast<value>(v); };
  }
  return s;
}

template <auto Member>
constexpr setting raft(std::string_view key, std::uint64_t least, std::uint64_t most,
                       std::string_view meaning) {
  return entry<&settings::raft, Member>("raft", key, least, most, meaning);
}
template <auto Member>
constexpr setting storage(std::string_view key, std::uint64_t least, std::uint64_t most,
                          std::string_view meaning) {
  return entry<&settings::storage, Member>("storage", key, least, most, meaning);
}
template <auto Member>
constexpr setting limits(std::string_view key, std::uint64_t least, std::uint64_t most,
                         std::string_view meaning) {
  return entry<&settings::limits, Member>("limits", key, least, most, meaning);
}

template <auto Member>
constexpr setting search(std::string_view key, std::uint64_t least, std::uint64_t most,
                         std::string_view meaning) {
  return entry<&settings::search, Member>("search", key, least, most, meaning);
}
template <auto Member>
constexpr setting embedding(std::string_view key, std::uint64_t least, std::uint64_t most,
                            std::string_view meaning) {
  return entry<&settings::embedding, Member>("embedding", key, least, most, meaning);
}
template <auto Member>
constexpr setting etcd(std::string_view key, std::uint64_t least, std::uint64_t most,
                       std::string_view meaning) {
  return entry<&settings::etcd_port, Member>("etcd", key, least, most, meaning);
}

template <auto Member>
constexpr setting backup(std::string_view key, std::uint64_t least, std::uint64_t most,
                         std::string_view meaning) {
  return entry<&settings::backup, Member>("backup", key, least, most, meaning);
}

constexpr setting by(setting row, std::string_view fallback) {
  row.fallback = fallback;
  return row;
}

constexpr setting or_auto(setting row) {
  row.may_be_auto = true;
  return row;
}

using r = raft_settings;
using s = storage_settings;
using b = backup_settings;
using l = limit_settings;
using f = search_settings;
using e = embedding_settings;

constexpr std::array table{
    raft<&r::tick>("tick", 1, second, "The length of one tick."),
    raft<&r::heartbeat>("heartbeat", 5, 10 * second,
                        "A leader sends a message to every follower at least this often."),
    raft<&r::election_timeout_min>(
        "election_timeout_min", 20, minute,
        "A follower that hears nothing from the leader for a random time between this and "
        "`election_timeout_max` starts an election. It must be at least twice `heartbeat`."),
    raft<&r::election_timeout_max>("election_timeout_max", 21, 2 * minute,
                                   "The upper end of the election timeout."),
    raft<&r::read_lease>("read_lease", 0, 1,
                         "The leader answers reads from a leader lease, without asking a majority. The lease "
                         "is shorter than `election_timeout_min` and at most a second long. A file is "
                         "refused if the lease would expire before the next heartbeat."),
    raft<&r::read_lease_drift>("read_lease_drift", 1, 1000,
                               "The largest relative difference between the speeds of two nodes' clocks; "
                               "0.01 is one percent. A larger value is safer and makes the lease shorter."),
    raft<&r::append_bytes>(
        "append_bytes", 4 * KiB, 64 * MiB,
        "The bytes of log entries in one message to a follower. A single entry may be larger."),
    raft<&r::inflight_messages>("inflight_messages", 1, 65'536,
                                "The number of messages to one follower that may be unanswered."),
    raft<&r::inflight_bytes>(
        "inflight_bytes", 64 * KiB, GiB,
        "The bytes of the unanswered messages to one follower. It must be at least `append_bytes`."),
    raft<&r::uncommitted_bytes>("uncommitted_bytes", 64 * KiB, 4 * GiB,
                                "The bytes of entries that are proposed and not yet committed. Further "
                                "writes get 503. It must be at least `limits.command_bytes`."),
    raft<&r::unapplied_bytes>("unapplied_bytes", 64 * KiB, 4 * GiB,
                              "The bytes of entries that are committed and wait in memory to be applied. "
                              "With values on disk, at most a 32nd of the memory limit."),
    raft<&r::tail_bytes>("tail_bytes", 64 * KiB, 4 * GiB,
                         "The bytes of the newest entries that stay in memory for followers; older ones are "
                         "read from disk. A leader frees those that every member has."),
    raft<&r::snapshot_chunk_bytes>("snapshot_chunk_bytes", 4 * KiB, 16 * MiB,
                                   "A snapshot is sent to a follower in chunks of this size."),

    storage<&s::segment_bytes>(
        "segment_bytes", 16 * KiB, 4 * GiB,
        "The size of one log file, which is allocated in advance. A larger entry gets its own file."),
    storage<&s::snapshot_log_bytes>(
        "snapshot_log_bytes", 64 * KiB, 1024 * GiB,
        "A node writes a snapshot when the log since the last one is as long as that snapshot, and has at "
        "least this many bytes or `snapshot_log_entries` entries."),
    storage<&s::snapshot_log_entries>("snapshot_log_entries", 10, billion,
                                      "See `snapshot_log_bytes`. If the last snapshot is larger than "
                                      "`snapshot_log_bytes`, proportionally more entries are needed."),
    storage<&s::snapshot_keep_entries>(
        "snapshot_keep_entries", 0, billion,
        "This many entries stay in the log after a snapshot, up to a quarter of `snapshot_log_bytes`. A "
        "leader keeps more for followers that need them."),
    storage<&s::history_keep_time>("history_keep_time", second, 365 * day,
                                   "Old revisions can be read for this long, unless `history_keep_revisions` "
                                   "or `history_keep_bytes` is reached first."),
    storage<&s::history_keep_revisions>("history_keep_revisions", 1, billion,
                                        "The number of old revisions that can be read."),
    by(or_auto(storage<&s::history_keep_bytes>(
           "history_keep_bytes", 4 * KiB, 16 * 1024 * GiB,
           "The bytes of old values that are kept. History takes room in memory and in snapshots. With "
           "`\"auto\"` it may fill three quarters of `memory_quota_bytes` if that is set, or else 3/16 of "
           "the memory. Beyond that it has the default, until memory is short.")),
       "a tenth of `memory_quota_bytes` if that is set, or a 40th of the memory"),
    by(storage<&s::value_cache_bytes>("value_cache_bytes", 4 * KiB, 16 * 1024 * GiB,
                                      "With `values = \"disk\"`, the memory for recently used values."),
       "a 32nd of the memory limit, from 16 MiB to 4 GiB"),
    storage<&s::reserve_bytes>("reserve_bytes", 128 * KiB, 1024 * GiB,
                               "Disk space that is set aside, so that a node with a full disk can still "
                               "vote, delete keys and write a snapshot."),
    storage<&s::verify_every>(
        "verify_every", 0, 365 * day,
        "The leader compares the data of all nodes this often, as `troupe verify` does. "
        "`\"0\"` turns this off."),

    backup<&b::every>("every", second, 365 * day, "A full backup is uploaded this often."),
    backup<&b::log_every>(
        "log_every", 100, day,
        "The committed log entries are uploaded this often. A lost site loses the writes of "
        "about this long."),
    backup<&b::keep>("keep", second, 36'500 * day,
                     "Every moment of this time can be restored. Older backups are removed."),
    backup<&b::backlog_bytes>(
        "backlog_bytes", 0, 1024 * GiB,
        "While the target is unreachable, each node keeps this much more log, so that the "
        "archive gets no gap. It uses at most half of the free disk space for that."),

    limits<&l::key_bytes>("key_bytes", 1, troupe::limits::key_bytes_max,
                          "The longest key. A longer key in the path of a request gets 414."),
    limits<&l::value_bytes>("value_bytes", 1, troupe::limits::command_bytes_max,
                            "The largest value. Key and value together must fit in `command_bytes`."),
    limits<&l::command_bytes>("command_bytes", 4 * KiB, troupe::limits::command_bytes_max,
                              "The largest transaction, as it is encoded in the log. A larger one gets 413."),
    limits<&l::http_header_bytes>(
        "http_header_bytes", KiB, MiB,
        "The size of the request line and the headers together. Larger ones get 431."),
    limits<&l::http_body_bytes>("http_body_bytes", KiB, 64 * MiB,
                                "The largest request body; JSON and base64 make a body longer than its "
                                "values. A larger one gets 413."),
    limits<&l::connections>("connections", 1, million,
                            "The open connections of all protocols together, except those of the C++ client "
                            "and of the monitoring port. Watches over HTTP may take seven eighths."),
    limits<&l::requests_in_flight>("requests_in_flight", 1, million,
                                   "The unanswered requests of all these connections. Further ones get 503."),
    limits<&l::requests_in_flight_bytes>(
        "requests_in_flight_bytes", 64 * KiB, 64 * GiB,
        "The bytes of these requests' bodies and answers. It must hold the largest body."),
    limits<&l::pipelined_requests>(
        "pipelined_requests", 1, 10'000,
        "The unanswered requests of one connection. The node reads no further ones until some are answered."),
    limits<&l::idle_timeout>("idle_timeout", 100, day,
                             "A connection without a request is closed after this time."),
    limits<&l::header_timeout>(
        "header_timeout", 100, hour,
        "The time that a client has from the first byte of a request to the end of its headers."),
    limits<&l::body_timeout>(
        "body_timeout", 100, hour,
        "The time that a client has from the end of the headers to the end of the body."),
    limits<&l::request_timeout>(
        "request_timeout", 100, hour,
        "After this time a request is answered with 503 (certainly not applied) or 504 (may be applied)."),
    limits<&l::range_items>("range_items", 1, 100'000, "The most keys in one page of a range."),
    limits<&l::range_bytes>("range_bytes", 4 * KiB, 64 * MiB,
                            "The most bytes in one page of a range. A single item may be larger."),
    by(limits<&l::memory_quota_bytes>("memory_quota_bytes", 64 * KiB, 16 * 1024 * GiB,
                                      "The logical bytes of keys, values and vectors in all versions. Beyond "
                                      "it, writes that may grow the data get 507."),
       "three quarters of the limit, or a quarter of the disk with values on disk"),
    by(limits<&l::memory_limit_bytes>("memory_limit_bytes", 64 * MiB, 64 * 1024 * GiB,
                                      "The resident memory that the node stays below. Close to it, writes "
                                      "that may grow the data get 507."),
       "the memory"),

    search<&f::text>("text", 0, 1, "Keep the text index, which finds values by their words."),
    search<&f::vectors>("vectors", 0, 1, "Keep the vector index, which finds values by their meaning."),
    search<&f::value_bytes>("value_bytes", 1, troupe::limits::command_bytes_max,
                            "Longer values are not indexed."),
    search<&f::text_values>("text_values", 0, 1, "Index values of type text."),
    search<&f::json_values>("json_values", 0, 1,
                            "Index the strings in JSON values, and their fields for filters and facets."),
    search<&f::stop_words>("stop_words", 0, 1,
                           "Ignore English words such as \"the\" and \"of\" in queries that have other "
                           "words. In a phrase, any word then matches in their place."),
    search<&f::fold_accents>(
        "fold_accents", 0, 1,
        "Let \"cafe\" find \"café\", and \"oeuvre\" find \"œuvre\". This applies to "
        "English, French, Spanish, Portuguese, Italian, Dutch, Catalan, Irish, German and "
        "Romanian; in other languages, letters with accents are letters of their own."),
    search<&f::k1>("k1", 0, 10'000,
                   "BM25: how quickly further occurrences of a word stop raising the score."),
    search<&f::b>("b", 0, 1'000, "BM25: how much the length of a value lowers its score."),
    search<&f::hnsw_m>("hnsw_m", 4, 64,
                       "HNSW `M`: the links of each vector in the graph. More links give better recall and "
                       "take more memory."),
    search<&f::hnsw_ef_construction>("hnsw_ef_construction", 16, 2'000,
                                     "HNSW `efConstruction`: the candidates that are examined when a vector "
                                     "is added. More give better recall and slower indexing."),
    search<&f::hnsw_ef>(
        "hnsw_ef", 10, 10'000,
        "HNSW `ef`: the candidates that a search examines. More give better recall and slower searches."),
    search<&f::threads>(
        "threads", 0, 256,
        "How many searches run at the same time. `0`: one for each core that the node may use, "
        "by its CPU affinity and the CPU limit of its container, but at most one for each 128 MiB of "
        "`memory_limit_bytes`."),

    embedding<&e::dimension>("dimension", 1, troupe::limits::vector_dimension_max,
                             "Required for `client` and `http`: how many numbers a vector has."),
    embedding<&e::timeout>("timeout", 100, 5 * minute, "For `http`: the timeout of one attempt."),
    embedding<&e::retries>("retries", 0, 100, "For `http`: further attempts before a value is postponed."),
    embedding<&e::passage_bytes>("passage_bytes", 64, 64 * KiB,
                                 "For `http`: longer texts are split into passages. The prefix does not "
                                 "count. A token of English has about four bytes."),
    embedding<&e::send_dimensions>("send_dimensions", 0, 1,
                                   "For `http`: send `dimension` as the request's `dimensions`, for models "
                                   "that can shorten their vectors."),
    embedding<&e::batch_values>(
        "batch_values", 1, 256,
        "For `http`: the most values that are embedded together, and the most passages in a request."),
    embedding<&e::concurrent_requests>("concurrent_requests", 1, 256,
                                       "For `http`: the most requests that a node has open for queries, and "
                                       "as many for writes with `embed=sync`. Each takes a thread."),
    embedding<&e::threads>(
        "threads", 0, 256,
        "For `builtin`: how many stored values are embedded at the same time, and how many "
        "queries. `0`: as for searches. Each thread takes about 4 MB while it works."),
    embedding<&e::replace>("replace", 0, 1,
                           "Drop the vectors that clients supplied if this file names another model, and "
                           "drop all vectors if `provider` is `\"none\"`."),

    etcd<&etcd_settings::allow_auth_disable>(
        "allow_auth_disable", 0, 1,
        "An administrator may turn access control off with `etcdctl auth disable`. Otherwise it stays on."),
    etcd<&etcd_settings::certificate_users>(
        "certificate_users", 0, 1,
        "A call without a token acts as the user whose name is the common name of the client's certificate. "
        "It needs `client_ca` in `[etcd.tls]`."),
    etcd<&etcd_settings::request_bytes>(
        "request_bytes", KiB, troupe::limits::command_bytes_max,
        "The largest request, like etcd's `--max-request-bytes`. `[limits]` applies too."),
    etcd<&etcd_settings::txn_operations>(
        "txn_operations", 1, troupe::limits::operations_max,
        "The most comparisons or operations in one list of a transaction, like etcd's `--max-txn-ops`."),

    entry<&settings::access, &access_settings::trusted_network>(
        "access", "trusted_network", 0, 1,
        "While access control is off, whoever reaches a port may read and write everything. Otherwise the "
        "node "
        "serves only its own machine, and the clients with a certificate of that port's `client_ca`."),
    entry<&settings::access, &access_settings::allow_plaintext_credentials>(
        "access", "allow_plaintext_credentials", 0, 1,
        "A port without TLS accepts logins and tokens from other machines, although the node has a "
        "certificate. It is for a proxy that encrypts."),

    entry<&settings::mcp, &mcp_settings::enabled>("mcp", "enabled", 0, 1, "Serve `POST /mcp`."),
    entry<&settings::mcp, &mcp_settings::allow_writes>(
        "mcp", "allow_writes", 0, 1, "Offer the tools `put`, `patch` and `delete` to tokens that may write."),

    entry<&settings::read_replicas, &read_replica_settings::allow>(
        "read_replicas", "allow", 0, 1,
        "The leader adds nodes that start with `--read-replica`. Turning this off removes none."),
    entry<&settings::read_replicas, &read_replica_settings::remove_after>(
        "read_replicas", "remove_after", 2 * second, 30 * day,
        "The leader removes a read replica that is unreachable for this long. Choose more than a restart "
        "takes."),

    entry<&settings::log, &log_settings::slow_request>(
        "log", "slow_request", 0, hour,
        "HTTP requests and gRPC calls that take this long are logged as warnings, HTTP requests with their "
        "key. `\"0\"` turns this off."),
};

constexpr std::array<std::string_view, 16> sections{
    "cluster", "node", "raft",       "storage", "limits", "http",          "search", "embedding",
    "log",     "tls",  "client_tls", "etcd",    "backup", "read_replicas", "mcp",    "access"};

/// Returns the keys of each table: its texts, then its numbers and switches.
std::map<std::string_view, std::vector<std::string_view>> keys_by_section() {
  std::map<std::string_view, std::vector<std::string_view>> keys;
  for (const auto& row : text_keys())
    keys[row.section].push_back(row.key);
  for (const auto& row : table)
    keys[row.section].push_back(row.key);
  return keys;
}

std::string format_thousandths(std::uint64_t value) {
  auto text = std::to_string(value / 1000);
  if (value % 1000 == 0) return text;
  text += '.' + std::to_string(1000 + value % 1000).substr(1);
  return text.substr(0, text.find_last_not_of('0') + 1);
}

} // namespace

std::span<const setting> scalar_settings() {
  return table;
}

std::span<const std::string_view> section_names() {
  return sections;
}

std::span<const std::string_view> key_names(std::string_view section) {
  static const auto keys = keys_by_section();
  const auto found = keys.find(section);
  if (found == keys.end()) return {};
  return found->second;
}

std::string format_quantity(quantity kind, std::uint64_t value) {
  switch (kind) {
  case quantity::time: return format_duration(milliseconds{static_cast<std::int64_t>(value)});
  case quantity::size: return value == automatic_size ? "auto" : format_size(value);
  case quantity::count: return std::to_string(value);
  case quantity::fraction: return format_thousandths(value);
  case quantity::flag: return value > 1 ? std::to_string(value) : value == 1 ? "true" : "false";
  }
  return {};
}

} // namespace troupe::config
