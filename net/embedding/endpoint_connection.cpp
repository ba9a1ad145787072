#include "net/embedding/endpoint_connection.hpp"

#include "base/bundle.hpp"
#include "base/utf8.hpp"
#include "config/url.hpp"
#include "net/embedding/embedding_answer.hpp"

#include <boost/json.hpp>
#include <curl/curl.h>

#include <algorithm>
#include <array>

namespace troupe::net {

namespace {

using reply_kind = endpoint_reply::kind;

/// Bounds of a response: bytes for each number of a vector, for the rest of its item, and for everything
/// else.
constexpr std::size_t number_bytes_max = 40;
constexpr std::size_t item_overhead_bytes = 256;
constexpr std::size_t answer_overhead_bytes = std::size_t{64} * 1024;
/// Error messages quote so many bytes of an error response.
constexpr std::size_t quoted_bytes_max = 200;

bool starts_library() {
  // Once for the process, and never undone. Thread-safe in the libcurl of Debian 12.
  static const bool started = curl_global_init(CURL_GLOBAL_DEFAULT) == CURLE_OK;
  return started;
}

std::string request_body(const http_embedder_options& options, std::span<const std::string> inputs) {
  boost::json::array list;
  for (const auto& input : inputs)
    list.emplace_back(std::string_view{input});
  boost::json::object body{{"model", options.model}, {"input", std::move(list)}};
  if (options.send_dimensions) body["dimensions"] = options.dimension;
  return boost::json::serialize(body);
}

/// The beginning of an error response as one line of UTF-8. It goes into the log and to callers, and some
/// endpoints repeat the key that they refuse.
std::string quoted_answer(std::string_view body, std::string_view key) {
  std::string out;
  for (std::size_t at = 0; at < body.size() && out.size() < quoted_bytes_max;) {
    if (!key.empty() && body.substr(at).starts_with(key)) {
      out += "***";
      at += key.size();
      continue;
    }
    const auto c = decode_utf8(body, at);
    out += c.valid && c.value >= ' ' && c.value != 0x7f ? body.substr(at, c.size) : " ";
    at += c.size;
  }
  return out;
}

reply_kind kind_of_status(long status, bool has_retry_after) {
  if (status == 429 || (status >= 500 && has_retry_after)) return reply_kind::limited;
  if (status == 400 || status == 413 || status == 422) return reply_kind::refused;
  if (status == 500) return reply_kind::failed;
  return status == 408 || status > 500 ? reply_kind::broken : reply_kind::denied;
}

reply_kind kind_of_failure(CURLcode code, bool sent) {
  if (!sent) return reply_kind::unreachable;
  return code == CURLE_OPERATION_TIMEDOUT ? reply_kind::timed_out : reply_kind::broken;
}

class curl_connection final : public endpoint_connection {
public:
  explicit curl_connection(const http_embedder_options& options)
      : options_(options), handle_(curl_easy_init()) {
    if (!handle_) return;
    const auto url = embeddings_url(options.url);
    shown_url_ = config::without_query(url);
    add_header("Content-Type: application/json");
    add_header("Accept: application/json");
    // Otherwise libcurl sends "Expect: 100-continue" before a long body, and waits a second when the server
    // ignores it.
    add_header("Expect:");
    if (!options.key.empty())
      add_header((options.key_header.empty() ? "Authorization: Bearer " : options.key_header + ": ") +
                 options.key);
    set(CURLOPT_URL, url.c_str());
    set(CURLOPT_PROTOCOLS_STR, "http,https");
    set(CURLOPT_PROXY, options.proxy.c_str());
    set(CURLOPT_NOPROXY, ""); // whatever the environment says
    if (const auto ca = options.ca_file.empty() ? other_ca_file() : options.ca_file; !ca.empty()) {
      set(CURLOPT_CAINFO, ca.c_str());
      set(CURLOPT_CA_CACHE_TIMEOUT, 0L); // or a changed file is not read for a day
      set(CURLOPT_CAPATH, static_cast<char*>(nullptr));
      set(CURLOPT_PROXY_CAINFO, ca.c_str());
      set(CURLOPT_PROXY_CAPATH, static_cast<char*>(nullptr));
    }
    set(CURLOPT_HTTPHEADER, headers_.get());
    set(CURLOPT_NOSIGNAL, 1L);
    set(CURLOPT_POST, 1L);
    set(CURLOPT_USERAGENT, "troupe");
    set(CURLOPT_CONNECTTIMEOUT_MS, static_cast<long>(options.connect_timeout.count()));
    set(CURLOPT_ERRORBUFFER, message_.data());
    set(CURLOPT_WRITEFUNCTION, &curl_connection::take);
    set(CURLOPT_WRITEDATA, this);
    set(CURLOPT_XFERINFOFUNCTION, &curl_connection::is_unwanted);
    set(CURLOPT_XFERINFODATA, this);
    set(CURLOPT_NOPROGRESS, 0L);
  }

  bool is_ready() const { return ready_; }

  endpoint_reply post(std::span<const std::string> inputs,
                      const std::function<std::int64_t()>& time_left_ms) override {
    const auto timeout_ms = std::min<std::int64_t>(options_.timeout.count(), time_left_ms());
    if (timeout_ms <= 0) return problem(reply_kind::late, "the time for the request was over");
    const auto body = request_body(options_, inputs);
    answer_.clear();
    answer_bytes_max_ =
        answer_overhead_bytes + inputs.size() * (item_overhead_bytes + options_.dimension * number_bytes_max);
    too_large_ = false;
    message_.front() = '\0';
    set(CURLOPT_TIMEOUT_MS, static_cast<long>(timeout_ms));
    set(CURLOPT_POSTFIELDS, body.data());
    set(CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(body.size()));
    time_left_ms_ = &time_left_ms;
    const auto code = curl_easy_perform(handle_.get());
    time_left_ms_ = nullptr;
    if (code == CURLE_ABORTED_BY_CALLBACK ||
        (code == CURLE_OPERATION_TIMEDOUT && timeout_ms < options_.timeout.count()))
      return problem(reply_kind::late, "no answer in the time that was left");
    if (code != CURLE_OK && !too_large_)
      return problem(kind_of_failure(code, info<long>(CURLINFO_REQUEST_SIZE) > 0),
                     message_.front() == '\0' ? curl_easy_strerror(code) : message_.data());
    const auto status = info<long>(CURLINFO_RESPONSE_CODE);
    return status == 200 ? read_vectors(inputs.size()) : read_error(status);
  }

private:
  struct freed {
    void operator()(CURL* handle) const { curl_easy_cleanup(handle); }
    void operator()(curl_slist* list) const { curl_slist_free_all(list); }
  };

  endpoint_reply problem(reply_kind what, const std::string& why) const {
    return {what, shown_url_ + ": " + why, {}};
  }

  endpoint_reply read_vectors(std::size_t count) const {
    if (too_large_)
      return problem(reply_kind::unusable,
                     "the answer has more than " + std::to_string(answer_bytes_max_) + " bytes");
    endpoint_reply out;
    out.vectors.resize(count * options_.dimension);
    const auto read = read_embedding_answer(answer_, count, options_.dimension, out.vectors.data());
    if (!read) return problem(reply_kind::unusable, read.error().detail);
    return out;
  }

  endpoint_reply read_error(long status) const {
    // libcurl reads both forms of Retry-After: seconds, and a date.
    const auto seconds = std::clamp<std::int64_t>(info<curl_off_t>(CURLINFO_RETRY_AFTER), 0,
                                                  http_embedder_retry_after_max.count());
    auto out = problem(kind_of_status(status, seconds > 0),
                       "status " + std::to_string(status) + ": " + quoted_answer(answer_, options_.key));
    if (out.what == reply_kind::limited) out.retry_after_ms = seconds * 1'000;
    return out;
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

  static std::size_t take(const char* bytes, std::size_t one, std::size_t count, void* self) {
    auto& c = *static_cast<curl_connection*>(self);
    const std::size_t size = one * count;
    if (size > c.answer_bytes_max_ - c.answer_.size()) {
      c.too_large_ = true;
      return 0; // ends the transfer
    }
    c.answer_.append(bytes, size);
    return size;
  }

  static int is_unwanted(void* self, curl_off_t, curl_off_t, curl_off_t, curl_off_t) {
    const auto* time_left_ms = static_cast<curl_connection*>(self)->time_left_ms_;
    return time_left_ms != nullptr && (*time_left_ms)() <= 0 ? 1 : 0;
  }

  const http_embedder_options& options_;
  std::string shown_url_;
  std::array<char, CURL_ERROR_SIZE> message_{};
  std::string answer_;
  std::size_t answer_bytes_max_ = 0;
  bool too_large_ = false;
  const std::function<std::int64_t()>* time_left_ms_ = nullptr; ///< during a request
  std::unique_ptr<curl_slist, freed> headers_;
  std::unique_ptr<CURL, freed> handle_; ///< refers to the members above
  bool ready_ = handle_ != nullptr;
};

} // namespace

std::string embeddings_url(std::string_view url) {
  const auto query = std::min(url.find('?'), url.size());
  auto base = url.substr(0, query);
  while (base.ends_with('/'))
    base.remove_suffix(1);
  // A host may be called "embeddings" too.
  const auto path = base.substr(std::min(base.find('/', base.find("//") + 2), base.size()));
  const auto* rest = path.ends_with("/embeddings") ? ""
                     : path.ends_with("/v1")       ? "/embeddings"
                                                   : "/v1/embeddings";
  return std::string{base}.append(rest).append(url.substr(query));
}

std::unique_ptr<endpoint_connection> endpoint_connection::make(const http_embedder_options& options) {
  if (!starts_library()) return nullptr;
  auto made = std::make_unique<curl_connection>(options);
  if (!made->is_ready()) return nullptr;
  return made;
}

} // namespace troupe::net
