#include "backup/s3/s3_listing.hpp"

#include <algorithm>

namespace troupe::backup {

namespace {

/// Pages may be empty, so the bound on entries alone would not end every listing.
constexpr std::size_t s3_pages_max = 100'000;

struct s3_listing_kind {
  std::string_view root;
  std::string_view entry;
  /// The parameters that ask for the next page; empty if the page lacks them.
  s3_fields (*next)(const s3_element& page);
};

/// Some servers ignore encoding-type, and then do not name it in the page.
std::optional<std::string> listed_key(const s3_element& page, const std::string& text) {
  return page["EncodingType"] == "url" ? url_decoded(text) : text;
}

s3_fields next_objects(const s3_element& page) {
  const auto token = page["NextContinuationToken"];
  if (token.empty()) return {};
  return {{"continuation-token", token}};
}

s3_fields next_uploads(const s3_element& page) {
  s3_fields markers{{"key-marker", page["NextKeyMarker"]}, {"upload-id-marker", page["NextUploadIdMarker"]}};
  std::erase_if(markers, [](const auto& marker) { return marker.second.empty(); });
  return markers;
}

/// `take` gets each entry with its key, and returns false if the entry is malformed.
result<void> walk_s3_listing(s3_client& client, const s3_listing_kind& kind, const std::string& prefix,
                             s3_fields query,
                             const std::function<bool(std::string, const s3_element&)>& take) {
  query["prefix"] = prefix;
  s3_fields position;
  std::size_t entries = 0;
  for (std::size_t pages = 0; pages < s3_pages_max; ++pages) {
    s3_request request{.method = "GET", .query = query, .root = kind.root};
    request.query.insert(position.begin(), position.end());
    const auto answer = client.call(request);
    if (answer.failure) return *answer.failure;
    const auto& page = answer.document;
    for (const auto& entry : page.children) {
      if (entry.name != kind.entry) continue;
      if (++entries > object_store::listed_max)
        return client.problem(errc::too_large, prefix, "the listing has too many entries");
      // To skip such an entry would make a part of the archive seem absent.
      auto key = listed_key(page, entry["Key"]);
      if (!key || key->empty() || !key->starts_with(prefix) || !take(std::move(*key), entry))
        return client.problem(errc::io_error, prefix,
                              "the listing has a malformed entry, or one from elsewhere");
    }
    auto next = kind.next(page);
    const bool seems_last = next.empty() && (pages == 0 || !page.children.empty());
    if (const auto more = page["IsTruncated"]; more.empty() ? seems_last : more == "false") return {};
    if (next.empty() || next == position)
      return client.problem(errc::io_error, prefix, "the listing is incomplete, and names no further page");
    position = std::move(next);
  }
  return client.problem(errc::too_large, prefix, "the listing has too many pages");
}

} // namespace

result<std::vector<stored_object>> list_s3_objects(s3_client& client, const std::string& prefix,
                                                   const std::string& after) {
  s3_fields query{{"list-type", "2"}, {"encoding-type", "url"}};
  if (after > prefix) query["start-after"] = after;
  std::vector<stored_object> found;
  const auto take = [&](std::string key, const s3_element& entry) {
    const auto bytes = whole_number(entry["Size"]);
    if (bytes && key > after && !key.ends_with('/')) found.push_back({std::move(key), *bytes});
    return bytes.has_value();
  };
  const auto walked =
      walk_s3_listing(client, {"ListBucketResult", "Contents", next_objects}, prefix, query, take);
  if (!walked) return walked.error();
  // Servers that keep directories list "a/b" before "a.b".
  std::ranges::sort(found, {}, &stored_object::name);
  return found;
}

result<std::vector<s3_open_upload>> list_s3_uploads(s3_client& client, const std::string& prefix) {
  std::vector<s3_open_upload> found;
  const auto take = [&](std::string key, const s3_element& entry) {
    found.push_back({std::move(key), entry["UploadId"]});
    // An abort without an id could be taken for the removal of the object.
    return !found.back().id.empty();
  };
  // Without encoding-type, which SeaweedFS confirms here but does not apply.
  const auto walked = walk_s3_listing(client, {"ListMultipartUploadsResult", "Upload", next_uploads}, prefix,
                                      {{"uploads", ""}}, take);
  if (!walked) return walked.error();
  return found;
}

} // namespace troupe::backup
