#include "backup/s3/s3_http.hpp"

#include "base/ascii.hpp"
#include "net/curl/curl_handle.hpp"

#include <algorithm>

namespace troupe::backup {

namespace {

/// Of the headers of an answer, and of the body of an error.
constexpr std::size_t s3_remarks_bytes_max = std::size_t{64} << 10;

class s3_curl_http final : public s3_http {
public:
  s3_curl_http(const s3_location& location, const s3_options& options)
      : origin_(location.scheme + "://" + location.host), stall_timeout_(options.limits.stall_timeout),
        cancelled_(options.cancelled), curl_(location.ca_file, options.limits.connect_timeout) {
    curl_.set(CURLOPT_HTTP_VERSION, static_cast<long>(CURL_HTTP_VERSION_1_1));
    curl_.set(CURLOPT_PATH_AS_IS, 1L);
    curl_.set(CURLOPT_QUICK_EXIT, 1L); // or a cancelled call would wait for its name lookup
  }

  bool is_ready() const { return curl_.is_ready(); }

  s3_http_answer exchange(const s3_http_request& request) override {
    s3_http_answer answer;
    std::size_t header_bytes = 0;
    net::curl_request sent;
    sent.method = request.method;
    sent.url = origin_ + request.path + (request.query.empty() ? "" : "?") + request.query;
    for (const auto& [name, value] : request.headers)
      sent.headers.push_back(std::string{name}.append(": ").append(value));
    sent.body = request.body;
    sent.answer_bytes_max = [&] {
      return answer.is_success() ? request.answer_bytes_max : s3_remarks_bytes_max;
    };
    sent.take_header = [&](std::string_view line) {
      header_bytes += line.size();
      if (header_bytes > s3_remarks_bytes_max) return false;
      answer.status = curl_.info<long>(CURLINFO_RESPONSE_CODE);
      if (const auto colon = line.find(':'); colon != std::string_view::npos) {
        std::string name{line.substr(0, colon)};
        std::ranges::transform(name, name.begin(), ascii::to_lower);
        answer.headers[name] = ascii::trimmed(line.substr(colon + 1));
      }
      return true;
    };
    sent.why_cancelled = [this, moved = curl_off_t{0}, moved_at = clock::now()]() mutable -> std::string {
      if (cancelled_ && cancelled_()) return "cancelled";
      // CURLOPT_LOW_SPEED_TIME averages over seconds, and so would notice a stall later than it says.
      const auto bytes =
          curl_.info<curl_off_t>(CURLINFO_SIZE_UPLOAD_T) + curl_.info<curl_off_t>(CURLINFO_SIZE_DOWNLOAD_T);
      if (bytes != moved) moved_at = clock::now();
      moved = bytes;
      if (clock::now() - moved_at <= stall_timeout_) return {};
      return "no byte has moved for " + std::to_string(stall_timeout_.count()) + " ms";
    };
    auto got = curl_.exchange(sent);
    answer.body = std::move(got.body);
    answer.cut = got.cut;
    answer.failure =
        header_bytes > s3_remarks_bytes_max ? "the headers of the answer are too long" : got.failure;
    answer.lasting = got.code == CURLE_FAILED_INIT || got.code == CURLE_PEER_FAILED_VERIFICATION ||
                     got.code == CURLE_SSL_CACERT_BADFILE;
    return answer;
  }

private:
  using clock = std::chrono::steady_clock;

  std::string origin_;
  std::chrono::milliseconds stall_timeout_;
  std::function<bool()> cancelled_;
  net::curl_handle curl_;
};

} // namespace

std::int64_t s3_http_answer::unix_time() const {
  return curl_getdate(header("date").c_str(), nullptr);
}

std::unique_ptr<s3_http> s3_http::make(const s3_location& location, const s3_options& options) {
  auto made = std::make_unique<s3_curl_http>(location, options);
  if (!made->is_ready()) return nullptr;
  return made;
}

} // namespace troupe::backup
