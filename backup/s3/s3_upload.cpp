#include "backup/s3/s3_upload.hpp"

#include "base/ids.hpp"

namespace troupe::backup {

namespace {

/// Metadata by which an upload recognises its own object.
constexpr auto upload_mark_header = "x-amz-meta-troupe-upload";
constexpr std::size_t etag_bytes_max = 256;

std::string random_upload_mark() {
  std::random_device source;
  std::uniform_int_distribution<std::uint64_t> half;
  return hex128(half(source), half(source));
}

class s3_upload final : public object_upload {
public:
  s3_upload(s3_client& client, std::string key, std::size_t part_bytes)
      : client_(client), key_(std::move(key)), part_bytes_(part_bytes) {}
  s3_upload(const s3_upload&) = delete;
  s3_upload& operator=(const s3_upload&) = delete;

  ~s3_upload() override {
    // One attempt, since the server may be the reason. remove_unfinished() finds what stays.
    if (!id_.empty()) (void)abort_s3_upload(client_, key_, id_, 1);
  }

  result<void> write(std::string_view bytes) override {
    while (!bytes.empty()) {
      // A full part waits for the next byte, so that the last part is never empty.
      if (part_.size() == part_bytes_) {
        if (auto sent = send_part(); !sent) return sent;
        part_.reserve(part_bytes_);
      }
      const auto piece = bytes.substr(0, part_bytes_ - part_.size());
      part_ += piece;
      bytes.remove_prefix(piece.size());
    }
    return {};
  }

  result<void> finish() override {
    if (id_.empty()) {
      const auto answer = client_.call(
          {.method = "PUT", .key = key_, .headers = client_.encryption_headers(), .body = part_});
      if (answer.failure) return *answer.failure;
      return {};
    }
    if (auto sent = send_part(); !sent) return sent;
    return complete();
  }

private:
  result<void> create() {
    mark_ = random_upload_mark();
    auto headers = client_.encryption_headers();
    headers[upload_mark_header] = mark_;
    const auto answer = client_.call({.method = "POST",
                                      .key = key_,
                                      .query = {{"uploads", ""}},
                                      .headers = headers,
                                      .root = "InitiateMultipartUploadResult"});
    if (answer.failure) return *answer.failure;
    id_ = answer.document["UploadId"];
    if (id_.empty()) return client_.problem(errc::io_error, key_, "the server gives the upload no id");
    return {};
  }

  result<void> send_part() {
    if (parts_ == s3_parts_max)
      return client_.problem(errc::too_large, key_, "needs more than " + std::to_string(parts_) + " parts");
    if (id_.empty())
      if (auto created = create(); !created) return created;
    const auto number = std::to_string(parts_ + 1);
    const auto answer = client_.call(
        {.method = "PUT", .key = key_, .query = {{"partNumber", number}, {"uploadId", id_}}, .body = part_});
    if (answer.failure) return *answer.failure;
    const auto etag = answer.http.header("etag");
    if (etag.empty() || etag.size() > etag_bytes_max)
      return client_.problem(errc::io_error, key_, "the server gives part " + number + " no usable ETag");
    part_list_ +=
        "<Part><PartNumber>" + number + "</PartNumber><ETag>" + xml_escaped(etag) + "</ETag></Part>";
    ++parts_;
    part_.clear();
    return {};
  }

  result<void> complete() {
    const auto body = R"(<CompleteMultipartUpload xmlns="http://s3.amazonaws.com/doc/2006-03-01/">)" +
                      part_list_ + "</CompleteMultipartUpload>";
    const auto answer = client_.call({.method = "POST",
                                      .key = key_,
                                      .query = {{"uploadId", id_}},
                                      .headers = {{"content-type", "application/xml"}},
                                      .body = body,
                                      .root = "CompleteMultipartUploadResult"});
    if (answer.failure && !(answer.code() == "NoSuchUpload" && is_stored())) return *answer.failure;
    id_.clear();
    return {};
  }

  /// NoSuchUpload means either that an attempt whose answer was lost has succeeded, or that somebody has
  /// aborted the upload. In the second case an older object may have the same name and size.
  bool is_stored() {
    const auto answer = client_.call({.method = "HEAD", .key = key_});
    return !answer.failure && answer.http.header(upload_mark_header) == mark_;
  }

  s3_client& client_;
  std::string key_;
  std::size_t part_bytes_;
  std::string part_;
  std::string id_; ///< while there is something to abort
  std::string mark_;
  std::size_t parts_ = 0; ///< that were sent
  std::string part_list_; ///< their elements for CompleteMultipartUpload
};

} // namespace

std::unique_ptr<object_upload> make_s3_upload(s3_client& client, std::string key, std::size_t part_bytes) {
  return std::make_unique<s3_upload>(client, std::move(key), part_bytes);
}

result<void> abort_s3_upload(s3_client& client, const std::string& key, const std::string& id, int attempts) {
  const auto answer = client.call({.method = "DELETE", .key = key, .query = {{"uploadId", id}}}, attempts);
  if (answer.failure && answer.code() != "NoSuchUpload") return *answer.failure;
  return {};
}

} // namespace troupe::backup
