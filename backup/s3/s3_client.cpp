#include "backup/s3/s3_client.hpp"

#include "backup/s3/s3_signature.hpp"

#include <algorithm>
#include <ctime>
#include <thread>

namespace troupe::backup {

namespace {

/// As in AWS's SDKs.
constexpr std::chrono::milliseconds s3_pause_max{20'000};

bool has_code(const s3_answer& answer, std::initializer_list<std::string_view> codes) {
  return std::ranges::count(codes, answer.code()) > 0;
}

bool has_status(const s3_answer& answer, std::initializer_list<long> statuses) {
  return std::ranges::count(statuses, answer.http.status) > 0;
}

bool has_succeeded(const s3_answer& answer, const s3_request& request) {
  // rclone leaves out the "Result".
  const auto& root = answer.document.name;
  return answer.http.failure.empty() && answer.http.is_success() &&
         (root == request.root || root + "Result" == request.root);
}

/// Of an answer that has not succeeded.
bool is_worth_repeating(const s3_answer& answer) {
  if (has_code(answer, {"SlowDown", "RequestTimeout", "InternalError", "ServiceUnavailable"})) return true;
  if (has_status(answer, {408, 429, 500, 502, 503, 504})) return true;
  // A server may refuse a request and hang up before it has read the body. The refusal counts.
  if (answer.http.status >= 300) return false;
  // What is left: a broken connection, or a 200 whose document is missing or names a lasting error.
  return !answer.http.lasting && !answer.http.cut && answer.code().empty();
}

errc errc_of_refusal(const s3_answer& answer) {
  if (has_status(answer, {507}) || has_code(answer, {"QuotaExceeded", "XMinioAdminBucketQuotaExceeded"}))
    return errc::disk_full;
  if (has_code(answer, {"NoSuchKey", "NoSuchUpload"})) return errc::io_error;
  if (has_status(answer, {301, 302, 307, 308, 401, 403, 404}) ||
      has_code(answer, {"AccessDenied", "AuthorizationHeaderMalformed", "ExpiredToken", "InvalidToken",
                        "IllegalLocationConstraintException", "InvalidBucketName", "NoSuchBucket"}))
    return errc::inaccessible;
  return answer.http.status == 0 || is_worth_repeating(answer) ? errc::unavailable : errc::io_error;
}

} // namespace

s3_client::s3_client(s3_options options, s3_location location, s3_credential_source credentials,
                     std::unique_ptr<s3_http> http)
    : options_(std::move(options)), location_(std::move(location)), credentials_(std::move(credentials)),
      http_(std::move(http)) {}

s3_answer s3_client::call(const s3_request& request, int attempts) {
  const auto body_hash = payload_hash(request.body, options_.cancelled);
  // Errors of a listing name its prefix.
  const auto& subject = request.query.contains("prefix") ? request.query.at("prefix") : request.key;
  for (int made = 1; body_hash && !is_cancelled(); ++made) {
    const auto& keys = credentials_.refreshed();
    const auto& unread = credentials_.problem();
    if (unread && keys.key_id.empty()) {
      if (made >= attempts || unread->code != errc::unavailable)
        return {{}, {}, problem(unread->code, subject, "no credentials: " + unread->detail)};
      pause_after(made);
      continue;
    }
    auto answer = attempt(request, *body_hash, keys);
    if (has_succeeded(answer, request)) return answer;
    if (is_cancelled()) break;
    if (corrects(answer) && made < attempts) continue;
    if (made < attempts && is_worth_repeating(answer)) {
      pause_after(made);
      continue;
    }
    const auto code = errc_of_refusal(answer);
    auto why = request.method + ": " + cause_of(answer, request, keys);
    if (made > 1) why += " (" + std::to_string(made) + " attempts)";
    if (code == errc::inaccessible && unread)
      why += "; the credentials are from an earlier reading of " + unread->detail;
    answer.failure = problem(code, subject, why);
    return answer;
  }
  s3_answer none;
  none.failure = problem(errc::unavailable, subject,
                         body_hash || is_cancelled() ? "cancelled" : "OpenSSL has no SHA-256");
  return none;
}

/// Whether the next attempt will be signed differently.
bool s3_client::corrects(const s3_answer& refusal) {
  if (has_code(refusal, {"ExpiredToken", "InvalidToken", "InvalidAccessKeyId"})) return credentials_.renew();
  if (refusal.code() != "RequestTimeTooSkewed") return false;
  const auto server_time = refusal.http.unix_time();
  if (server_time > 0) skew_seconds_ = server_time - std::time(nullptr);
  return server_time > 0;
}

s3_fields s3_client::encryption_headers() const {
  s3_fields headers{{"x-amz-server-side-encryption", options_.encryption},
                    {"x-amz-server-side-encryption-aws-kms-key-id", options_.kms_key}};
  std::erase_if(headers, [](const auto& header) { return header.second.empty(); });
  return headers;
}

error s3_client::problem(errc code, std::string_view key, const std::string& why) const {
  return {code, "s3://" + location_.bucket + "/" + std::string{key} + ": " + why};
}

s3_answer s3_client::attempt(const s3_request& request, const std::string& body_hash,
                             const s3_credentials& keys) {
  s3_http_request sent{
      request.method, location_.path_of(request.key), query_text(request.query), request.headers,
      request.body,   request.answer_bytes_max};
  sent.headers["host"] = location_.host;
  // Otherwise libcurl calls the body a form.
  if (request.method == "PUT" || request.method == "POST")
    sent.headers.emplace("content-type", "application/octet-stream");
  // A bucket with Object Lock demands a checksum, and all services know this one.
  if (const auto md5 = request.method == "PUT" ? content_md5(request.body) : ""; !md5.empty())
    sent.headers["content-md5"] = md5;
  sign_request(sent, body_hash, keys, location_.region, std::time(nullptr) + skew_seconds_);
  s3_answer answer;
  answer.http = http_->exchange(sent);
  // An object is never parsed: it may look like an error.
  if (!answer.http.is_success() || !request.root.empty())
    answer.document = parse_s3_document(answer.http.body);
  return answer;
}

std::string s3_client::cause_of(const s3_answer& answer, const s3_request& request,
                                const s3_credentials& keys) const {
  const auto& http = answer.http;
  if (!http.failure.empty() && http.status < 300) return location_.host + ": " + keys.made_safe(http.failure);
  auto out = "status " + std::to_string(http.status);
  // Nothing else of a body is quoted: it may repeat the request, in any encoding.
  if (const auto code = answer.code(); !code.empty()) {
    const auto message = answer.document["Message"];
    out += ", " + keys.made_safe(message.empty() ? code : code + ": " + message);
  } else if (http.is_success()) {
    out += http.cut ? ", but the answer has more than " + std::to_string(request.answer_bytes_max) + " bytes"
                    : ", but the answer is no " + std::string{request.root};
  }
  auto region = http.header("x-amz-bucket-region");
  if (region.empty()) region = answer.document["Region"];
  if (!region.empty() && region != location_.region)
    out += "; the bucket is in the region " + keys.made_safe(region) + ", not " + location_.region;
  else if (http.status / 100 == 3)
    out += "; redirects are not followed, so check the endpoint and the region";
  return out;
}

void s3_client::pause_after(int attempts) {
  using std::chrono::milliseconds;
  using clock = std::chrono::steady_clock;
  // "Full jitter": clients that have failed together do not come back together.
  const auto longest = std::min(limits().first_pause * (1 << std::min(attempts - 1, 16)), s3_pause_max);
  const milliseconds pause{std::uniform_int_distribution<milliseconds::rep>{0, longest.count()}(jitter_)};
  if (options_.pause) return options_.pause(pause);
  for (const auto end = clock::now() + pause; clock::now() < end && !is_cancelled();)
    std::this_thread::sleep_until(std::min(end, clock::now() + s3_cancel_interval));
}

} // namespace troupe::backup
