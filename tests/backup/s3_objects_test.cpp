// Reads, listings and uploads, as the requests that they make.

#include "backup/s3/s3_upload.hpp"
#include "tests/backup/s3_service.hpp"

#include <gmock/gmock.h>

namespace troupe::backup::s3_objects_tests {

using namespace s3_testing;
using testing::ElementsAre;
using testing::HasSubstr;

script gives_range(const std::string& range, const std::string& body) {
  return says(206, body, "Content-Range: bytes " + range + "\r\n");
}

TEST(s3_reads, a_read_requests_its_byte_range_and_may_pass_the_end_of_the_object) {
  scripted_bucket b{{gives_range("2-5/8", "2345"), gives_range("6-7/8", "67"), refuses(416, "InvalidRange")}};
  EXPECT_EQ(b.store().read("x", 2, 4).value(), "2345");
  EXPECT_EQ(b.store().read("x", 6, 4).value(), "67");
  EXPECT_EQ(b.store().read("x", 8, SIZE_MAX).value(), "");
  EXPECT_EQ(b.server.requests().at(0)["Range"], "bytes=2-5");
  EXPECT_EQ(b.server.requests().at(2)["Range"], "bytes=8-9223372036854775806");
}

TEST(s3_reads, a_response_with_the_whole_object_is_accepted_only_at_offset_zero) {
  scripted_bucket b{{says(200, "0123456789")}};
  EXPECT_EQ(b.store().read("x", 0, 4).value(), "0123");
  EXPECT_EQ(b.store().read("x", 0, 20).value(), "0123456789");
  EXPECT_EQ(code_of(b.store().read("x", 4, 4)), errc::io_error);
}

TEST(s3_reads, a_read_fails_if_the_response_has_another_range_or_is_cut_short) {
  for (const auto& wrong :
       {gives_range("1-4/8", "1234"), gives_range("0-1/8", "01"), gives_range("0-3/8", "01"),
        says(206, "0123"), sends({"HTTP/1.1 200 OK\r\n\r\n01", true})}) {
    scripted_bucket b{{wrong}};
    EXPECT_EQ(code_of(b.store().read("x", 0, 4)), errc::io_error);
  }
}

TEST(s3_reads, are_repeated_if_the_body_breaks_off) {
  scripted_bucket b{{sends({"HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\n01", true}), says(200, "0123")}};
  EXPECT_EQ(b.store().read("x", 0, 4).value(), "0123");
}

TEST(s3_reads, an_object_whose_content_looks_like_an_s3_error_is_returned_as_data) {
  scripted_bucket b{{refuses(200, "NoSuchKey")}};
  EXPECT_THAT(b.store().read("x", 0, 100).value(), HasSubstr("NoSuchKey"));
}

std::string entry(const std::string& key, const std::string& size = "1") {
  return element("Contents", element("Key", key) + element("Size", size));
}

script gives_page(const std::string& content) {
  return says(200, element("ListBucketResult", content));
}

const std::string encoded = element("EncodingType", "url");
const std::string truncated = element("IsTruncated", "true");

TEST(s3_listings, a_listing_follows_continuation_tokens_and_decodes_keys) {
  scripted_bucket b{{gives_page(entry("p/d/b+%2B%C3%BC", "5000000000") + entry("p/d/c/") + encoded +
                                truncated + element("NextContinuationToken", "t+/=")),
                     gives_page(truncated + element("NextContinuationToken", "u")),
                     gives_page(entry("p/d/a") + entry("p/d/a+%41&amp;"))}};
  EXPECT_THAT(b.store().list("d/", "d/a").value(),
              ElementsAre(stored_object{"d/a+%41&", 1}, stored_object{"d/b +ü", 5'000'000'000}));
  const std::string query = "encoding-type=url&list-type=2&prefix=p%2Fd%2F&start-after=p%2Fd%2Fa";
  EXPECT_THAT(b.server.lines(),
              ElementsAre("GET /bucket?" + query, "GET /bucket?continuation-token=t%2B%2F%3D&" + query,
                          "GET /bucket?continuation-token=u&" + query));
}

TEST(s3_listings, a_malformed_page_fails_the_listing_instead_of_shortening_it) {
  std::string deep;
  for (int level = 0; level < 100; ++level)
    deep = element("a", deep);
  for (const auto& wrong :
       {gives_page(truncated), gives_page(truncated + element("NextContinuationToken", "same")),
        gives_page(entry("other/a")), gives_page(entry("p/a", "-1")), gives_page(encoded + entry("p/a%4")),
        gives_page(element("NextContinuationToken", "same")), gives_page(deep), says(200),
        says(200, "<html/>"), says(200, "<ListBucketResult>"),
        says(200, "<!DOCTYPE a><ListBucketResult/>")}) {
    scripted_bucket b{{wrong}};
    EXPECT_FALSE(b.store().list("", ""));
  }
  scripted_bucket b{{gives_page(truncated + element("NextContinuationToken", "t")), gives_page("")}};
  EXPECT_FALSE(b.store().list("", ""));
}

script gives_uploads(const std::string& key, const std::string& id, const std::string& rest = "") {
  return says(200, element("ListMultipartUploadsResult",
                           element("Upload", element("Key", key) + element("UploadId", id)) + rest));
}

TEST(s3_listings, unfinished_uploads_on_all_pages_are_aborted) {
  scripted_bucket b{
      {gives_uploads("p/d/a+", "1",
                     truncated + element("NextKeyMarker", "p/d/a+") + element("NextUploadIdMarker", "1")),
       gives_uploads("p/d/b", "2"), refuses(404, "NoSuchUpload"), says(204)}};
  EXPECT_EQ(outcome(b.store().remove_unfinished("d/")), "ok");
  EXPECT_THAT(b.server.lines(),
              ElementsAre("GET /bucket?prefix=p%2Fd%2F&uploads=",
                          "GET /bucket?key-marker=p%2Fd%2Fa%2B&prefix=p%2Fd%2F&upload-id-marker=1&uploads=",
                          "DELETE /bucket/p/d/a%2B?uploadId=1", "DELETE /bucket/p/d/b?uploadId=2"));
}

TEST(s3_listings, only_own_uploads_are_aborted_if_the_server_cannot_list_by_prefix) {
  const auto foreign = element("Upload", element("Key", "p/dd") + element("UploadId", "2"));
  scripted_bucket b{
      {says(200, "<ListMultipartUploadsResult/>"), gives_uploads("p/d/a", "1", foreign), says(204)}};
  EXPECT_EQ(outcome(b.store().remove_unfinished("d/")), "ok");
  EXPECT_THAT(b.server.lines(),
              ElementsAre(testing::_, "GET /bucket?prefix=&uploads=", "DELETE /bucket/p/d/a?uploadId=1"));
}

TEST(s3_listings, a_listed_upload_outside_the_prefix_or_without_an_id_fails_the_cleanup) {
  for (const auto& wrong : {gives_uploads("other/a", "1"), gives_uploads("p/a", "")}) {
    scripted_bucket b{{wrong}};
    EXPECT_EQ(code_of(b.store().remove_unfinished("")), errc::io_error);
    EXPECT_EQ(b.server.requests().size(), 1U);
  }
}

result<void> put(object_store& store, std::string_view bytes) {
  const auto upload = store.begin_upload("x", 0).value();
  if (auto written = upload->write(bytes); !written) return written;
  return upload->finish();
}

script creates() {
  return says(200, element("InitiateMultipartUploadResult", element("UploadId", "i/d")));
}

script takes_part(const std::string& etag = "e") {
  return says(200, "", "ETag: " + etag + "\r\n");
}

script completes() {
  return says(200, " \n<?xml version=\"1.0\"?>\n  <CompleteMultipartUploadResult/>");
}

const std::string abort_line = "DELETE /bucket/p/x?uploadId=i%2Fd";

TEST(s3_uploads, an_object_up_to_the_part_size_is_uploaded_with_one_put) {
  scripted_bucket b{{says(200)}};
  EXPECT_EQ(outcome(put(b.store(), "")), "ok");
  EXPECT_EQ(outcome(put(b.store(), {"a\0cd", 4})), "ok");
  EXPECT_THAT(b.server.lines(), ElementsAre("PUT /bucket/p/x", "PUT /bucket/p/x"));
  EXPECT_EQ(b.server.requests().at(0)["x-amz-content-sha256"],
            "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855");
  EXPECT_EQ(b.server.requests().at(1).body(), std::string("a\0cd", 4));
}

TEST(s3_uploads, a_multipart_upload_retries_a_failed_part) {
  scripted_bucket b{{creates(), takes_part("\"a&\""), says(500), takes_part("b"), completes()}};
  EXPECT_EQ(outcome(put(b.store(), "01234567")), "ok");
  EXPECT_THAT(b.server.lines(),
              ElementsAre("POST /bucket/p/x?uploads=", "PUT /bucket/p/x?partNumber=1&uploadId=i%2Fd",
                          "PUT /bucket/p/x?partNumber=2&uploadId=i%2Fd",
                          "PUT /bucket/p/x?partNumber=2&uploadId=i%2Fd", "POST /bucket/p/x?uploadId=i%2Fd"));
  const auto sent = b.server.requests();
  EXPECT_EQ(sent.at(1).body(), "0123");
  EXPECT_EQ(sent.at(3).body(), "4567");
  EXPECT_THAT(sent.at(4).body(), HasSubstr("<Part><PartNumber>1</PartNumber><ETag>\"a&amp;\"</ETag></Part>"
                                           "<Part><PartNumber>2</PartNumber><ETag>b</ETag></Part>"));
}

TEST(s3_uploads, a_multipart_upload_accepts_the_xml_root_element_of_rclone) {
  scripted_bucket b{{says(200, element("InitiateMultipartUpload", element("UploadId", "1"))), takes_part(),
                     takes_part(), completes()}};
  EXPECT_EQ(outcome(put(b.store(), "01234")), "ok");
}

TEST(s3_uploads, bodies_have_checksums_and_only_creating_requests_have_encryption_headers) {
  scripted_bucket b{{says(200), creates(), takes_part(), takes_part(), completes()}};
  b.options.encryption = "aws:kms";
  b.options.kms_key = "alias/backups";
  EXPECT_EQ(outcome(put(b.store(), "abc")), "ok");
  EXPECT_EQ(outcome(put(b.store(), "0123abc")), "ok");
  const auto sent = b.server.requests();
  for (const std::size_t i : {0, 3})
    EXPECT_EQ(sent.at(i)["Content-MD5"], "kAFQmDzST7DWlj99KOF/cg==");
  for (std::size_t i = 0; i < sent.size(); ++i) {
    EXPECT_EQ(sent[i]["x-amz-server-side-encryption"], i < 2 ? "aws:kms" : "");
    EXPECT_EQ(sent[i]["x-amz-server-side-encryption-aws-kms-key-id"], i < 2 ? "alias/backups" : "");
  }
}

TEST(s3_uploads, the_part_size_grows_so_that_a_large_object_fits_the_part_limit) {
  constexpr std::uint64_t tebibyte = std::uint64_t{1} << 40;
  EXPECT_EQ(s3_part_bytes(s3_limits{}.part_bytes, 0), s3_limits{}.part_bytes);
  EXPECT_GT(s3_part_bytes(s3_limits{}.part_bytes, tebibyte) * s3_parts_max, tebibyte);
}

TEST(s3_uploads, are_aborted_when_abandoned) {
  scripted_bucket b{{creates(), takes_part(), says(503)}};
  EXPECT_EQ(outcome(b.store().begin_upload("x", 0).value()->write("01234")), "ok");
  EXPECT_EQ(b.server.lines().size(), 3U);
  EXPECT_EQ(b.server.lines().back(), abort_line);
}

TEST(s3_uploads, a_completion_with_a_transient_error_in_a_200_response_is_retried) {
  scripted_bucket b{
      {creates(), takes_part(), takes_part(), refuses(200, "InternalError"), says(200, "  "), completes()}};
  EXPECT_EQ(outcome(put(b.store(), "01234")), "ok");
  EXPECT_EQ(b.pauses.size(), 2U);
}

TEST(s3_uploads, a_completion_with_a_permanent_error_in_a_200_response_aborts_the_upload) {
  scripted_bucket b{{creates(), takes_part(), takes_part(), refuses(200, "InvalidPart"), says(204)}};
  EXPECT_THAT(outcome(put(b.store(), "01234")), HasSubstr("InvalidPart"));
  EXPECT_EQ(b.server.lines().at(4), abort_line);
}

TEST(s3_uploads, after_a_lost_completion_response_an_upload_succeeds_only_if_the_object_is_its_own) {
  for (const bool is_own : {true, false}) {
    const std::string name = "x-amz-meta-troupe-upload";
    std::string mark;
    const auto notes_mark = [&](const request& asked) {
      mark = is_own ? std::string{asked[name]} : "older";
      return creates()(asked);
    };
    const auto gives_head = [&](const request&) {
      std::string head = "HTTP/1.1 200 OK\r\nContent-Length: 5\r\n";
      return reply{head.append(name).append(": ").append(mark).append("\r\n\r\n")};
    };
    scripted_bucket b{{notes_mark, takes_part(), takes_part(), hangs_up(), refuses(404, "NoSuchUpload"),
                       gives_head, says(204), gives_range("0-0/5", "0")}};
    EXPECT_EQ(code_of(put(b.store(), "01234")), is_own ? std::nullopt : std::optional{errc::io_error});
    EXPECT_EQ(b.server.lines().at(5), "HEAD /bucket/p/x");
    if (is_own) {
      EXPECT_EQ(outcome(b.store().remove("y")), "ok");
    }
    EXPECT_EQ(b.store().read("x", 0, 1).value(), "0");
  }
}

} // namespace troupe::backup::s3_objects_tests
