#include "client/cli/table.hpp"

#include "base/utc_text.hpp"
#include "command/health.hpp"
#include "command/memory_text.hpp"
#include "formats/import/fields.hpp"

#include <algorithm>
#include <array>
#include <vector>

namespace troupe::client {

std::string size_of(std::uint64_t bytes) {
  constexpr std::array units{"B", "KiB", "MiB", "GiB", "TiB"};
  std::size_t unit = 0;
  auto tenths = bytes * 10;
  while (tenths >= 10'240 && unit + 1 < units.size()) {
    tenths /= 1'024;
    ++unit;
  }
  auto text = std::to_string(tenths / 10);
  if (unit > 0) text += "." + std::to_string(tenths % 10);
  return text + " " + units[unit];
}

namespace {

using row = std::array<std::string, 8>;
using column_widths = std::array<std::size_t, std::tuple_size_v<row>>;

/// Describes when a member was last heard from.
std::string contact_of(const cluster_status& s, const member_status& m) {
  if (m.id == s.self) return "answers here";
  if (m.last_contact_ms < 0) return "not heard";
  if (m.last_contact_ms < 1'000) return std::to_string(m.last_contact_ms) + " ms ago";
  return std::to_string(m.last_contact_ms / 1'000) + " s ago";
}

row row_of(const cluster_status& s, const member_status& m) {
  const bool known = s.role == node_role::leader;
  return {(m.id == s.leader ? "* " : "  ") + m.id.name,
          m.peer_address,
          m.http_address,
          m.read_replica ? "read replica" : std::string{to_string(m.id == s.self ? s.role : m.role)},
          known && m.match.value != 0 ? std::to_string(m.match.value) : "-",
          contact_of(s, m),
          {},
          {}};
}

std::string state_of(const member_health& m) {
  auto text = std::string(to_string(m.state));
  if (m.lag == 0) return text;
  // The state "behind" needs no separate text.
  return m.state == member_state::behind ? std::to_string(m.lag) + " behind"
                                         : text + ", " + std::to_string(m.lag) + " behind";
}

void append_row(std::string& out, const row& r, const column_widths& widths) {
  std::string line;
  for (std::size_t i = 0; i < r.size(); ++i) {
    line += r[i];
    if (i + 1 < r.size()) line.append(widths[i] - r[i].size() + 2, ' ');
  }
  out += line.substr(0, line.find_last_not_of(' ') + 1) + "\n";
}

void append_table(std::string& out, const std::vector<row>& rows) {
  column_widths widths{};
  for (auto& r : rows)
    for (std::size_t i = 0; i < r.size(); ++i)
      widths[i] = std::max(widths[i], r[i].size());
  for (auto& r : rows)
    append_row(out, r, widths);
}

/// Describes whether a member votes and, if not, whether it could.
std::string vote_of(const cluster_status& s, const member_status& m) {
  if (m.voter) return "yes";
  if (m.read_replica) return "no, read replica";
  if (s.role != node_role::leader) return "no";
  return m.keeps_up ? "no, has caught up" : "no, catching up";
}

/// Describes a waiting node. One with the id of a member can only replace that member.
std::string what_waits(const cluster_status& s, const member_status& waiting) {
  bool replaces =
      std::any_of(s.members.begin(), s.members.end(), [&](auto& m) { return m.id == waiting.id; });
  return replaces ? "waits to replace " + waiting.id.name : "waits to be added";
}

/// Every value waits for a vector after a change of the model. The two counts are not of the same instant.
std::string embedding_progress(const cluster_status& s) {
  if (s.search.pending == 0) return {};
  const std::uint64_t all = std::max<std::uint64_t>(s.keys, s.search.pending);
  const std::uint64_t done = all - s.search.pending;
  return ", " + std::to_string(done) + " of " + std::to_string(all) + " values done (" +
         std::to_string(100 * done / all) + "%)";
}

std::string backup_lines(const backup_status& b) {
  auto text = "backup    " +
              (b.restorable_unix_ms == 0 ? "nothing is known to be restorable"
                                         : "restorable up to " + utc_text_ms(b.restorable_unix_ms) +
                                               ", revision " + std::to_string(b.revision.value) + ",") +
              " from " + b.target + "\n";
  return b.problem.empty() ? text : text + "          FAILING: " + b.problem + "\n";
}

} // namespace

std::string snapshot_text(const snapshot_result& done) {
  return "snapshot at log index " + std::to_string(done.index.value) + ", term " +
         std::to_string(done.term.value) + ", " + std::to_string(done.bytes) + " bytes\n";
}

std::string status_table(const cluster_status& s) {
  auto well = assess(s);
  std::string out = well.summary + "\n\n";
  out += "cluster   " + (s.cluster ? s.cluster.to_string() : std::string{"forming"}) + "\n";
  out += "leader    " + (s.leader ? s.leader.name : std::string{"none known"}) + ", term " +
         std::to_string(s.term.value) + "\n";
  out += "revision  " + std::to_string(s.revision.value) + " (readable from " +
         std::to_string(s.compacted.value) + "), " + importer::counted(s.keys, "key") + "\n";
  out += "log       " + std::to_string(s.first.value) + ".." + std::to_string(s.last.value) + ", committed " +
         std::to_string(s.commit.value) + ", applied " + std::to_string(s.applied.value) + ", snapshot at " +
         std::to_string(s.snapshot.value) + ", " + size_of(s.log_bytes) + "\n";
  out += "memory    " + size_of(s.memory_bytes) + " of " + size_of(s.memory_quota) +
         (s.memory_alarm ? ", FULL: only deletes are taken" : "") + "\n";
  for (const auto& m : s.members)
    if (m.usage && m.usage->memory.limit_bytes != 0)
      out += "          " + m.id.name + ": resident " + describe_memory(*m.usage) + "\n";
  for (const auto& m : s.members)
    if (const auto v = m.usage ? m.usage->values : std::nullopt)
      out += "values    " + m.id.name + ": " + size_of(v->disk_bytes) + " on disk, cache " +
             size_of(v->cache_bytes) + " of " + size_of(v->cache_limit_bytes) + ", " +
             std::to_string(v->hits) + " hits, " + std::to_string(v->misses) + " misses\n";
  if (s.disk_full) out += "disk      FULL: only deletes are taken\n";
  if (well.index_lag > 0)
    out += "search    indexing " + importer::counted(well.index_lag, "revision") +
           ", which a search waits for\n";
  if (!s.search.model.empty()) out += "model     " + s.search.model + embedding_progress(s) + "\n";
  if (!s.model_problem.empty()) out += "model     " + s.model_problem + "\n";
  if (s.search.model.empty() && s.search.pending > 0)
    out += "embedding " + std::to_string(s.search.pending) +
           (s.search.pending == 1 ? " value is" : " values are") + " pending\n";
  if (s.search.failed > 0)
    out += "embedding " + std::to_string(s.search.failed) +
           (s.search.failed == 1 ? " value has" : " values have") +
           " failed; troupe embeddings retry tries again\n";
  if (s.search.vectors_waiting > 0)
    out += "vectors   " + std::to_string(s.search.vectors_waiting) + " not yet in the graph here\n";
  if (s.backup) out += backup_lines(*s.backup);
  if (s.compared_unix_ms != 0) out += "compared  " + utc_text(s.compared_unix_ms / 1'000) + "\n";
  if (!s.recovered.empty()) out += "REBUILT   " + s.recovered + "\n";
  out += "version   " + s.version + ", feature level " + std::to_string(s.level) +
         (s.level_held ? " (held)" : "") + "\n";
  out += "seen by   " + s.self.name + " (" + std::string{to_string(s.role)} + ")\n\n";
  std::vector<row> rows{{"  NODE", "PEER", "HTTP", "ROLE", "DURABLE", "HEARD", "VERSION", "STATE"}};
  for (std::size_t i = 0; i < s.members.size(); ++i) {
    auto r = row_of(s, s.members[i]);
    r[6] = s.members[i].version.empty() ? "-" : s.members[i].version;
    r[7] = state_of(well.members[i]);
    rows.push_back(std::move(r));
  }
  append_table(out, rows);
  return out;
}

std::string upgrade_table(const cluster_status& s) {
  auto known_by_all = s.members.empty() ? feature_level{0} : std::numeric_limits<feature_level>::max();
  std::vector<row> rows{{"  NODE", "VERSION", "KNOWS LEVEL"}};
  for (auto& m : s.members) {
    if (!m.read_replica) known_by_all = std::min(known_by_all, m.known_level);
    rows.push_back({(m.id == s.leader ? "* " : "  ") + m.id.name, m.version.empty() ? "not heard" : m.version,
                    m.known_level == 0 ? "-" : std::to_string(m.known_level)});
  }
  std::string out = "feature level " + std::to_string(s.level);
  if (s.level_held)
    out += ", held: troupe upgrade --release lets it rise";
  else if (known_by_all > s.level)
    out += ", about to rise to " + std::to_string(known_by_all);
  else if (known_by_all == 0)
    out += "; it rises only while every member is heard";
  out += "\n\n";
  append_table(out, rows);
  return out;
}

std::string member_table(const cluster_status& s) {
  std::vector<row> rows{{"  NODE", "PEER", "HTTP", "VOTES", "DURABLE", "HEARD", {}, {}}};
  for (auto& m : s.members) {
    auto r = row_of(s, m);
    r[3] = vote_of(s, m);
    rows.push_back(std::move(r));
  }
  for (auto& m : s.waiting)
    rows.push_back({"  " + m.id.name, m.peer_address, m.http_address, what_waits(s, m), "-", "now", {}, {}});
  std::string out;
  append_table(out, rows);
  return out;
}

} // namespace troupe::client
