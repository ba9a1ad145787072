#include "storage/log/log_reader.hpp"

#include "base/entry_archive.hpp"

#include <algorithm>
#include <utility>

namespace troupe::storage {

log_reader::log_reader(file_system& fs, std::shared_ptr<const wal_map> map, std::size_t record_bytes_max)
    : fs_(fs), map_(std::move(map)), record_bytes_max_(record_bytes_max) {}

result<std::vector<entry>> log_reader::read(index_t lo, index_t hi, std::size_t bytes_max) {
  if (hi < lo) return error{errc::invalid_argument, "an empty range of entries"};
  std::vector<entry> out;
  std::size_t bytes = 0;
  std::uint64_t truncations = 0;
  bool full = false;
  for (auto next = lo; next <= hi && !full;) {
    auto place = map_->find(next);
    if (!place) {
      // The entry was compacted or truncated during this read. The entries read so far are valid.
      if (!out.empty()) break;
      return place.error();
    }
    if (out.empty()) truncations = place->truncations;
    if (place->truncations != truncations) break; // later entries may belong to another history
    auto read = read_place(*place, next, hi, bytes_max, bytes, out);
    if (!read) {
      // The segment was removed after find(): its entries were compacted, or truncated and written again to
      // another segment. Ask the map again. If it still names the same file, the file is missing.
      if (read.error().code != errc::not_found) return read.error();
      auto again = map_->find(next);
      if (again && again->segment.sequence == place->segment.sequence) return read.error();
      continue;
    }
    full = *read;
    next = out.back().index + 1; // read_place adds at least one entry or ends the read
  }
  return out;
}

/// Adds the entries of one place from `next` on to `out`. Returns whether the read ended because of
/// bytes_max.
result<bool> log_reader::read_place(const map_place& place, index_t next, index_t hi, std::size_t bytes_max,
                                    std::size_t& bytes, std::vector<entry>& out) {
  auto from = source(place.segment);
  if (!from) return from.error();
  auto last = std::min(place.last, hi);
  for (auto position = place.from; next <= last;) {
    auto check = (*from)->at(position, place.end);
    if (!check) return check.error();
    if (check->status != frame_status::good)
      return error{errc::corrupt, (*from)->place(position) + ": a synced record is damaged"};
    position = check->found.end();
    if (check->found.type != record_type::entries) continue;
    auto entries = decode<std::vector<entry>>(check->found.body, (*from)->place(check->found.position));
    if (!entries) return entries.error();
    for (auto& e : *entries) {
      if (e.index < next || e.index > last) continue;
      if (e.index != next)
        return error{errc::corrupt, (*from)->place(check->found.position) + ": entries out of order"};
      bytes += e.cost();
      if (!out.empty() && bytes > bytes_max) return true;
      out.push_back(std::move(e));
      ++next;
    }
  }
  return false;
}

result<std::optional<damaged_segment>> log_reader::verify_next(std::size_t bytes) {
  std::optional<damaged_segment> found;
  const auto span = map_->span_from(verified_);
  if (!span) return found;
  const auto checked = verify(*span, bytes);
  if (checked) return found;
  const auto& why = checked.error();
  if (why.code != errc::corrupt && why.code != errc::not_found) return why;
  verified_ = span->end;
  // Compaction may have removed the segment meanwhile.
  if (map_->span_from(span->from)->segment.sequence == span->segment.sequence)
    found = damaged_segment{span->segment.sequence, why.detail};
  return found;
}

/// Opens the file anew: an open one would hide its removal, and a window its damage.
result<void> log_reader::verify(const segment_span& span, std::size_t bytes) {
  auto content = fs_.open(span.segment.path, open_mode::read);
  if (!content) return content.error();
  const auto size = (*content)->size();
  if (!size) return size.error();
  segment_source from{std::move(*content), span.segment.path, span.segment.base, record_bytes_max_};
  if (*size < span.segment.bytes)
    return error{errc::corrupt, from.place(span.segment.base + *size) + ": the file is truncated"};
  for (verified_ = span.from; verified_ < span.end && verified_ - span.from < bytes;) {
    const auto check = from.at(verified_, span.end);
    if (!check) return check.error();
    if (check->status != frame_status::good)
      return error{errc::corrupt, from.place(verified_) + ": a synced record is damaged"};
    verified_ = check->found.end();
  }
  return {};
}

result<segment_source*> log_reader::source(const segment_info& segment) {
  if (open_ && open_sequence_ == segment.sequence) return &*open_;
  open_.reset();
  auto content = fs_.open(segment.path, open_mode::read);
  if (!content) return content.error();
  open_.emplace(std::move(*content), segment.path, segment.base, record_bytes_max_);
  open_sequence_ = segment.sequence;
  return &*open_;
}

} // namespace troupe::storage
