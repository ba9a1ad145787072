// GET /v1/versions: the versions of a key that the history still has.

#include "base/excess.hpp"
#include "formats/json/documents.hpp"
#include "formats/json/text.hpp"
#include "net/http/problems.hpp"
#include "net/rest/parameters.hpp"
#include "net/rest/responses.hpp"

namespace troupe::net {

namespace {

using namespace api;

void add_value_version(json_writer& out, const key_value& item, bool keys_only) {
  const item_end leased{0, 0, item.lease};
  out.add("revision", item.mod_revision.value).add("kind", "put");
  add_item(out, item, keys_only, item.lease ? &leased : nullptr);
}

void add_deleted_version(json_writer& out, std::string_view key, const key_deletion& deletion) {
  out.add("revision", deletion.revision.value).add("kind", deletion.expired ? "expire" : "delete");
  out.add("key", json_bytes{key});
}

struct versions_answer {
  std::string key;
  bool keys_only;

  void add_versions(json_writer& out, const query_result& result) const {
    auto item = result.items.begin();
    auto deletion = result.deletions.begin();
    while (item != result.items.end() || deletion != result.deletions.end()) {
      if (deletion == result.deletions.end() ||
          (item != result.items.end() && item->mod_revision > deletion->revision))
        out.object([&] { add_value_version(out, *item++, keys_only); });
      else
        out.object([&] { add_deleted_version(out, key, *deletion++); });
    }
  }

  http_response render(const query_result& result) const {
    auto body = json_object([&](json_writer& out) {
      out.member("versions").array([&] { add_versions(out, result); });
      out.add("more", result.more).add("compacted_revision", result.compacted.value);
      out.add("revision", result.revision.value);
    });
    return json_response(200, std::move(body), revision_header(result.revision));
  }
};

parsed<http_call> get_versions(route_request& request) {
  const auto& target = request.target;
  if (auto valid = check_parameters(target, {"key", "before", "limit", "keys_only", "consistency"}); !valid)
    return std::move(valid).response();
  versions_query query;
  query.key = target.parameter("key").value_or("");
  if (query.key.empty()) return problem(problems::bad_key, "key is required, and must not be empty");
  if (query.key.size() > request.options.bounds.key_bytes_max)
    return problem(problems::uri_too_long,
                   describe_excess("the key", query.key.size(), request.options.bounds.key_bytes_max));
  if (const auto before = target.parameter("before")) {
    const auto number = parse_u64(*before);
    if (!number)
      return problem(problems::bad_parameter, "\"before\" must be a revision, which is an integer");
    query.before = revision_t{*number};
  }
  auto limit = read_limit(request);
  if (!limit) return std::move(limit).response();
  auto keys_only = read_flag(target, "keys_only");
  if (!keys_only) return std::move(keys_only).response();
  auto mode = read_mode(target);
  if (!mode) return std::move(mode).response();
  query.limit = *limit;
  query.bytes_max = request.options.range_bytes_max;
  query.keys_only = *keys_only;
  versions_answer answer{query.key, *keys_only};
  return http_call{read_request{std::move(query), *mode}, request.options.timeout_ms, std::move(answer)};
}

constexpr route version_table[]{{http_method::get, "/v1/versions", route_family::range, get_versions}};

} // namespace

constinit const route_table version_routes{version_table};

} // namespace troupe::net
