#include "net/api/openapi.hpp"

#include "net/api/docs_ui_embedded.hpp"
#include "net/api/routes.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <algorithm>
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

/// What holds for every route: a request may name its cluster, and may be refused for that or for overload.
void add_common_parts(json::object& operation) {
  auto& parameters = operation.emplace("parameters", json::array{}).first->value().as_array();
  parameters.push_back(reference("parameters/clusterId"));
  auto& responses = operation.at("responses").as_object();
  responses.emplace("400", reference("responses/BadRequest"));
  responses.emplace("409", reference("responses/OtherCluster"));
  responses.emplace("503", reference("responses/Unavailable"));
  add_cluster_header(responses);
}

std::string make_document() {
  json::object paths;
  for (auto* table : routes())
    for (auto& route : *table) {
      if (route.openapi.empty()) continue;
      std::string text = "{";
      append_joined(text, route.openapi);
      append_joined(text, route.openapi_end);
      auto described = json::parse(text + '}');
      auto& method = *described.as_object().begin();
      add_common_parts(method.value().as_object());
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
