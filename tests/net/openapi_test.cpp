// /openapi.json describes the routes that the tables have, and its references have targets.

#include "command/health.hpp"
#include "net/rest/docs_ui.hpp"
#include "net/rest/routes.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <gtest/gtest.h>

#include <set>
#include <string>

namespace troupe::net::openapi_tests {
namespace {

namespace json = boost::json;

json::value document() {
  return json::parse(openapi_document());
}

std::string method_name(http_method method) {
  switch (method) {
  case http_method::get: return "get";
  case http_method::put: return "put";
  case http_method::post: return "post";
  case http_method::del: return "delete";
  case http_method::patch: return "patch";
  default: return "?";
  }
}

TEST(openapi, describes_each_route_under_its_method) {
  std::set<std::string> served;
  for (auto* table : routes())
    for (auto& route : *table) {
      const auto name = method_name(route.method) + " " + std::string{route.path};
      const bool is_page = route.path.starts_with("/docs") || route.path.starts_with("/console");
      if (route.path != "/" && !is_page) served.insert(name);
    }
  std::set<std::string> described;
  const auto root = document();
  for (auto& path : root.at("paths").as_object())
    for (auto& method : path.value().as_object())
      described.insert(std::string{method.key()} + " " + std::string{path.key()});
  EXPECT_EQ(described, served);
}

TEST(openapi, each_operation_has_the_errors_and_headers_that_all_of_its_kind_have) {
  const auto root = document();
  const auto has = [](const json::value& in, const std::string& text) {
    return json::serialize(in).find(text) != std::string::npos;
  };
  const std::set<std::string> without_token{"/healthz", "/readyz", "/openapi.json", "/v1/login"};
  for (auto& path : root.at("paths").as_object())
    for (auto& method : path.value().as_object()) {
      const auto& operation = method.value().as_object();
      SCOPED_TRACE(operation.at("operationId").as_string().c_str());
      EXPECT_TRUE(has(operation.at("parameters"), "parameters/clusterId"));
      std::set<std::string> statuses{"400", "409", "503"};
      if (!without_token.contains(path.key())) statuses.insert({"401", "403", "421", "504"});
      if (operation.contains("requestBody")) statuses.insert({"411", "413", "415"});
      if (has(operation.at("parameters"), "parameters/idempotencyKey")) statuses.insert("422");
      for (auto& response : operation.at("responses").as_object()) {
        statuses.erase(response.key());
        EXPECT_TRUE(has(response.value(), "components/responses/") ||
                    has(response.value(), "Troupe-Cluster-Id"));
      }
      EXPECT_EQ(statuses, std::set<std::string>{});
    }
}

void check_references(const json::value& node, const json::value& root) {
  if (auto* object = node.if_object()) {
    if (auto* reference = object->if_contains("$ref")) {
      const std::string pointer{reference->as_string()};
      ASSERT_EQ(pointer.substr(0, 2), "#/");
      boost::system::error_code ec;
      EXPECT_NE(root.find_pointer(pointer.substr(1), ec), nullptr) << pointer;
    }
    for (auto& member : *object)
      check_references(member.value(), root);
  } else if (auto* array = node.if_array()) {
    for (auto& element : *array)
      check_references(element, root);
  }
}

TEST(openapi, has_no_dangling_references_and_unique_operations) {
  const auto root = document();
  check_references(root, root);
  std::set<std::string> names;
  for (auto& path : root.at("paths").as_object())
    for (auto& method : path.value().as_object())
      EXPECT_TRUE(names.insert(std::string{method.value().at("operationId").as_string()}).second);
}

/// A parameter, or the one that it refers to.
const json::value& resolved(const json::value& parameter, const json::value& root) {
  const auto* reference = parameter.as_object().if_contains("$ref");
  return reference ? root.at_pointer(std::string_view{reference->as_string()}.substr(1)) : parameter;
}

// The page /docs sends them with each request: a search for any word found nothing, because the example of
// `fields` came along.
TEST(openapi, gives_examples_only_to_parameters_that_a_first_request_needs) {
  const auto root = document();
  for (auto& path : root.at("paths").as_object())
    for (auto& method : path.value().as_object()) {
      const auto* parameters = method.value().as_object().if_contains("parameters");
      if (!parameters) continue;
      for (auto& each : parameters->as_array()) {
        const auto& parameter = resolved(each, root).as_object();
        const auto& schema = parameter.at("schema").as_object();
        const auto& name = parameter.at("name").as_string();
        // A search without `q` has a cursor, and a deletion without a bound is refused. A watch without
        // `wait` does not end.
        const bool needed = parameter.contains("required") || name == "q" || name == "wait" ||
                            (name == "prefix" && (method.key() == "delete" || path.key() == "/v1/watch"));
        EXPECT_EQ(parameter.contains("example"), needed) << path.key() << " " << name;
        EXPECT_FALSE(schema.contains("example") || schema.contains("default")) << path.key() << " " << name;
      }
    }
}

TEST(openapi, lists_every_state_of_a_member) {
  const auto root = document();
  const auto& state = root.at("components").at("schemas").at("Health").at("properties").at("members");
  std::set<std::string> described;
  for (auto& name : state.at("items").at("properties").at("state").at("enum").as_array())
    described.insert(std::string{name.as_string()});
  using enum member_state;
  std::set<std::string> said;
  for (auto each :
       {ok, behind, unreachable, catching_up, lost_log, disk_full, unknown, quarantined, memory_full})
    said.insert(std::string{to_string(each)});
  EXPECT_EQ(described, said);
}

TEST(openapi, the_page_loads_only_embedded_files) {
  const std::string page{find_embedded_file("")->bytes};
  for (std::size_t at = page.find("\"docs/"); at != std::string::npos; at = page.find("\"docs/", at + 1)) {
    const auto name = page.substr(at + 6, page.find('"', at + 1) - at - 6);
    EXPECT_NE(find_embedded_file(name), nullptr) << name;
  }
  EXPECT_EQ(page.find("https://"), std::string::npos) << "the page must work without the internet";
}

} // namespace
} // namespace troupe::net::openapi_tests
