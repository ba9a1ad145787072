#include "config/draft.hpp"

#include "base/assert.hpp"
#include "command/limits.hpp"
#include "config/error_text.hpp"
#include "config/url.hpp"

#include <boost/url/parse.hpp>
#include <boost/url/url_view.hpp>

#include <algorithm>
#include <array>

namespace troupe::config {
namespace {

constexpr std::array<std::string_view, 5> level_names{"trace", "debug", "info", "warn", "error"};
constexpr std::array<std::string_view, 4> provider_names{"none", "builtin", "client", "http"};
constexpr std::array<std::string_view, 2> syntax_names{"plain", "query"};
/// The algorithms of Debian's libstemmer 2.2; "porter" is the older English one.
constexpr auto languages = std::to_array<std::string_view>(
    {"none",    "arabic",     "armenian", "basque",    "catalan", "danish",     "dutch",      "english",
     "finnish", "french",     "german",   "greek",     "hindi",   "hungarian",  "indonesian", "irish",
     "italian", "lithuanian", "nepali",   "norwegian", "porter",  "portuguese", "romanian",   "russian",
     "serbian", "spanish",    "swedish",  "tamil",     "turkish", "yiddish"});

bool is_name_char(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
}

bool is_control(char c) {
  return static_cast<unsigned char>(c) < ' ' || c == '\x7f';
}

/// The enumerator whose name the text is.
template <class Enum, std::size_t N>
result<Enum> parse_choice(std::string_view text, const std::array<std::string_view, N>& names,
                          std::string_view what) {
  const auto found = std::ranges::find(names, text);
  if (found != names.end()) return static_cast<Enum>(found - names.begin());
  auto detail = in_quotes(text) + " is not " + std::string(what) + "; use ";
  for (std::size_t i = 0; i < N; ++i)
    detail.append(i == 0 ? "" : i + 1 == N ? " or " : ", ").append(names.at(i));
  if (const auto near = nearest(text, names); !near.empty())
    detail += " (did you mean " + in_quotes(near) + "?)";
  return invalid(std::move(detail));
}

} // namespace

std::string_view to_string(log_level level) {
  return level_names.at(static_cast<std::size_t>(level));
}

std::string_view to_string(embedding_provider provider) {
  return provider_names.at(static_cast<std::size_t>(provider));
}

std::string_view to_string(vector_metric metric) {
  return metric_names.at(static_cast<std::size_t>(metric));
}

std::string_view to_string(search_syntax syntax) {
  return syntax_names.at(static_cast<std::size_t>(syntax));
}

void problem_list::add(const source_location& where, std::string_view what) {
  if (problems_.size() == shown_max) {
    ++dropped_;
    return;
  }
  problems_.push_back({where, std::string(what)});
}

bool problem_list::blames(const source_location& where) const {
  return std::ranges::any_of(problems_, [&](const problem& p) { return p.where.label == where.label; });
}

error problem_list::to_error() const {
  TROUPE_ASSERT(!problems_.empty(), "an error needs a problem");
  auto sorted = problems_;
  std::ranges::stable_sort(sorted, {}, [](const problem& p) { return p.where.line; });
  std::string text;
  for (const auto& p : sorted)
    text += (text.empty() ? "" : "\n") + p.where.label + ": " + p.what;
  if (dropped_ != 0) text += "\nand " + std::to_string(dropped_) + " more";
  return {errc::invalid_argument, std::move(text)};
}

source_location draft::where(std::string_view key) const {
  const auto found = set_at.find(key);
  if (found != set_at.end()) return found->second;
  return {file.empty() ? std::string(key) : file + ": " + std::string(key), 0};
}

result<std::string> parse_name(std::string_view text) {
  const bool fits = !text.empty() && text.size() <= node_id::bytes_max && is_name_char(text.front());
  const auto allowed = [](char c) { return is_name_char(c) || c == '.' || c == '_' || c == '-'; };
  if (fits && std::ranges::all_of(text, allowed)) return std::string(text);
  return invalid(in_quotes(text) +
                 " is not a name; use 1 to 64 letters, digits, '.', '_' and '-', starting with a "
                 "letter or a digit");
}

result<std::string> parse_path(std::string_view text) {
  if (text.empty()) return invalid("is empty");
  if (text.size() > 4096) return invalid(in_quotes(text) + " is longer than 4096 bytes");
  if (std::ranges::any_of(text, is_control))
    return invalid(in_quotes(text) + " has control characters in it");
  return std::string(text);
}

result<log_level> parse_log_level(std::string_view text) {
  return parse_choice<log_level>(text, level_names, "a log level");
}

result<std::string> parse_language(std::string_view text) {
  const auto found = parse_choice<std::size_t>(text, languages, "a language with a stemmer");
  if (!found) return found.error();
  return std::string(text);
}

result<embedding_provider> parse_provider(std::string_view text) {
  return parse_choice<embedding_provider>(text, provider_names, "a provider of vectors");
}

result<vector_metric> parse_metric(std::string_view text) {
  return parse_choice<vector_metric>(text, metric_names, "a way to compare vectors");
}

result<std::string> parse_model_name(std::string_view text) {
  if (text.empty()) return invalid("is empty");
  if (text.size() > limits::model_name_bytes_max)
    return invalid(in_quotes(text) + " is longer than " + std::to_string(limits::model_name_bytes_max) +
                   " bytes");
  if (std::ranges::any_of(text, is_control))
    return invalid(in_quotes(text) + " has control characters in it");
  return std::string(text);
}

result<std::string> parse_endpoint(std::string_view text) {
  const auto bad = [&](std::string_view why) {
    return invalid(in_quotes(without_query(text)) + " " + std::string(why) +
                   "; write the address that takes texts, such as \"http://localhost:11434/v1/embeddings\"");
  };
  const auto url = boost::urls::parse_uri(text);
  if (!url) return bad("is not a URL");
  if (url->scheme() != "http" && url->scheme() != "https") return bad("is not an http or https URL");
  if (url->host().empty()) return bad("has no host");
  if (url->has_userinfo()) return bad("has a user name in it, and keys belong in api_key_file");
  if (url->has_fragment()) return bad("has a fragment");
  return std::string(text);
}

result<std::string> parse_proxy(std::string_view text) {
  // The text is not quoted: it may have a password.
  const auto bad = [](std::string_view why) {
    return invalid(std::string(why) +
                   "; write the proxy's address, such as \"http://proxy.example.com:3128\"");
  };
  constexpr std::array<std::string_view, 4> schemes{"http", "https", "socks5", "socks5h"};
  const auto url = split_url(text);
  if (!url || !boost::urls::parse_uri(text)) return bad("is not a URL");
  if (std::ranges::count(schemes, url->scheme) == 0)
    return bad("is not an http, https, socks5 or socks5h URL");
  const auto host = url->authority.substr(url->authority.rfind('@') + 1); // npos + 1 is 0
  if (host.empty() || host.front() == ':') return bad("has no host");
  if (!url->rest.empty() && url->rest != "/") return bad("has something after the host and the port");
  return std::string(text);
}

result<std::string> parse_header_name(std::string_view text) {
  const auto allowed = [](char c) { return is_name_char(c) || c == '-' || c == '_'; };
  if (text.empty() || text.size() > 64 || !std::ranges::all_of(text, allowed))
    return invalid(in_quotes(text) +
                   " is not the name of a header; use 1 to 64 letters, digits, '-' and '_', "
                   "such as \"api-key\"");
  constexpr std::array<std::string_view, 7> taken{"accept", "connection", "content-length",   "content-type",
                                                  "expect", "host",       "transfer-encoding"};
  std::string lower;
  for (const char c : text)
    lower += c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  if (std::ranges::count(taken, lower) != 0)
    return invalid(in_quotes(text) + " has another purpose in a request, and cannot carry the key");
  return std::string(text);
}

result<std::optional<std::string>> parse_text_prefix(std::string_view text) {
  if (text.size() > limits::model_prefix_bytes_max)
    return invalid(in_quotes(text) + " is longer than " + std::to_string(limits::model_prefix_bytes_max) +
                   " bytes");
  return std::optional<std::string>{text};
}

result<search_syntax> parse_syntax(std::string_view text) {
  return parse_choice<search_syntax>(text, syntax_names, "a syntax of queries");
}

result<bool> parse_values_on_disk(std::string_view text) {
  return parse_choice<bool>(text, std::array<std::string_view, 2>{"memory", "disk"}, "a place for values");
}

result<std::string> parse_http_host(std::string_view text) {
  const bool has_port = text.rfind(':') + 1 > text.rfind(']') + 1; // npos + 1 is 0
  const auto parsed = parse_address(std::string(text) + (has_port ? "" : ":80"));
  if (!parsed || is_wildcard(parsed->host))
    return invalid(in_quotes(text) + " is not a host; write it as browsers show it, without http://, such as "
                                     "\"db.example.com\" or \"db.example.com:8443\"");
  auto host = parsed->to_string();
  if (!has_port) host.resize(host.rfind(':'));
  return host;
}

result<std::string> parse_prefix(std::string_view text) {
  if (text.empty()) return invalid("an empty prefix matches all keys; leave prefixes out for that");
  return parse_optional_key(text);
}

result<std::string> parse_optional_key(std::string_view text) {
  if (text.size() > limits::key_bytes_max) return invalid(in_quotes(text) + " is longer than any key");
  return std::string(text);
}

} // namespace troupe::config
