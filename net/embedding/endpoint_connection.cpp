#include "net/embedding/endpoint_connection.hpp"

#include "base/utf8.hpp"
#include "config/url.hpp"
#include "net/curl/curl_handle.hpp"
#include "net/embedding/embedding_answer.hpp"

#include <boost/json.hpp>

#include <algorithm>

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

std::string request_body(const http_embedder_options& options, std::span<const std::string> inputs,
                         search::text_role role) {
  boost::json::array list;
  for (const auto& input : inputs)
    list.emplace_back(std::string_view{input});
  auto body =
      boost::json::parse(role == search::text_role::query ? options.query_members : options.document_members)
          .as_object();
  body["model"] = options.model;
  body["input"] = std::move(list);
  if (options.send_dimensions) body["dimensions"] = options.dimension;
  return boost::json::serialize(body);
}

/// The key, and those values of the query string that are long enough to be one.
std::vector<std::string_view> secrets_of(std::string_view key, std::string_view url) {
  constexpr std::size_t secret_bytes_min = 8;
  std::vector<std::string_view> all;
  if (!key.empty()) all.push_back(key);
  for (auto at = url.find('=', url.find('?')); at != url.npos; at = url.find('=', at + 1))
    if (const auto value = url.substr(at + 1, url.find('&', at) - at - 1); value.size() >= secret_bytes_min)
      all.push_back(value);
  return all;
}

/// The beginning of an error response as one line of UTF-8. It goes into the log and to callers, and some
/// endpoints repeat the key that they refuse.
std::string quoted_answer(std::string_view body, const std::vector<std::string_view>& secrets) {
  std::string out;
  for (std::size_t at = 0; at < body.size() && out.size() < quoted_bytes_max;) {
    const auto secret =
        std::ranges::find_if(secrets, [&](auto one) { return body.substr(at).starts_with(one); });
    if (secret != secrets.end()) {
      out += "***";
      at += secret->size();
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
  if (status == 408 || status > 500) return reply_kind::broken;
  return status > 408 ? reply_kind::failed : reply_kind::denied;
}

reply_kind kind_of_failure(CURLcode code, bool sent) {
  if (!sent) return reply_kind::unreachable;
  return code == CURLE_OPERATION_TIMEDOUT ? reply_kind::timed_out : reply_kind::broken;
}

class curl_connection final : public endpoint_connection {
public:
  explicit curl_connection(const http_embedder_options& options)
      : options_(options), url_(embeddings_url(options.url)),
        curl_(options.ca_file, options.connect_timeout, options.proxy) {}

  bool is_ready() const { return curl_.is_ready(); }

  endpoint_reply post(std::span<const std::string> inputs, const search::embed_terms& terms) override {
    if (terms.time_left_ms() <= 0) return problem(reply_kind::late, "the time for the request was over");
    const auto body = request_body(options_, inputs, terms.role);
    const auto bytes_max =
        answer_overhead_bytes + inputs.size() * (item_overhead_bytes + options_.dimension * number_bytes_max);
    curl_request sent{url_, {"Content-Type: application/json", "Accept: application/json"}, body, [&] {
                        return bytes_max;
                      }};
    key_ = options_.key();
    if (!key_.empty())
      sent.headers.push_back(
          (options_.key_header.empty() ? "Authorization: Bearer " : options_.key_header + ": ") + key_);
    std::unique_lock goes_on{options_.pace->abandoned_request, std::defer_lock};
    sent.why_cancelled = [&] {
      if (terms.is_stopping()) return "the node stops";
      return terms.time_left_ms() > 0 || goes_on || goes_on.try_lock()
                 ? ""
                 : "no answer in the time that was left";
    };
    curl_.set(CURLOPT_TIMEOUT_MS, static_cast<long>(options_.timeout.count()));
    const auto got = curl_.exchange(sent);
    if (got.code == CURLE_ABORTED_BY_CALLBACK) return problem(reply_kind::late, got.failure);
    if (got.code != CURLE_OK)
      return problem(kind_of_failure(got.code, curl_.info<long>(CURLINFO_REQUEST_SIZE) > 0), got.failure);
    if (const auto status = curl_.info<long>(CURLINFO_RESPONSE_CODE); status != 200)
      return read_error(status, read_complaint(got.body));
    if (got.cut)
      return problem(reply_kind::unusable,
                     "the answer has more than " + std::to_string(bytes_max) + " bytes");
    return read_vectors(got.body, inputs.size());
  }

private:
  endpoint_reply problem(reply_kind what, const std::string& why) const {
    return {what, std::string{config::without_query(url_)} + ": " + why, {}};
  }

  endpoint_reply read_vectors(std::string_view body, std::size_t count) const {
    endpoint_reply out;
    out.vectors.resize(count * options_.dimension);
    const auto read = read_embedding_answer(body, count, options_.dimension, out.vectors.data());
    if (read) return out;
    const auto said = read_complaint(body);
    if (said.status != 0) return read_error(said.status, said);
    return problem(reply_kind::unusable, read.error().detail + (said.has_data ? "" : quoted(said)));
  }

  std::string quoted(const endpoint_complaint& said) const {
    if (said.message.empty()) return {};
    return search::quote_marker + quoted_answer(said.message, secrets_of(key_, url_));
  }

  endpoint_reply read_error(long status, const endpoint_complaint& said) const {
    // libcurl reads both forms of Retry-After: seconds, and a date.
    const auto seconds = std::min<double>(
        std::max(static_cast<double>(curl_.info<curl_off_t>(CURLINFO_RETRY_AFTER)), said.delay_seconds),
        http_embedder_retry_after_max.count());
    auto out =
        problem(kind_of_status(status, seconds > 0), "status " + std::to_string(status) + quoted(said));
    if (out.what == reply_kind::limited) out.retry_after_ms = static_cast<std::int64_t>(seconds * 1'000);
    return out;
  }

  const http_embedder_options& options_;
  std::string url_;
  std::string key_; ///< of the last request
  curl_handle curl_;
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
  auto made = std::make_unique<curl_connection>(options);
  if (!made->is_ready()) return nullptr;
  return made;
}

} // namespace troupe::net
