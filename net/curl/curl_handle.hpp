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
  std::string_view body;            ///< sent only with PUT and POST
  /// Must be set. Returns the most bytes of the answer's body to keep. It is called for each piece of the
  /// body, so the status is already known. Its result must not fall during an exchange.
  std::function<std::size_t()> answer_bytes_max;
  /// If set, it gets each line of the answer's head and trailers, with its line end; the status line and the
  /// empty line too. Returning false ends the exchange with a failure.
  std::function<bool(std::string_view)> take_header = {};
  /// If set, it is called at least every 50 ms, and returns an empty string to go on. Any other text ends the
  /// exchange with CURLE_ABORTED_BY_CALLBACK, and becomes curl_answer::failure.
  std::function<std::string()> why_cancelled = {};
  std::string method = "POST";
  /// If a kept connection breaks before the answer begins, libcurl sends the request again over a new one,
  /// although the server may have acted on it. False ends the exchange instead.
  bool may_repeat = true;
};

/// The result of an exchange. An HTTP error status is no failure: read the status with curl_handle::info().
struct curl_answer {
  CURLcode code = CURLE_OK; ///< CURLE_FAILED_INIT: libcurl has refused the request
  std::string failure = {}; ///< empty if the code is CURLE_OK; it may quote the server
  std::string body = {};
  bool cut = false;      ///< `body` is only the beginning of a longer one than allowed; that is no failure
  bool was_sent = false; ///< the server may have got the request
};

class curl_handle {
public:
  /// Trusts only the certificate authorities in the PEM file `ca_file`, for the proxy too. If it is empty,
  /// trusts those of the system and those in SSL_CERT_FILE. `proxy` is a URL, or empty for none. Check
  /// is_ready() afterwards.
  curl_handle(const std::string& ca_file, std::chrono::milliseconds connect_timeout,
              const std::string& proxy = {});
  curl_handle(curl_handle&&) = delete;

  /// Returns whether libcurl has started, and has accepted all options that were set since the last exchange.
  bool is_ready() const { return ready_; }
  /// Sets an option of libcurl for all later exchanges, except that exchange() overwrites the URL, method,
  /// headers, body and its own callbacks. If libcurl refuses it, is_ready() becomes false and the next
  /// exchange fails with CURLE_FAILED_INIT.
  void set(CURLoption option, auto value) {
    if (curl_easy_setopt(easy_.get(), option, value) != CURLE_OK) ready_ = false;
  }
  /// Returns a fact about the current exchange or the last one, such as its status; 0 if libcurl does not
  /// know it. `Value` must be the type that curl_easy_getinfo() documents for `which`.
  template <class Value>
  Value info(CURLINFO which) const {
    Value value = 0;
    return curl_easy_getinfo(easy_.get(), which, &value) == CURLE_OK ? value : 0;
  }

  /// Sends the request, and blocks until the answer is complete or the exchange fails. Only connecting has a
  /// timeout, unless the caller has set() another. Check `code` and `cut` of the result, and the HTTP status
  /// with info(). Precondition: is_ready() was true after construction.
  curl_answer exchange(const curl_request& request);

private:
  /// Drives the prepared exchange until it ends or is cancelled, and sets the code and the failure of
  /// `answer`.
  void transfer(const curl_request& request, curl_answer& answer);

  bool ready_;
  std::string added_ca_file_;                   ///< SSL_CERT_FILE if it is used, otherwise empty
  std::array<char, CURL_ERROR_SIZE> message_{}; ///< libcurl writes the text of a failure here
  std::unique_ptr<CURLM, CURLMcode (*)(CURLM*)> multi_{curl_multi_init(), curl_multi_cleanup};
  std::unique_ptr<CURL, void (*)(CURL*)> easy_{curl_easy_init(), curl_easy_cleanup};
};

} // namespace troupe::net
