#pragma once

// Blocking HTTP exchanges with libcurl, over a connection that stays open. They follow no redirect, use no
// signal and ignore the proxies of the environment. For one thread at a time.

#include <curl/curl.h>

#include <array>
#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace troupe::net {

struct curl_request {
  std::string url;
  std::vector<std::string> headers; ///< "Name: value"
  std::string_view body;
  /// Of the answer's body. It is asked when the status is known.
  std::function<std::size_t()> answer_bytes_max;
  /// Gets each line of the headers and trailers. False ends the exchange.
  std::function<bool(std::string_view)> take_header = {};
  /// Is asked at least every 50 ms. A reason ends the exchange, with CURLE_ABORTED_BY_CALLBACK.
  std::function<std::string()> why_cancelled = {};
  std::string method = "POST";
  /// If a kept connection breaks before the answer begins, libcurl sends the request again over a new one,
  /// although the server may have acted on it. False ends the exchange instead.
  bool may_repeat = true;
};

struct curl_answer {
  CURLcode code = CURLE_OK; ///< CURLE_FAILED_INIT: libcurl has refused the request
  std::string failure = {}; ///< unless the code is CURLE_OK; it may quote the server
  std::string body = {};
  bool cut = false;      ///< the body is longer than allowed, and this is its beginning; that is no failure
  bool was_sent = false; ///< the server may have got the request
};

class curl_handle {
public:
  /// Without a `ca_file` it trusts the authorities of the system, and those in SSL_CERT_FILE.
  curl_handle(const std::string& ca_file, std::chrono::milliseconds connect_timeout,
              const std::string& proxy = {});
  curl_handle(curl_handle&&) = delete;

  /// Whether libcurl has started, and has accepted all options.
  bool is_ready() const { return ready_; }
  void set(CURLoption option, auto value) {
    if (curl_easy_setopt(easy_.get(), option, value) != CURLE_OK) ready_ = false;
  }
  /// About the current exchange or the last one; 0 if libcurl does not know it.
  template <class Value>
  Value info(CURLINFO which) const {
    Value value = 0;
    return curl_easy_getinfo(easy_.get(), which, &value) == CURLE_OK ? value : 0;
  }

  curl_answer exchange(const curl_request& request);

private:
  void transfer(const curl_request& request, curl_answer& answer);

  bool ready_;
  std::string added_ca_file_;
  std::array<char, CURL_ERROR_SIZE> message_{};
  std::unique_ptr<CURLM, CURLMcode (*)(CURLM*)> multi_{curl_multi_init(), curl_multi_cleanup};
  std::unique_ptr<CURL, void (*)(CURL*)> easy_{curl_easy_init(), curl_easy_cleanup};
};

} // namespace troupe::net
