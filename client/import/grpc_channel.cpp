#include "client/import/grpc_channel.hpp"

#include "base/bundle.hpp"
#include "formats/import/fields.hpp"
#include "formats/json/text.hpp"

#include <absl/strings/ascii.h>
#include <boost/endian/conversion.hpp>
#include <curl/curl.h>

#include <algorithm>
#include <array>
#include <optional>

namespace troupe::importer {

namespace {

/// Before each message: whether it is compressed, and its length.
constexpr std::size_t grpc_prefix_bytes = 5;

std::string with_grpc_prefix(std::string_view message) {
  std::string framed(grpc_prefix_bytes, '\0');
  boost::endian::store_big_u32(reinterpret_cast<unsigned char*>(&framed[1]),
                               static_cast<std::uint32_t>(message.size()));
  return framed.append(message);
}

bool is_one_grpc_message(std::string_view body) {
  return body.size() >= grpc_prefix_bytes && body[0] == '\0' &&
         boost::endian::load_big_u32(reinterpret_cast<const unsigned char*>(&body[1])) ==
             body.size() - grpc_prefix_bytes;
}

result<std::string> grpc_url(const grpc_options& options) {
  const bool has_files = !options.ca.empty() || !options.certificate.empty();
  std::string_view rest = options.endpoint;
  std::string scheme = has_files ? "https" : "http";
  if (const auto at = rest.find("://"); at != std::string_view::npos) {
    scheme = absl::AsciiStrToLower(std::string{rest.substr(0, at)});
    rest.remove_prefix(at + 3);
  }
  if (rest.ends_with('/')) rest.remove_suffix(1);
  const auto colon = rest.rfind(':');
  const auto port = colon == std::string_view::npos ? std::nullopt : net::parse_u64(rest.substr(colon + 1));
  if ((scheme != "http" && scheme != "https") || colon == 0 || !port || *port == 0 || *port > 65'535 ||
      rest.find_first_of("/?#@ ") != std::string_view::npos)
    return refusal("an endpoint is HOST:PORT, http://HOST:PORT or https://HOST:PORT; the usual port is 2379");
  if (scheme == "http" && has_files) return refusal("certificates need https://, and http:// was given");
  return scheme + "://" + std::string{rest};
}

class curl_grpc_channel final : public grpc_channel {
public:
  curl_grpc_channel(std::string url, const grpc_options& options)
      : url_(std::move(url)), has_certificate_(!options.certificate.empty()), handle_(curl_easy_init()) {
    if (!handle_) return;
    set(CURLOPT_HTTP_VERSION, long{is_tls() ? CURL_HTTP_VERSION_2TLS : CURL_HTTP_VERSION_2_PRIOR_KNOWLEDGE});
    // libcurl 7.88 fails on the second request of an HTTP/2 connection without TLS.
    set(CURLOPT_FORBID_REUSE, is_tls() ? 0L : 1L);
    set(CURLOPT_PROXY, ""); // whatever the environment says
    if (const auto ca = options.ca.empty() ? other_ca_file() : options.ca; !ca.empty()) {
      set(CURLOPT_CAINFO, ca.c_str());
      set(CURLOPT_CAPATH, static_cast<char*>(nullptr));
    }
    if (has_certificate_) {
      set(CURLOPT_SSLCERT, options.certificate.c_str());
      set(CURLOPT_SSLKEY, options.key.c_str());
    }
    set(CURLOPT_NOSIGNAL, 1L);
    set(CURLOPT_USERAGENT, "troupe");
    set(CURLOPT_CONNECTTIMEOUT_MS, static_cast<long>(options.timeout.count()));
    set(CURLOPT_LOW_SPEED_LIMIT, 1L);
    set(CURLOPT_LOW_SPEED_TIME,
        static_cast<long>(std::chrono::ceil<std::chrono::seconds>(options.timeout).count()));
    set(CURLOPT_ERRORBUFFER, problem_.data());
    set(CURLOPT_WRITEFUNCTION, &curl_grpc_channel::take_body);
    set(CURLOPT_WRITEDATA, this);
    set(CURLOPT_HEADERFUNCTION, &curl_grpc_channel::take_header);
    set(CURLOPT_HEADERDATA, this);
  }

  bool is_ready() const { return ready_; }

  result<grpc_reply> call(std::string_view method, std::string_view request,
                          const std::string& token) override {
    std::unique_ptr<curl_slist, freed> headers{curl_slist_append(nullptr, "content-type: application/grpc")};
    if (!headers || !curl_slist_append(headers.get(), "te: trailers") ||
        (!token.empty() && !curl_slist_append(headers.get(), ("token: " + token).c_str())))
      throw std::bad_alloc{};
    const auto body = with_grpc_prefix(request);
    received_ = {};
    problem_.front() = '\0';
    set(CURLOPT_URL, (url_ + std::string{method}).c_str());
    set(CURLOPT_HTTPHEADER, headers.get());
    set(CURLOPT_POSTFIELDS, body.data());
    set(CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(body.size()));
    const auto code = curl_easy_perform(handle_.get());
    if (received_.too_large) return grpc_reply{grpc_reply::resource_exhausted, "the response is too large"};
    if (code != CURLE_OK && !received_.status) return explained(code);
    if (!received_.status) return not_grpc("the response has no gRPC status");
    if (*received_.status != 0) return grpc_reply{*received_.status, std::move(received_.detail)};
    if (!is_one_grpc_message(received_.body)) return not_grpc("the response is not one gRPC message");
    return grpc_reply{.message = std::move(received_.body.erase(0, grpc_prefix_bytes))};
  }

private:
  struct freed {
    void operator()(CURL* handle) const { curl_easy_cleanup(handle); }
    void operator()(curl_slist* list) const { curl_slist_free_all(list); }
    void operator()(char* text) const { curl_free(text); }
  };
  struct received {
    std::optional<int> status;
    std::string detail;
    std::string body;
    bool too_large = false;
  };

  bool is_tls() const { return url_.starts_with("https:"); }

  error not_grpc(const std::string& why) const {
    const char* or_else = !is_tls()          ? ", or does it need https://"
                          : has_certificate_ ? ", and does it trust the client certificate"
                                             : ", or does it need a client certificate";
    return refusal(why + ". Is this the port for clients" + or_else + "?");
  }

  error explained(CURLcode code) const {
    const std::string why = problem_.front() == '\0' ? curl_easy_strerror(code) : problem_.data();
    switch (code) {
    case CURLE_COULDNT_RESOLVE_HOST:
    case CURLE_COULDNT_CONNECT:
    case CURLE_OPERATION_TIMEDOUT: return {errc::unavailable, why};
    case CURLE_URL_MALFORMAT:
    case CURLE_SSL_CERTPROBLEM:
    case CURLE_SSL_CACERT_BADFILE:
    case CURLE_BAD_FUNCTION_ARGUMENT: return refusal(why);
    case CURLE_PEER_FAILED_VERIFICATION: return refusal("its certificate is not trusted: " + why);
    default: return has_answered_ ? error{errc::unavailable, why} : not_grpc(why);
    }
  }

  template <class Value>
  void set(CURLoption option, Value value) {
    if (curl_easy_setopt(handle_.get(), option, value) != CURLE_OK) ready_ = false;
  }

  static std::size_t take_body(const char* bytes, std::size_t one, std::size_t count, void* self) {
    auto& into = static_cast<curl_grpc_channel*>(self)->received_;
    into.too_large = one * count > answer_bytes_max - into.body.size();
    if (into.too_large) return 0; // ends the transfer
    into.body.append(bytes, one * count);
    return one * count;
  }

  /// Also gets the trailers.
  static std::size_t take_header(const char* bytes, std::size_t one, std::size_t count, void* self) {
    auto& channel = *static_cast<curl_grpc_channel*>(self);
    const std::string_view line{bytes, one * count};
    std::string value{line.substr(line.find(':') + 1)};
    absl::StripAsciiWhitespace(&value);
    if (line.starts_with("grpc-status:")) {
      constexpr std::uint64_t unknown = 2;
      channel.received_.status =
          static_cast<int>(std::min<std::uint64_t>(net::parse_u64(value).value_or(unknown), 99));
      channel.has_answered_ = true;
    } else if (line.starts_with("grpc-message:") && !value.empty()) {
      const std::unique_ptr<char, freed> text{
          curl_easy_unescape(channel.handle_.get(), value.data(), static_cast<int>(value.size()), nullptr)};
      if (text) channel.received_.detail = text.get();
    }
    return line.size();
  }

  std::string url_;
  bool has_certificate_;
  bool has_answered_ = false; ///< so a broken connection is an outage, and not the wrong server
  received received_;
  std::array<char, CURL_ERROR_SIZE> problem_{};
  std::unique_ptr<CURL, freed> handle_; ///< refers to the members above
  bool ready_ = handle_ != nullptr;
};

} // namespace

result<std::unique_ptr<grpc_channel>> grpc_channel::make(const grpc_options& options) {
  auto url = grpc_url(options);
  if (!url) return url.error();
  auto made = std::make_unique<curl_grpc_channel>(*std::move(url), options);
  if (!made->is_ready()) return refusal("libcurl lacks HTTP/2 or TLS");
  return std::unique_ptr<grpc_channel>{std::move(made)};
}

} // namespace troupe::importer
