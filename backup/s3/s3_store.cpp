#include "backup/s3/s3_store.hpp"

#include "backup/s3/s3_listing.hpp"
#include "backup/s3/s3_upload.hpp"
#include "base/assert.hpp"

#include <algorithm>
#include <limits>

namespace troupe::backup {

namespace {

/// Servers read the numbers of a range as signed.
constexpr std::uint64_t s3_offset_max = std::numeric_limits<std::int64_t>::max();

/// Whether the body begins at `offset`, and has `bytes` bytes or reaches the end of the object.
bool is_asked_range(const s3_http_answer& answer, std::uint64_t offset, std::size_t bytes) {
  const auto range = answer.header("content-range");
  const auto got = answer.body.size();
  if (range.empty()) {
    // The server has ignored Range. A body that only the end of the connection delimits may be incomplete.
    const bool delimited =
        answer.headers.contains("content-length") || answer.headers.contains("transfer-encoding");
    return answer.status == 200 && (offset == 0 || got == 0) && (got == bytes || delimited);
  }
  const auto expected = "bytes " + std::to_string(offset) + "-" + std::to_string(offset + got - 1) + "/";
  return range.starts_with(expected) &&
         (got == bytes || whole_number(std::string_view{range}.substr(expected.size())) == offset + got);
}

class s3_store final : public object_store {
public:
  explicit s3_store(s3_client client) : client_(std::move(client)) {}

  result<std::unique_ptr<object_upload>> begin_upload(const std::string& name,
                                                      std::uint64_t bytes_expected) override {
    return make_s3_upload(client_, key_of(name), s3_part_bytes(client_.limits().part_bytes, bytes_expected));
  }

  result<std::string> read(const std::string& name, std::uint64_t offset, std::size_t bytes) override {
    const auto key = key_of(name);
    // A range cannot be empty.
    offset = std::min(offset, s3_offset_max - 1);
    const auto asked = static_cast<std::size_t>(std::clamp<std::uint64_t>(bytes, 1, s3_offset_max - offset));
    const auto range = "bytes=" + std::to_string(offset) + "-" + std::to_string(offset + asked - 1);
    auto answer =
        client_.call({.method = "GET", .key = key, .headers = {{"range", range}}, .answer_bytes_max = asked});
    if (answer.http.status == 416) return std::string{};
    if (answer.code() == "NoSuchKey") return client_.problem(errc::not_found, key, "there is no such object");
    if (answer.failure) return *answer.failure;
    if (!is_asked_range(answer.http, offset, asked))
      return client_.problem(errc::io_error, key, "the server does not answer with the range " + range);
    if (bytes == 0) return std::string{};
    return std::move(answer.http.body);
  }

  result<std::vector<stored_object>> list(const std::string& directory, const std::string& after) override {
    auto found = list_s3_objects(client_, prefix() + directory, prefix() + after);
    if (found)
      for (auto& object : *found)
        object.name.erase(0, prefix().size());
    return found;
  }

  result<void> remove(const std::string& name) override {
    const auto answer = client_.call({.method = "DELETE", .key = key_of(name)});
    if (answer.failure && answer.code() != "NoSuchKey") return *answer.failure;
    return {};
  }

  result<void> remove_unfinished(const std::string& directory) override {
    // All pages first: a marker may be useless once its upload is gone.
    const auto own = prefix() + directory;
    auto uploads = list_s3_uploads(client_, own);
    if (uploads && uploads->empty() && !own.empty()) {
      // MinIO takes a prefix for a whole key. A policy may forbid to list the bucket.
      uploads = list_s3_uploads(client_, {});
      if (!uploads && uploads.error().code == errc::inaccessible) return {};
    }
    if (!uploads) return uploads.error();
    std::erase_if(*uploads, [&](const s3_open_upload& upload) { return !upload.key.starts_with(own); });
    for (const auto& upload : *uploads)
      if (auto aborted = abort_s3_upload(client_, upload.key, upload.id, client_.limits().attempts); !aborted)
        return aborted;
    return {};
  }

private:
  const std::string& prefix() const { return client_.location().prefix; }

  std::string key_of(const std::string& name) const {
    TROUPE_ASSERT(!name.empty(), "a request without a key would be about the bucket");
    return prefix() + name;
  }

  s3_client client_;
};

} // namespace

result<std::unique_ptr<object_store>> open_s3_store(const s3_options& options) {
  TROUPE_ASSERT(options.limits.part_bytes > 0, "empty parts would never hold an upload");
  if (!options.kms_key.empty() && !options.encryption.starts_with("aws:kms"))
    return error{errc::invalid_argument, "s3_kms_key needs s3_encryption = \"aws:kms\""};
  if (!is_made_of(options.kms_key, ":/-_."))
    return error{errc::invalid_argument, "s3_kms_key: write the id, the alias or the ARN of a key"};
  auto location = locate_bucket(options);
  if (!location) return location.error();
  auto credentials = s3_credential_source::open(options, *location);
  if (!credentials) return credentials.error();
  auto http = s3_http::make(*location, options);
  if (!http) return error{errc::unavailable, "libcurl cannot be set up"};
  return std::make_unique<s3_store>(
      s3_client{options, std::move(*location), std::move(*credentials), std::move(http)});
}

} // namespace troupe::backup
