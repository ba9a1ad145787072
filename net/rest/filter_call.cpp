// Reads POST /v1/search/delete and /v1/search/patch.

#include "base/checksum.hpp"
#include "base/json_cursor.hpp"
#include "formats/json/members.hpp"
#include "formats/json/search_call.hpp"
#include "formats/json/text.hpp"
#include "net/http/problems.hpp"
#include "net/rest/body.hpp"
#include "net/rest/charset.hpp"
#include "net/rest/cursor.hpp"
#include "net/rest/filter_job.hpp"
#include "net/rest/values.hpp"

namespace troupe::net {

namespace {

/// However short its `timeout`, a change waits so long for each search and write.
constexpr std::uint32_t filter_wait_ms_min = 1'000;

/// Replaces the member "patch" by 0, and returns its bytes. read_json() would not keep them, and gives a
/// meaning to members such as "vector".
std::string take_patch(http_request& http) {
  if (auto converted = api::json_from_latin1(http.content_type.value_or(""), http.body))
    http.body = *std::move(converted);
  json_cursor in{without_byte_order_mark(http.body)};
  std::string_view found;
  in.blanks();
  in.elements([&] {
    const auto name = in.name();
    const auto value = in.value();
    if (!in.failed() && unescaped(name) == "patch") found = value;
    return true;
  });
  if (!in.finish() || found.empty()) return {};
  std::string patch{found};
  http.body.replace(static_cast<std::size_t>(found.data() - http.body.data()), found.size(), "0");
  return patch;
}

/// `patch` is empty if the body has none.
result<filter_call> read_filter_call(json_node& root, bool patches, const std::string& patch) {
  constexpr std::array<std::string_view, 9> names{
      "patch", "dry_run", "strict", "until_revision", "collection", "prefix", "filter", "timeout", "cursor"};
  const auto found = members(root, names, "the body");
  if (!found) return found.error();
  if (!patches && (*found)[0] != nullptr) return wrong("patch", "it belongs to /v1/search/patch");
  if (const auto bad = patches ? problem_of_filter_patch(patch) : ""; !bad.empty())
    return wrong("the body", bad);
  for (const std::size_t flag : {1U, 2U})
    if ((*found)[flag] != nullptr && (*found)[flag]->tag != json_node::kind::boolean)
      return wrong(std::string{names[flag]}, "must be true or false");
  const bool dry_run = (*found)[1] != nullptr && (*found)[1]->truth;
  const bool strict = (*found)[2] == nullptr || (*found)[2]->truth;
  const auto* bound = (*found)[3];
  const auto until =
      bound != nullptr && bound->tag == json_node::kind::number ? parse_u64(bound->text).value_or(0) : 0;
  if (bound != nullptr && until == 0) return wrong("until_revision", "must be a revision, from 1 on");
  // The others are as in a search.
  json_node others;
  others.tag = json_node::kind::object;
  for (std::size_t i = 4; i < names.size(); ++i) {
    if ((*found)[i] == nullptr) continue;
    others.names.emplace_back(names[i]);
    others.children.push_back(std::move(*(*found)[i]));
  }
  search_call read;
  if (auto valid = read_search(others, read); !valid) return valid.error();
  const auto& s = read.search;
  // That is what a variable without a value leaves, and the other one alone would change more than was meant.
  if (((*found)[4] != nullptr && s.collection.empty()) || ((*found)[5] != nullptr && s.prefix.empty()))
    return wrong("the body", "collection and prefix must not be empty; leave one of them out");
  filter_call call{{{s.collection, s.prefix, s.filter, dry_run, strict}}, read.timeout_ms};
  if (until != 0) call.change.selected.until = revision_t{until};
  if (patches) call.change.patch = blob{patch};
  call.check = range_check(s.collection + '/' + s.prefix, s.filter, dry_run) ^
               crc32c((strict ? "strict" + patch : patch) + (until != 0 ? std::to_string(until) : ""));
  if (s.cursor.empty()) return call;
  auto cursor = read_cursor(s.cursor);
  if (!cursor || cursor->check != call.check) return wrong("cursor", "it is not from an answer to this body");
  call.change.progress.next_key = std::move(cursor->start);
  call.change.progress.is_checked = !cursor->reverse;
  call.change.progress.now_ms = static_cast<std::int64_t>(cursor->revision.value);
  return call;
}

template <bool Patches>
parsed<http_call> post_filter_change(route_request& request) {
  const auto& options = request.options;
  if (request.http.idempotency_key)
    return problem(problems::bad_header, "a change by filter takes no Idempotency-Key: a repetition concerns "
                                         "the values that match then");
  const auto patch = take_patch(request.http);
  auto root = api::read_body(request, {});
  if (!root) return std::move(root).response();
  auto call = read_filter_call(*root, Patches, patch);
  if (!call) return problem(problems::bad_body, call.error().detail);
  if (Patches)
    if (auto valid = api::check_value(media_type::json, patch, options.json_depth_max); !valid)
      return std::move(valid).response();
  auto& bytes_max = call->change.batch_bytes_max;
  bytes_max = std::min<std::size_t>(bytes_max, options.bounds.command_bytes_max / 2);
  const auto wait_ms =
      call->timeout_ms == 0 ? options.timeout_ms : std::max(call->timeout_ms, filter_wait_ms_min);
  return http_call{.body = {},
                   .timeout_ms = wait_ms,
                   .renderer = {},
                   .change = std::make_shared<filter_call>(*std::move(call))};
}

constexpr route filter_table[]{
    {http_method::post, "/v1/search/delete", route_family::bulk, post_filter_change<false>},
    {http_method::post, "/v1/search/patch", route_family::bulk, post_filter_change<true>},
};

} // namespace

constinit const route_table filter_routes{filter_table};

} // namespace troupe::net
