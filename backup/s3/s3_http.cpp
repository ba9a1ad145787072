#include "backup/s3/s3_http.hpp"

#include "base/ascii.hpp"
#include "base/bundle.hpp"

#include <curl/curl.h>

#include <algorithm>
#include <array>

namespace troupe::backup {

namespace {

/// Of the headers of an answer, and of the body of an error.
constexpr std::size_t s3_remarks_bytes_max = std::size_t{64} << 10;

/// Drives the transfer through the multi interface, because curl_easy_perform() can be ended only once a
/// second while nothing arrives.
class s3_curl_http final : public s3_http {
public:
  s3_curl_http(const s3_location& location, const s3_options& options)
      : origin_(location.scheme + "://" + location.host), limits_(options.limits),
        cancelled_(options.cancelled) {
    if (!ready_) return;
    set(CURLOPT_PROTOCOLS_STR, "http,https");
    set(CURLOPT_HTTP_VERSION, static_cast<long>(CURL_HTTP_VERSION_1_1));
    set(CURLOPT_PROXY, ""); // whatever the environment says
    set(CURLOPT_PATH_AS_IS, 1L);
    set(CURLOPT_NOSIGNAL, 1L);
    set(CURLOPT_QUICK_EXIT, 1L); // or a cancelled call would wait for its name lookup
    set(CURLOPT_USERAGENT, "troupe");
    set(CURLOPT_CONNECTTIMEOUT_MS, static_cast<long>(limits_.connect_timeout.count()));
    if (const auto ca = location.ca_file.empty() ? other_ca_file() : location.ca_file; !ca.empty()) {
      set(CURLOPT_CAINFO, ca.c_str());
      set(CURLOPT_CA_CACHE_TIMEOUT, 0L); // or a changed file is not read for a day
      set(CURLOPT_CAPATH, static_cast<char*>(nullptr));
    }
    set(CURLOPT_ERRORBUFFER, message_.data());
    set(CURLOPT_HEADERFUNCTION, &s3_curl_http::take_header);
    set(CURLOPT_HEADERDATA, this);
    set(CURLOPT_WRITEFUNCTION, &s3_curl_http::take_body);
    set(CURLOPT_WRITEDATA, this);
  }

  bool is_ready() const { return ready_; }

  s3_http_answer exchange(const s3_http_request& request) override {
    answer_ = {};
    header_bytes_ = 0;
    success_bytes_max_ = request.answer_bytes_max;
    message_.front() = '\0';
    ready_ = true;
    prepare(request);
    if (ready_ && curl_multi_add_handle(multi_.get(), handle_.get()) == CURLM_OK) {
      answer_.failure = transfer();
      // Keeps the connection if the transfer has come to its end.
      curl_multi_remove_handle(multi_.get(), handle_.get());
    } else {
      answer_.failure = "libcurl does not accept the request";
      answer_.lasting = true;
    }
    return std::move(answer_);
  }

private:
  using clock = std::chrono::steady_clock;

  struct freed {
    void operator()(CURL* handle) const { curl_easy_cleanup(handle); }
    void operator()(curl_slist* list) const { curl_slist_free_all(list); }
  };
  struct multi_freed {
    void operator()(CURLM* multi) const { curl_multi_cleanup(multi); }
  };

  void prepare(const s3_http_request& request) {
    const auto url = origin_ + request.path + (request.query.empty() ? "" : "?") + request.query;
    set(CURLOPT_URL, url.c_str());
    set(CURLOPT_NOBODY, 0L);
    set(CURLOPT_POSTFIELDS, request.body.empty() ? "" : request.body.data());
    set(CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(request.body.size()));
    if (request.method != "PUT" && request.method != "POST") set(CURLOPT_HTTPGET, 1L);
    if (request.method == "HEAD") set(CURLOPT_NOBODY, 1L);
    set(CURLOPT_CUSTOMREQUEST, request.method.c_str());
    headers_.reset();
    add_header("Expect:"); // saves a round trip for each part
    for (const auto& [name, value] : request.headers)
      add_header(std::string{name}.append(": ").append(value));
    set(CURLOPT_HTTPHEADER, headers_.get());
  }

  /// Returns the failure.
  std::string transfer() {
    curl_off_t moved = 0;
    auto moved_at = clock::now();
    for (;;) {
      if (cancelled_ && cancelled_()) return "cancelled";
      int running = 0;
      if (const auto code = curl_multi_perform(multi_.get(), &running); code != CURLM_OK)
        return curl_multi_strerror(code);
      if (running == 0) return outcome();
      // CURLOPT_LOW_SPEED_TIME averages over seconds, and so would notice a stall later than it says.
      const auto bytes =
          info<curl_off_t>(CURLINFO_SIZE_UPLOAD_T) + info<curl_off_t>(CURLINFO_SIZE_DOWNLOAD_T);
      if (bytes != moved) moved_at = clock::now();
      moved = bytes;
      if (clock::now() - moved_at > limits_.stall_timeout)
        return "no byte has moved for " + std::to_string(limits_.stall_timeout.count()) + " ms";
      curl_multi_poll(multi_.get(), nullptr, 0, static_cast<int>(s3_cancel_interval.count()), nullptr);
    }
  }

  std::string outcome() {
    int left = 0;
    const auto* done = curl_multi_info_read(multi_.get(), &left);
    const auto code = done != nullptr ? done->data.result : CURLE_FAILED_INIT;
    if (code == CURLE_OK || answer_.cut) return {};
    if (header_bytes_ > s3_remarks_bytes_max) return "the headers of the answer are too long";
    answer_.lasting = code == CURLE_PEER_FAILED_VERIFICATION || code == CURLE_SSL_CACERT_BADFILE;
    return message_.front() == '\0' ? curl_easy_strerror(code) : message_.data();
  }

  template <class Value>
  void set(CURLoption option, Value value) {
    if (curl_easy_setopt(handle_.get(), option, value) != CURLE_OK) ready_ = false;
  }

  /// 0 when libcurl does not know it.
  template <class Value>
  Value info(CURLINFO which) const {
    Value value = 0;
    return curl_easy_getinfo(handle_.get(), which, &value) == CURLE_OK ? value : 0;
  }

  void add_header(const std::string& line) {
    auto* list = curl_slist_append(headers_.get(), line.c_str());
    if (list == nullptr)
      ready_ = false;
    else if (!headers_) // otherwise it is the same list
      headers_.reset(list);
  }

  static std::size_t take_header(const char* bytes, std::size_t one, std::size_t count, void* self) {
    auto& c = *static_cast<s3_curl_http*>(self);
    const std::string_view line{bytes, one * count};
    c.header_bytes_ += line.size();
    if (c.header_bytes_ > s3_remarks_bytes_max) return 0; // ends the transfer
    c.answer_.status = c.info<long>(CURLINFO_RESPONSE_CODE);
    if (const auto colon = line.find(':'); colon != std::string_view::npos) {
      std::string name{line.substr(0, colon)};
      std::ranges::transform(name, name.begin(), ascii::to_lower);
      c.answer_.headers[name] = ascii::trimmed(line.substr(colon + 1));
    }
    return line.size();
  }

  static std::size_t take_body(const char* bytes, std::size_t one, std::size_t count, void* self) {
    auto& c = *static_cast<s3_curl_http*>(self);
    const auto bytes_max = c.answer_.is_success() ? c.success_bytes_max_ : s3_remarks_bytes_max;
    const auto taken = std::min(one * count, bytes_max - c.answer_.body.size());
    c.answer_.body.append(bytes, taken);
    c.answer_.cut = taken < one * count;
    return taken; // fewer than were offered end the transfer
  }

  std::string origin_;
  s3_limits limits_;
  std::function<bool()> cancelled_;
  std::array<char, CURL_ERROR_SIZE> message_{};
  s3_http_answer answer_;
  std::size_t header_bytes_ = 0;
  std::size_t success_bytes_max_ = 0;
  std::unique_ptr<curl_slist, freed> headers_;
  std::unique_ptr<CURLM, multi_freed> multi_{curl_multi_init()}; ///< owns the connection
  std::unique_ptr<CURL, freed> handle_{curl_easy_init()};        ///< refers to the members above
  bool ready_ = multi_ && handle_;
};

} // namespace

std::unique_ptr<s3_http> s3_http::make(const s3_location& location, const s3_options& options) {
  // Once for the process, and never undone. Thread-safe in the libcurl of Debian 12.
  static const bool started = curl_global_init(CURL_GLOBAL_DEFAULT) == CURLE_OK;
  if (!started) return nullptr;
  auto made = std::make_unique<s3_curl_http>(location, options);
  if (!made->is_ready()) return nullptr;
  return made;
}

} // namespace troupe::backup
