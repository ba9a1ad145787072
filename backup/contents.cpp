#include "backup/contents.hpp"

#include "base/rfc3339.hpp"
#include "base/utc_text.hpp"

#include <algorithm>
#include <charconv>
#include <tuple>
#include <utility>

namespace troupe::backup {

namespace {

std::string sortable(index_t index) {
  const auto digits = std::to_string(index.value);
  return std::string(20 - digits.size(), '0') + digits;
}

/// "20260228T130000.250Z": some file systems refuse colons.
std::string compact_time(std::int64_t unix_ms) {
  auto text = utc_text_ms(unix_ms);
  std::erase_if(text, [](char c) { return c == '-' || c == ':'; });
  return text;
}

std::int64_t parse_compact_time(std::string text) {
  if (text.size() != compact_time(0).size()) return 0;
  text.insert(13, ":").insert(11, ":").insert(6, "-").insert(4, "-");
  return std::max<std::int64_t>(parse_rfc3339(text).value_or(0) / 1'000, 0);
}

/// Removes the text up to and with `separator`, or all of it, and returns it without the separator.
std::string_view take_part(std::string_view& text, char separator) {
  const auto part = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(text.size(), part.size() + 1));
  return part;
}

std::uint64_t take_number(std::string_view& text) {
  const auto digits = take_part(text, '-');
  std::uint64_t number = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), number);
  return number;
}

result<std::vector<archived>> list_parsed(object_store& store, const std::string& directory,
                                          const std::string& after) {
  const auto listed = store.list(directory, after);
  if (!listed) return listed.error();
  std::vector<archived> found;
  for (const auto& one : *listed)
    if (const auto parsed = parse_object_name(one.name)) found.emplace_back(*parsed).bytes = one.bytes;
  std::ranges::sort(found, {},
                    [](const archived& a) { return std::tie(a.cluster, a.last, a.unix_ms, a.first); });
  return found;
}

} // namespace

std::string archived::name() const {
  return cluster.to_string() + (is_full() ? "/full/" : "/log/") + sortable(last) + "-" +
         (is_full() ? "" : std::to_string(first.value) + "-") + std::to_string(revision.value) + "-" +
         compact_time(unix_ms);
}

std::optional<archived> parse_object_name(std::string_view name) {
  archived found;
  auto rest = name;
  if (!parse_hex128(take_part(rest, '/'), found.cluster.high, found.cluster.low)) return std::nullopt;
  const bool is_log = take_part(rest, '/') == "log";
  found.last = index_t{take_number(rest)};
  if (is_log) found.first = index_t{take_number(rest)};
  found.revision = revision_t{take_number(rest)};
  found.unix_ms = parse_compact_time(std::string{rest});
  // Whatever was misread above does not give the same name again.
  const bool valid = found.last && found.first <= found.last + 1 && found.name() == name;
  return valid ? std::optional{found} : std::nullopt;
}

result<std::vector<archived>> list_archives(object_store& store) {
  return list_parsed(store, {}, {});
}

result<std::vector<archived>> list_full_backups(object_store& store, cluster_id cluster) {
  return list_parsed(store, cluster.to_string() + "/full/", {});
}

result<std::vector<archived>> list_logs(object_store& store, cluster_id cluster, index_t from) {
  const auto directory = cluster.to_string() + "/log/";
  return list_parsed(store, directory, directory + sortable(from));
}

bool ends_before(const archived& a, const archived& b) {
  return std::tie(a.last, a.unix_ms) < std::tie(b.last, b.unix_ms);
}

std::vector<span> spans_of(std::vector<archived> objects) {
  // By the entry that has to be applied before an object is of use, and full backups first.
  std::ranges::sort(objects, {}, [](const archived& a) {
    return std::tuple{a.is_full() ? a.last : a.first - 1, !a.is_full(), a.unix_ms};
  });
  std::vector<span> spans;
  std::vector<archived> unattached; // logs after a gap, which may reach into the next full backup
  const auto add = [&spans](const archived& one) {
    auto& current = spans.back();
    if (ends_before(current.to, one)) current.to = one;
    if (one.is_full()) ++current.full_backups;
    current.bytes += one.bytes;
  };
  for (const auto& one : objects) {
    if (!spans.empty() && (one.is_full() ? one.last : one.first - 1) <= spans.back().to.last) {
      add(one);
    } else if (one.is_full()) {
      spans.push_back({one, one, 1, one.bytes});
      for (const auto& log : std::exchange(unattached, {}))
        if (ends_before(one, log)) add(log);
    } else {
      unattached.push_back(one);
      if (!spans.empty()) spans.back().is_cut = true;
    }
  }
  return spans;
}

std::vector<archived> retention_bases(const std::vector<archived>& full_backups, std::int64_t unix_ms,
                                      std::int64_t keep_ms, std::size_t keep_count) {
  std::vector<archived> bases;
  for (std::size_t i = 0; i + keep_count < full_backups.size(); ++i) {
    if (full_backups[i].unix_ms > unix_ms) continue; // dated by a wrong clock
    if (full_backups[i].unix_ms > unix_ms - keep_ms) break;
    bases.push_back(full_backups[i]);
  }
  std::ranges::reverse(bases);
  return bases;
}

} // namespace troupe::backup
