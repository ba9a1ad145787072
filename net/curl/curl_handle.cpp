#include "net/curl/curl_handle.hpp"

#include "base/bundle.hpp"

#include <openssl/err.h>
#include <openssl/ssl.h>

#include <cstdlib>
#include <utility>

namespace troupe::net {

namespace {

bool starts_curl() {
  // Once for the process, and never undone. Thread-safe in the libcurl of Debian 12.
  static const bool started = curl_global_init(CURL_GLOBAL_DEFAULT) == CURLE_OK;
  return started;
}

/// Passes bytes to a function, which returns false to end the exchange.
template <class Function>
std::size_t pass_bytes(const char* bytes, std::size_t one, std::size_t count, void* function) {
  return (*static_cast<Function*>(function))({bytes, one * count}) ? one * count : 0;
}

struct attempts {
  bool may_repeat = true;
  int count = 0;
};

/// libcurl calls it whenever it has a connection and is about to send the request.
int begin_attempt(void* state, char*, char*, int, int) {
  auto& made = *static_cast<attempts*>(state);
  return ++made.count > 1 && !made.may_repeat ? CURL_PREREQFUNC_ABORT : CURL_PREREQFUNC_OK;
}

/// A file that cannot be read matters only if the system's authorities are not enough.
CURLcode add_authorities(CURL*, void* context, void* file) {
  if (SSL_CTX_load_verify_file(static_cast<SSL_CTX*>(context), static_cast<const char*>(file)) != 1)
    ERR_clear_error();
  return CURLE_OK;
}

} // namespace

curl_handle::curl_handle(const std::string& ca_file, std::chrono::milliseconds connect_timeout,
                         const std::string& proxy)
    : ready_(starts_curl()) {
  ready_ = ready_ && multi_ && easy_;
  set(CURLOPT_PROTOCOLS_STR, "http,https");
  set(CURLOPT_PROXY, proxy.c_str());
  set(CURLOPT_NOPROXY, "");
  set(CURLOPT_NOSIGNAL, 1L);
  set(CURLOPT_QUICK_EXIT, 1L); // After a timeout, the thread that asks the name server ends by itself.
  set(CURLOPT_USERAGENT, "troupe");
  set(CURLOPT_CONNECTTIMEOUT_MS, static_cast<long>(connect_timeout.count()));
  set(CURLOPT_ERRORBUFFER, message_.data());
  if (const auto ca = ca_file.empty() ? other_ca_file() : ca_file; !ca.empty()) {
    set(CURLOPT_CAINFO, ca.c_str());
    set(CURLOPT_CA_CACHE_TIMEOUT, 0L); // or a changed file is not read for a day
    set(CURLOPT_CAPATH, static_cast<char*>(nullptr));
    set(CURLOPT_PROXY_CAINFO, ca.c_str());
    set(CURLOPT_PROXY_CAPATH, static_cast<char*>(nullptr));
  }
  if (const char* added = std::getenv("SSL_CERT_FILE"); ca_file.empty() && added && *added != '\0') {
    added_ca_file_ = added;
    set(CURLOPT_CA_CACHE_TIMEOUT, 0L); // a cached store would replace the one that add_authorities() fills
    set(CURLOPT_SSL_CTX_FUNCTION, &add_authorities);
    set(CURLOPT_SSL_CTX_DATA, added_ca_file_.c_str());
  }
}

curl_answer curl_handle::exchange(const curl_request& request) {
  curl_answer answer;
  auto take_header = [&](std::string_view line) { return !request.take_header || request.take_header(line); };
  auto take_body = [&](std::string_view bytes) {
    const auto room = request.answer_bytes_max() - answer.body.size();
    answer.body.append(bytes.substr(0, room));
    answer.cut = bytes.size() > room;
    return !answer.cut;
  };
  // Otherwise libcurl asks before it sends a long body, and waits a second if the server does not answer.
  const std::unique_ptr<curl_slist, void (*)(curl_slist*)> headers{curl_slist_append(nullptr, "Expect:"),
                                                                   curl_slist_free_all};
  for (const auto& line : request.headers)
    ready_ = ready_ && headers && curl_slist_append(headers.get(), line.c_str());
  set(CURLOPT_URL, request.url.c_str());
  set(CURLOPT_HTTPHEADER, headers.get());
  set(CURLOPT_NOBODY, 0L);
  set(CURLOPT_POSTFIELDS, request.body.empty() ? "" : request.body.data());
  set(CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(request.body.size()));
  if (request.method != "PUT" && request.method != "POST") set(CURLOPT_HTTPGET, 1L);
  if (request.method == "HEAD") set(CURLOPT_NOBODY, 1L);
  set(CURLOPT_CUSTOMREQUEST, request.method.c_str());
  set(CURLOPT_HEADERFUNCTION, &pass_bytes<decltype(take_header)>);
  set(CURLOPT_HEADERDATA, &take_header);
  set(CURLOPT_WRITEFUNCTION, &pass_bytes<decltype(take_body)>);
  set(CURLOPT_WRITEDATA, &take_body);
  attempts made{request.may_repeat};
  set(CURLOPT_PREREQFUNCTION, &begin_attempt);
  set(CURLOPT_PREREQDATA, &made);
  message_.front() = '\0';
  if (!std::exchange(ready_, true) || curl_multi_add_handle(multi_.get(), easy_.get()) != CURLM_OK)
    return {CURLE_FAILED_INIT, "libcurl does not accept the request"};
  transfer(request, answer);
  answer.was_sent = made.count > 0;
  if (made.count > 1 && !request.may_repeat) answer.failure = "the connection broke before the answer";
  curl_multi_remove_handle(multi_.get(), easy_.get()); // keeps the connection if the answer is complete
  return answer;
}

/// curl_easy_perform() could be cancelled only once a second while nothing arrives.
void curl_handle::transfer(const curl_request& request, curl_answer& answer) {
  answer.code = CURLE_ABORTED_BY_CALLBACK;
  for (int running = 1; running > 0;) {
    if (request.why_cancelled) answer.failure = request.why_cancelled();
    if (!answer.failure.empty()) return;
    curl_multi_poll(multi_.get(), nullptr, 0, 50, nullptr); // does not wait before a new transfer
    if (const auto code = curl_multi_perform(multi_.get(), &running); code != CURLM_OK) {
      answer = {CURLE_RECV_ERROR, curl_multi_strerror(code)};
      return;
    }
  }
  int left = 0;
  const auto* done = curl_multi_info_read(multi_.get(), &left);
  answer.code = answer.cut ? CURLE_OK : done != nullptr ? done->data.result : CURLE_RECV_ERROR;
  if (answer.code != CURLE_OK)
    answer.failure = message_.front() == '\0' ? curl_easy_strerror(answer.code) : message_.data();
  if (answer.code == CURLE_PEER_FAILED_VERIFICATION && !added_ca_file_.empty())
    answer.failure +=
        "; check that SSL_CERT_FILE (" + added_ca_file_ + ") can be read, and has the CA as PEM";
}

} // namespace troupe::net
