#include "actors/search/page_cursors.hpp"

#include "base/checksum.hpp"
#include "command/check_search.hpp"
#include "command/limits.hpp"
#include "command/search_archive.hpp"

#include <absl/strings/escaping.h>

namespace troupe {

namespace {

constexpr std::size_t short_cursor_bytes_max = 1'500;

struct cursor_content {
  search_request search;
  page_start start;
};

template <class Archive>
void serialize(Archive& ar, cursor_content& v, unsigned level) {
  serialize_one(ar, v.search, level);
  ar& v.start.position;
  ar& v.start.hits_before;
  ar& v.start.revision;
  ar& v.start.total;
  if (level >= levels::guarded_pages) ar& v.start.first_revision;
}

/// The encoded content, in an envelope that every version can read.
struct sealed_cursor {
  std::uint32_t level = feature_level_newest;
  std::string content;
  std::uint32_t checksum = 0;
};

template <class Archive>
void serialize(Archive& ar, sealed_cursor& v, unsigned) {
  ar& v.level;
  ar& v.content;
  ar& v.checksum;
}

} // namespace

std::string_view kept_part(std::string_view cursor) {
  return cursor.substr(0, cursor.find('.'));
}

std::string cursor_at(search_request search, const page_start& start) {
  search.facets.clear();
  search.offset = 0;
  search.wait_vectors = false;
  // Each node that may be in the cluster can read what needs no newer level.
  const auto level = start.first_revision ? feature_level_newest : feature_level_floor;
  sealed_cursor sealed{level, encode(cursor_content{std::move(search), start}, level)};
  sealed.checksum = crc32c(sealed.content);
  const auto text = absl::WebSafeBase64Escape(encode(sealed));
  if (start.kept.empty() || start.hits_before >= limits::search_results_max)
    return std::string{live_cursor_mark} + text;
  const auto kept = start.kept + '-' + std::to_string(start.hits_before);
  return text.size() > short_cursor_bytes_max ? kept : kept + '.' + text;
}

std::optional<search_request> resumed_search(const search_request& with_cursor) {
  const auto& cursor = with_cursor.cursor;
  const auto kept = kept_part(cursor);
  std::string bytes;
  if (kept == cursor || !absl::WebSafeBase64Unescape(cursor.substr(kept.size() + 1), &bytes))
    return std::nullopt;
  const auto sealed = decode<sealed_cursor>(bytes, "cursor");
  if (!sealed || sealed->checksum != crc32c(sealed->content) || sealed->level > feature_level_newest)
    return std::nullopt;
  auto read = decode<cursor_content>(sealed->content, "cursor", sealed->level);
  if (!read) return std::nullopt;
  auto& [search, start] = *read;
  if (!search.paged || !search.cursor.empty() || search.matches_from || !is_resumable(search))
    return std::nullopt;
  if (continues_snapshot(with_cursor)) start.kept = kept.substr(0, kept.rfind('-'));
  if (search.snapshot && !start.first_revision) start.first_revision = start.revision;
  search.limit = with_cursor.limit;
  search.freshness = with_cursor.freshness;
  search.token_filter = with_cursor.token_filter;
  // A node that is behind would lack values that were there all the time.
  search.min_revision = std::max(start.revision, with_cursor.min_revision);
  search.after = std::move(start);
  return std::move(search);
}

} // namespace troupe
