#include "command/key_ranges.hpp"

#include "command/query.hpp"

#include <algorithm>
#include <cstdint>

namespace troupe {

bool key_ranges::range::has_prefix(std::string_view prefix) const {
  const auto after = prefix_end(prefix);
  return start.starts_with(prefix) && (after.empty() || (!end.empty() && end <= after));
}

key_ranges::key_ranges(std::vector<std::string> prefixes) {
  std::ranges::sort(prefixes);
  for (auto& prefix : prefixes) {
    if (contains(prefix)) continue; // it continues an earlier prefix
    auto end = prefix_end(prefix);
    if (!empty() && ranges_.back().end == prefix)
      ranges_.back().end = std::move(end);
    else
      ranges_.push_back({std::move(prefix), std::move(end)});
  }
}

key_ranges key_ranges::intersection(const key_ranges& other) const {
  key_ranges out;
  for (auto a = ranges_.begin(), b = other.ranges_.begin(); a != ranges_.end() && b != other.ranges_.end();) {
    auto& ends_first = b->end.empty() || (!a->end.empty() && a->end < b->end) ? a : b;
    const auto& start = std::max(a->start, b->start);
    if (ends_first->end.empty() || start < ends_first->end) out.ranges_.push_back({start, ends_first->end});
    ++ends_first;
  }
  return out;
}

key_ranges key_ranges::union_of(std::vector<range> ranges) {
  std::ranges::sort(ranges, {}, &range::start);
  key_ranges out;
  for (auto& next : ranges) {
    if (!next.end.empty() && next.start >= next.end) continue;
    auto* last = out.empty() ? nullptr : &out.ranges_.back();
    if (last && last->end.empty()) break;
    if (!last || last->end < next.start)
      out.ranges_.push_back(std::move(next));
    else if (next.end.empty() || next.end > last->end)
      last->end = std::move(next.end);
  }
  return out;
}

const key_ranges::range* key_ranges::range_of(std::string_view key) const {
  const auto after = std::ranges::partition_point(ranges_, [key](const range& r) { return r.start <= key; });
  if (after == ranges_.begin()) return nullptr;
  const auto& last = *std::prev(after);
  return last.end.empty() || key < last.end ? &last : nullptr;
}

bool key_ranges::covers(std::string_view start, std::string_view end) const {
  if (!end.empty() && start >= end) return true;
  const auto* found = range_of(start);
  return found && (found->end.empty() || (!end.empty() && end <= found->end));
}

bool key_ranges::overlaps(std::string_view start, std::string_view end) const {
  const auto next =
      std::ranges::partition_point(ranges_, [&](const range& r) { return !r.end.empty() && r.end <= start; });
  return next != ranges_.end() && (end.empty() || (start < end && next->start < end));
}

key_ranges key_ranges::with_prefix(std::string_view prefix) const {
  key_ranges out;
  const auto is_before = [prefix](const range& r) { return !r.end.empty() && r.end <= prefix; };
  for (auto next = std::ranges::partition_point(ranges_, is_before); next != ranges_.end(); ++next) {
    if (next->start > prefix && !next->start.starts_with(prefix)) break;
    auto& part = out.ranges_.emplace_back(*next);
    narrow_to_prefix(part.start, part.end, prefix);
  }
  return out;
}

key_ranges key_ranges::without_prefix(std::string_view prefix) const {
  key_ranges out;
  const auto behind = prefix_end(prefix);
  for (const auto& [start, end] : ranges_) {
    if (start < prefix)
      out.ranges_.push_back({start, !end.empty() && end < prefix ? end : std::string{prefix}});
    if (!behind.empty() && (end.empty() || end > behind))
      out.ranges_.push_back({std::max(start, behind), end});
  }
  return out;
}

std::string quoted_key(std::string_view key, std::size_t bytes_max) {
  static constexpr char digits[] = "0123456789abcdef";
  std::string out = "\"";
  for (unsigned char c : key.substr(0, bytes_max)) {
    if (c >= 0x20 && c < 0x7f && c != '"' && c != '\\') {
      out.push_back(static_cast<char>(c));
    } else {
      out += "\\x";
      out.push_back(digits[c >> 4]);
      out.push_back(digits[c & 15]);
    }
  }
  return out + (key.size() > bytes_max ? "\"..." : "\"");
}

std::string range_text(const key_ranges::range& keys) {
  return quoted_key(keys.start, SIZE_MAX) + ".." + (keys.end.empty() ? "" : quoted_key(keys.end, SIZE_MAX));
}

} // namespace troupe
