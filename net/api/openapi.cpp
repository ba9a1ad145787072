#include "net/api/openapi.hpp"

#include "net/api/docs_ui_embedded.hpp"
#include "net/api/routes.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <algorithm>
#include <map>
#include <string>
#include <utility>

namespace troupe::net {

namespace {

namespace json = boost::json;

/// Appends text in which JSON strings may be broken between words: each line break, with the indentation
/// after it, becomes one blank.
void append_joined(std::string& out, std::string_view text) {
  while (!text.empty()) {
    const auto end = std::min(text.find('\n'), text.size());
    out += text.substr(0, end);
    out += ' ';
    text.remove_prefix(std::min(text.find_first_not_of(" \n", end), text.size()));
  }
}

json::object reference(std::string_view component) {
  return {{"$ref", "#/components/" + std::string{component}}};
}

void add_cluster_header(json::object& responses) {
  for (auto& response : responses)
    if (auto& members = response.value().as_object(); !members.contains("$ref"))
      members.emplace("headers", json::object{})
          .first->value()
          .as_object()
          .emplace("Troupe-Cluster-Id", reference("headers/Troupe-Cluster-Id"));
}

/// By status.
std::map<unsigned, std::string_view> errors_of(const route_errors& row, const json::object& operation) {
  std::map<unsigned, std::string_view> found;
  const auto add = [&](std::initializer_list<error_response> some) {
    for (const auto& one : some)
      found.emplace(one.status, one.component);
  };
  for (const auto& own : row.own)
    if (own.status != 0) add({own});
  add({errors::bad_request, errors::other_cluster, errors::unavailable});
  if (row.kind != route_kind::open)
    add({errors::unauthenticated, errors::forbidden, errors::foreign_host,
         row.kind == route_kind::write ? errors::outcome_unknown : errors::timed_out});
  if (operation.contains("requestBody"))
    add({errors::length_required, errors::too_large, errors::unsupported_media_type});
  const auto& parameters = operation.at("parameters").as_array();
  if (std::ranges::count(parameters, json::value(reference("parameters/idempotencyKey"))) > 0)
    add({errors::idempotency_conflict});
  return found;
}

/// Adds the errors, and that every request may name its cluster.
void add_common_parts(const route& row, json::object& operation) {
  auto& parameters = operation.emplace("parameters", json::array{}).first->value().as_array();
  parameters.push_back(reference("parameters/clusterId"));
  auto& responses = operation.at("responses").as_object();
  for (const auto& [status, component] : errors_of(row.errors, operation))
    responses.emplace(std::to_string(status), reference("responses/" + std::string{component}));
  add_cluster_header(responses);
}

std::string make_document() {
  json::object paths;
  for (auto* table : routes())
    for (auto& route : *table) {
      if (route.openapi.empty()) continue;
      std::string text = "{";
      append_joined(text, route.openapi);
      auto described = json::parse(text + '}');
      auto& method = *described.as_object().begin();
      add_common_parts(route, method.value().as_object());
      auto& item = paths.emplace(route.path, json::object{}).first->value().as_object();
      item.emplace(method.key(), std::move(method.value()));
    }
  auto document = json::parse(TROUPE_EMBEDDED(openapi));
  add_cluster_header(document.at("components").at("responses").as_object());
  document.as_object().emplace("paths", std::move(paths));
  return json::serialize(document) + '\n';
}

} // namespace

std::string_view openapi_document() {
  static const std::string document = make_document();
  return document;
}

} // namespace troupe::net
