#include "net/embedding/http_embedder.hpp"

#include "net/embedding/endpoint_batch.hpp"
#include "net/embedding/endpoint_connection.hpp"

#include <algorithm>
#include <string_view>
#include <vector>

namespace troupe::net {

namespace {

bool has_control_characters(std::string_view text) {
  return std::any_of(text.begin(), text.end(), [](char c) { return static_cast<unsigned char>(c) < 0x20; });
}

std::int64_t system_steady_ms() {
  const auto now = std::chrono::steady_clock::now().time_since_epoch();
  return std::chrono::duration_cast<std::chrono::milliseconds>(now).count();
}

} // namespace

result<std::unique_ptr<http_embedder>> http_embedder::make(http_embedder_options options) {
  const auto wrong = [](const std::string& what) {
    return error{errc::invalid_argument, "embedding service: " + what};
  };
  const std::string_view url = options.url;
  if (!(url.starts_with("http://") || url.starts_with("https://")) || has_control_characters(url))
    return wrong("the URL has to begin with http:// or https://");
  if (options.model.empty()) return wrong("the model has no name");
  if (options.dimension == 0 || options.dimension > http_embedder_dimension_max)
    return wrong("the dimension has to be 1 to " + std::to_string(http_embedder_dimension_max));
  if (has_control_characters(options.key())) return wrong("the key has control characters");
  if (has_control_characters(options.key_header) ||
      options.key_header.find_first_of(": ") != std::string::npos)
    return wrong("the header of the key has no valid name");
  if (options.tries == 0 || options.timeout.count() <= 0 || options.connect_timeout.count() <= 0)
    return wrong("tries and time-outs have to be above 0");
  if (options.inputs_max == 0 || options.passage_bytes < 4)
    return wrong("a request has to hold a passage, and a passage a character");
  if (!options.now_ms) options.now_ms = system_steady_ms;
  std::unique_ptr<http_embedder> made{new http_embedder{std::move(options)}};
  if (!made->connection_)
    return wrong("libcurl does not start, or does not take the URL, the key or the proxy");
  return made;
}

http_embedder::http_embedder(http_embedder_options options)
    : options_(std::move(options)), connection_(endpoint_connection::make(options_)),
      size_(options_.inputs_max) {}

http_embedder::~http_embedder() = default;

search::embedded_batch http_embedder::embed_all(std::span<const std::string> texts,
                                                const search::embed_terms& terms) {
  return embed_at_endpoint(*connection_, options_, size_, texts, terms);
}

} // namespace troupe::net
