#include "client/import/grpc_channel.hpp"

#include "formats/import/fields.hpp"
#include "formats/json/text.hpp"
#include "net/curl/curl_handle.hpp"

#include <absl/strings/ascii.h>
#include <boost/endian/conversion.hpp>

#include <algorithm>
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
      : url_(std::move(url)), has_certificate_(!options.certificate.empty()),
        curl_(options.ca, options.timeout) {
    curl_.set(CURLOPT_HTTP_VERSION,
              long{is_tls() ? CURL_HTTP_VERSION_2TLS : CURL_HTTP_VERSION_2_PRIOR_KNOWLEDGE});
    // libcurl 7.88 fails on the second request of an HTTP/2 connection without TLS.
    curl_.set(CURLOPT_FORBID_REUSE, is_tls() ? 0L : 1L);
    if (has_certificate_) {
      curl_.set(CURLOPT_SSLCERT, options.certificate.c_str());
      curl_.set(CURLOPT_SSLKEY, options.key.c_str());
    }
    curl_.set(CURLOPT_LOW_SPEED_LIMIT, 1L);
    curl_.set(CURLOPT_LOW_SPEED_TIME,
              static_cast<long>(std::chrono::ceil<std::chrono::seconds>(options.timeout).count()));
  }

  bool is_ready() const { return curl_.is_ready(); }

  result<grpc_reply> call(std::string_view method, std::string_view request,
                          const std::string& token) override {
    const auto body = with_grpc_prefix(request);
    received trailers;
    net::curl_request sent{url_ + std::string{method},
                           {"content-type: application/grpc", "te: trailers"},
                           body,
                           [] { return answer_bytes_max; }};
    if (!token.empty()) sent.headers.push_back("token: " + token);
    sent.take_header = [&](std::string_view line) {
      take_header(line, trailers);
      return true;
    };
    auto got = curl_.exchange(sent);
    if (got.cut) return grpc_reply{grpc_reply::resource_exhausted, "the response is too large"};
    if (got.code != CURLE_OK && !trailers.status) return explained(got.code, got.failure);
    if (!trailers.status) return not_grpc("the response has no gRPC status");
    if (*trailers.status != 0) return grpc_reply{*trailers.status, std::move(trailers.detail)};
    if (!is_one_grpc_message(got.body)) return not_grpc("the response is not one gRPC message");
    return grpc_reply{.message = std::move(got.body.erase(0, grpc_prefix_bytes))};
  }

private:
  struct received {
    std::optional<int> status;
    std::string detail;
  };

  bool is_tls() const { return url_.starts_with("https:"); }

  error not_grpc(const std::string& why) const {
    const char* or_else = !is_tls()          ? ", or does it need https://"
                          : has_certificate_ ? ", and does it trust the client certificate"
                                             : ", or does it need a client certificate";
    return refusal(why + ". Is this the port for clients" + or_else + "?");
  }

  error explained(CURLcode code, const std::string& why) const {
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

  void take_header(std::string_view line, received& into) {
    std::string value{line.substr(line.find(':') + 1)};
    absl::StripAsciiWhitespace(&value);
    if (line.starts_with("grpc-status:")) {
      constexpr std::uint64_t unknown = 2;
      into.status = static_cast<int>(std::min<std::uint64_t>(net::parse_u64(value).value_or(unknown), 99));
      has_answered_ = true;
    } else if (line.starts_with("grpc-message:") && !value.empty()) {
      const std::unique_ptr<char, void (*)(void*)> text{
          curl_easy_unescape(nullptr, value.data(), static_cast<int>(value.size()), nullptr), curl_free};
      if (text) into.detail = text.get();
    }
  }

  std::string url_;
  bool has_certificate_;
  bool has_answered_ = false; ///< so a broken connection is an outage, and not the wrong server
  net::curl_handle curl_;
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
