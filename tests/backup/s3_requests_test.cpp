// What all requests share: signature, addressing, retries, errors and cancellation.

#include "backup/s3/s3_signature.hpp"
#include "tests/backup/s3_service.hpp"

#include <gmock/gmock.h>

#include <set>

namespace troupe::backup::s3_requests_tests {

using namespace s3_testing;
using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::EndsWith;
using testing::HasSubstr;

std::string authorization(s3_http_request asked, const std::string& token) {
  asked.headers["host"] = "store.example:9000";
  sign_request(asked, payload_hash(asked.body, {}).value_or(""), {"KEYID", "se/cr+et", token}, "eu-west-1",
               1'772'283'600);
  return asked.headers["authorization"];
}

// The expected values are from S3SigV4Auth of botocore 1.29.27.
TEST(s3_requests, are_signed_as_botocore_signs_them) {
  EXPECT_EQ(authorization({"PUT",
                           "/bucket/" + uri_encoded("a b+%&/ü~*", "/"),
                           query_text({{"partNumber", "1"}, {"uploadId", "x/y=+"}}),
                           {{"content-type", "application/octet-stream"}},
                           "body"},
                          "to/ken="),
            "AWS4-HMAC-SHA256 Credential=KEYID/20260228/eu-west-1/s3/aws4_request, "
            "SignedHeaders=content-type;host;x-amz-content-sha256;x-amz-date;x-amz-security-token, "
            "Signature=5e4b84639a62c8dc4a01bdeb7413f8ba73ebd02d2097882414d530940127be3a");
  const s3_fields query{
      {"uploads", ""}, {"prefix", "a b+%&/ü/"}, {"key-marker", "k"}, {"upload-id-marker", "u"}};
  EXPECT_THAT(authorization({"GET", "/bucket", query_text(query)}, ""),
              EndsWith("Signature=c4dc60090c151df31970e1d49b356b36ea954ad642bf071ef3a692d6bb7b1a27"));
}

TEST(s3_requests, encode_the_prefix_and_share_a_connection) {
  scripted_bucket b{{refuses(503, "SlowDown"), says(204)}};
  b.options.url = "s3://bucket//a b+%41&ü?//c/";
  EXPECT_EQ(outcome(b.store().remove("x")), "ok");
  EXPECT_EQ(outcome(b.store().remove("y")), "ok");
  EXPECT_EQ(b.server.lines().at(2), "DELETE /bucket/a%20b%2B%2541%26%C3%BC%3F/c/y");
  EXPECT_EQ(b.server.connections(), 1);
}

TEST(s3_requests, host_addressing_puts_the_bucket_into_the_host_name) {
  scripted_bucket b{{says(204), says(200, "<ListBucketResult/>")}};
  // libcurl resolves the names under localhost by itself.
  b.options.endpoint = "http://localhost:" + b.server.port();
  b.options.addressing = "host";
  EXPECT_EQ(outcome(b.store().remove("x")), "ok");
  EXPECT_EQ(outcome(b.store().list("", "")), "ok");
  EXPECT_THAT(b.server.lines(),
              ElementsAre("DELETE /p/x", "GET /?encoding-type=url&list-type=2&prefix=p%2F"));
  EXPECT_EQ(b.server.requests().at(0)["Host"], "bucket.localhost:" + b.server.port());
}

TEST(s3_requests, ignore_proxy_variables) {
  const service proxy{{says(204)}};
  scripted_bucket b{{says(204)}};
  ::setenv("http_proxy", ("http://127.0.0.1:" + proxy.port()).c_str(), 1);
  ::unsetenv("no_proxy");
  ::unsetenv("NO_PROXY");
  EXPECT_EQ(outcome(b.store().remove("x")), "ok");
  ::unsetenv("http_proxy");
  EXPECT_EQ(proxy.connections(), 0);
}

TEST(s3_requests, a_request_is_retried_after_a_transient_failure) {
  for (const auto& failure : {says(500), says(502, "<html>"), refuses(503, "SlowDown"), says(504), says(429),
                              refuses(400, "RequestTimeout"), hangs_up()}) {
    scripted_bucket b{{failure, says(204)}};
    EXPECT_EQ(outcome(b.store().remove("x")), "ok");
    EXPECT_EQ(b.pauses.size(), 1U);
  }
}

TEST(s3_requests, retries_use_exponential_backoff_with_jitter) {
  scripted_bucket b{{refuses(503, "SlowDown", "Wait.")}};
  for (int call = 0; call < 40; ++call)
    ASSERT_EQ(outcome(b.store().remove("x")),
              "unavailable: s3://bucket/p/x: DELETE: status 503, SlowDown: Wait. (4 attempts)");
  ASSERT_EQ(b.pauses.size(), 120U);
  for (std::size_t i = 0; i < b.pauses.size(); ++i)
    EXPECT_LE(b.pauses[i], 500ms * (1 << i % 3));
  EXPECT_GT(std::ranges::max(b.pauses), 1s);
  EXPECT_GT(std::set(b.pauses.begin(), b.pauses.end()).size(), 3U);
}

TEST(s3_requests, a_request_is_not_retried_after_a_permanent_error) {
  const std::pair<script, errc> refusals[] = {{refuses(403, "AccessDenied"), errc::inaccessible},
                                              {refuses(400, "ExpiredToken"), errc::inaccessible},
                                              {refuses(404, "NoSuchBucket"), errc::inaccessible},
                                              {says(404, "no S3 here"), errc::inaccessible},
                                              {refuses(404, "NoSuchKey"), errc::not_found},
                                              {refuses(400, "InvalidRequest"), errc::io_error},
                                              {says(507), errc::disk_full}};
  for (const auto& [refusal, code] : refusals) {
    scripted_bucket b{{refusal}};
    EXPECT_EQ(code_of(b.store().read("x", 0, 1)), code);
    EXPECT_EQ(b.server.requests().size(), 1U);
  }
}

TEST(s3_requests, requests_use_the_time_of_the_server_after_a_clock_skew_error) {
  scripted_bucket b{{says(403, element("Error", element("Code", "RequestTimeTooSkewed")),
                          "Date: Sat, 03 Feb 2001 04:00:00 GMT\r\n"),
                     says(204)}};
  EXPECT_EQ(outcome(b.store().remove("x")), "ok");
  EXPECT_EQ(outcome(b.store().remove("y")), "ok");
  EXPECT_EQ(b.server.requests().at(2)["x-amz-date"].substr(0, 11), "20010203T04");
}

TEST(s3_requests, a_redirect_is_not_followed_and_the_error_names_the_region) {
  const service other{{says(204)}};
  const auto location = "Location: http://127.0.0.1:" + other.port() + "/\r\n";
  scripted_bucket b{
      {says(301, "", location + "X-Amz-Bucket-Region: eu-north-1\r\n"),
       says(400, "<Error><Code>AuthorizationHeaderMalformed</Code><Region>eu-west-2</Region></Error>"),
       says(307, "", location)}};
  EXPECT_THAT(outcome(b.store().remove("x")), EndsWith("is in the region eu-north-1, not us-east-1"));
  EXPECT_THAT(outcome(b.store().remove("x")), EndsWith("is in the region eu-west-2, not us-east-1"));
  EXPECT_THAT(outcome(b.store().remove("x")), HasSubstr("redirects are not followed"));
  EXPECT_EQ(other.connections(), 0);
}

TEST(s3_requests, errors_mask_credentials_that_the_server_echoes) {
  scripted_bucket b{{refuses(403, "Denied",
                             "id KEYID0123456789, short KEYID0123, secret very/secret+0123,\n"
                             "token session%2Ftoken%2Bof%3Dtoday\xc2\x9b."),
                     refuses(403, "D", std::string(294, 'x') + "KEYID0123456789" + std::string(5'000, 'y')),
                     says(403, "KEYID0123456789")}};
  EXPECT_THAT(outcome(b.store().remove("x")), EndsWith("Denied: id ***, short ***, secret ***, token *** ."));
  EXPECT_THAT(outcome(b.store().remove("x")), EndsWith("xxx***"));
  EXPECT_THAT(outcome(b.store().remove("x")), EndsWith("status 403"));
}

TEST(s3_requests, oversized_response_bodies_and_headers_are_refused) {
  const std::string blanks(9 << 20, ' ');
  scripted_bucket b{{says(200, element("ListBucketResult", blanks)), says(403, blanks),
                     says(204, "", "Long: " + blanks.substr(0, 70'000) + "x\r\n")}};
  EXPECT_THAT(outcome(b.store().list("", "")), EndsWith("has more than 8388608 bytes"));
  EXPECT_THAT(outcome(b.store().list("", "")), EndsWith("status 403"));
  EXPECT_THAT(outcome(b.store().remove("x")), HasSubstr("headers of the answer are too long"));
}

TEST(s3_requests, a_stalled_request_times_out) {
  scripted_bucket b{{is_silent()}};
  b.options.limits = {.stall_timeout = 20ms, .attempts = 2};
  EXPECT_THAT(outcome(b.store().remove("x")), EndsWith("no byte has moved for 20 ms (2 attempts)"));
}

TEST(s3_requests, cancellation_ends_a_running_request) {
  scripted_bucket b{{is_silent(), says(204)}};
  bool may_cancel = true;
  b.options.cancelled = [&] { return may_cancel && !b.server.requests().empty(); };
  const auto begin = std::chrono::steady_clock::now();
  EXPECT_EQ(outcome(b.store().remove("x")), "unavailable: s3://bucket/p/x: cancelled");
  EXPECT_LT(std::chrono::steady_clock::now() - begin, 10s);
  may_cancel = false;
  EXPECT_EQ(outcome(b.store().remove("x")), "ok");
}

TEST(s3_requests, cancellation_ends_the_pause_between_retries) {
  scripted_bucket b{{says(503)}};
  const auto begin = std::chrono::steady_clock::now();
  b.options.pause = {};
  b.options.limits = {.attempts = 100, .first_pause = 20s};
  b.options.cancelled = [&] { return std::chrono::steady_clock::now() - begin > 50ms; };
  EXPECT_THAT(outcome(b.store().remove("x")), EndsWith("cancelled"));
  EXPECT_LT(std::chrono::steady_clock::now() - begin, 3s);
}

} // namespace troupe::backup::s3_requests_tests
