#include "formats/json/search_setters.hpp"

#include "command/sort_text.hpp"
#include "config/units.hpp"

#include <chrono>

namespace troupe::net::search_schema {

namespace {

using kind = json_node::kind;

constexpr std::chrono::milliseconds timeout_max{60'000};

} // namespace

std::string set_min_similarity(search_call& call, std::string_view text) {
  call.search.auto_similarity = text == "auto";
  if (call.search.auto_similarity) return {};
  return set_number<&search_request::min_similarity>(call, text).empty() ? "" : "must be a number or auto";
}

std::string set_mode(search_call& call, std::string_view text) {
  if (text != "text" && text != "semantic" && text != "hybrid") return "must be text, semantic or hybrid";
  call.search.mode = text == "text"       ? search_mode::text
                     : text == "semantic" ? search_mode::semantic
                                          : search_mode::hybrid;
  return {};
}

std::string set_syntax(search_call& call, std::string_view text) {
  if (text != "plain" && text != "query") return "must be plain or query";
  call.search.syntax = text == "plain" ? search_syntax::plain : search_syntax::query;
  return {};
}

std::string set_typos(search_call& call, std::string_view text) {
  call.search.typos = text == "auto" || text == "true";
  return call.search.typos || text == "0" || text == "false" ? "" : "must be auto or 0";
}

std::string set_highlights(search_call& call, std::string_view text) {
  call.html = text == "html";
  call.search.highlights = call.html || text == "true";
  return call.search.highlights || text == "false" ? "" : "must be true, false or html";
}

std::string set_sort(search_call& call, std::string_view text) {
  return read_sort(text, call.search);
}

std::string set_consistency(search_call& call, std::string_view text) {
  if (text != "linearizable" && text != "stale") return "must be linearizable or stale";
  call.search.freshness = text == "stale" ? consistency::stale : consistency::linearizable;
  return {};
}

std::string set_min_revision(search_call& call, std::string_view text) {
  const auto number = parse_u64(without_zero_fraction(text));
  if (!number) return "must be a revision: a whole number that is not negative";
  call.search.min_revision = revision_t{*number};
  return {};
}

std::string set_timeout(search_call& call, std::string_view text) {
  const auto time = config::parse_duration(text);
  if (!time) return "is invalid: " + time.error().detail;
  if (time->count() < 1 || *time > timeout_max) return "must be between 1ms and 60s";
  call.timeout_ms = static_cast<std::uint32_t>(time->count());
  return {};
}

std::string set_vectors(search_call& call, std::string_view text) {
  if (text != "wait") return "must be wait, or omitted";
  call.search.wait_vectors = true;
  return {};
}

std::string set_like(search_call& call, std::string_view key) {
  call.search.like = key;
  call.search.mode = search_mode::semantic;
  return {};
}

std::string set_vector_format(search_call& call, std::string_view text) {
  const auto format = vector_format_named(text);
  if (!format) return "must be list or base64";
  call.format = *format;
  return call.search.include_vectors || !call.search.cursor.empty() ? "" : "needs include_vectors";
}

std::optional<std::string> typos_text(const json_node& node) {
  if (node.tag == kind::boolean) return node.truth ? "auto" : "0";
  return node.tag == kind::number ? std::optional{node.text} : std::nullopt;
}

std::optional<std::string> highlights_text(const json_node& node) {
  return node.tag == kind::string && node.text == "html" ? std::optional{node.text} : std::nullopt;
}

std::optional<std::string> auto_text(const json_node& node) {
  return node.tag == kind::string && node.text == "auto" ? std::optional{node.text} : std::nullopt;
}

std::optional<std::string> sort_text(const json_node& node) {
  if (node.tag != kind::array) return std::nullopt;
  std::string text;
  for (const auto& key : node.children) {
    if (key.tag != kind::string) return std::nullopt;
    text.append(&key == &node.children.front() ? "" : ",").append(key.text);
  }
  return text;
}

/// The index reads the array, so that no element can reach into another one.
std::optional<std::string> filter_array_text(const json_node& node) {
  if (node.tag != kind::array) return std::nullopt;
  std::string text = "[";
  for (const auto& element : node.children) {
    if (&element != &node.children.front()) text += ',';
    if (element.tag == kind::string)
      append_json_text(text, element.text);
    else if (const auto inner = filter_array_text(element))
      text += *inner;
    else
      return std::nullopt;
  }
  return text + ']';
}

} // namespace troupe::net::search_schema
