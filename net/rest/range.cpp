// GET /v1/kv: pages of a range of keys, all at one revision, their number, or their directories.
// DELETE /v1/kv: deletes a range at one revision.

#include "base/ascii.hpp"
#include "formats/json/documents.hpp"
#include "formats/json/text.hpp"
#include "net/http/problems.hpp"
#include "net/rest/cursor.hpp"
#include "net/rest/parameters.hpp"
#include "net/rest/responses.hpp"
#include "net/rest/write_call.hpp"

#include <algorithm>

namespace troupe::net {

namespace {

using namespace api;

/// Begins the cursor of a listing with a delimiter. Base64url has no dot.
constexpr std::string_view directory_cursor_mark = "d.";
constexpr std::string_view matches_cursor_mark = "c.";

/// The keys that the parameters prefix, start, end and reverse select.
struct requested_range {
  std::string start;
  std::string end;
  bool reverse = false;
  bool named = false; ///< at least one of these parameters was given
};

parsed<requested_range> read_range(const http_target& target) {
  const auto prefix = target.parameter("prefix");
  const auto start = target.parameter("start");
  const auto end = target.parameter("end");
  auto reverse = read_flag(target, "reverse");
  if (!reverse) return std::move(reverse).response();
  requested_range range{std::string{start.value_or("")}, std::string{end.value_or("")}, *reverse, false};
  range.named = prefix || start || end || target.parameter("reverse");
  if (end && end->empty())
    return problem(problems::bad_parameter, "end must not be empty; omit it for no upper bound");
  if (end && range.start > range.end) return problem(problems::bad_parameter, "start comes after end");
  if (prefix) narrow_to_prefix(range.start, range.end, *prefix);
  return range;
}

/// Replaces range, check and revision by those of a cursor. A request may repeat the parameters of the first
/// page, but not change them.
parsed<void> continue_from(std::string_view text, requested_range& range, std::uint32_t& check,
                           std::optional<revision_t>& at) {
  if (text.starts_with(directory_cursor_mark))
    return problem(problems::bad_parameter, "this cursor needs the delimiter and range of its first page");
  if (text.starts_with(matches_cursor_mark))
    return problem(problems::bad_parameter, "this cursor needs the parameter contains of its first page");
  auto cursor = read_cursor(text);
  if (!cursor) return problem(problems::bad_parameter, "this is not a valid cursor of a range");
  if (range.named && check != cursor->check)
    return problem(problems::bad_parameter,
                   "this cursor belongs to another range; send the same parameters or none");
  if (at && *at != cursor->revision)
    return problem(problems::bad_parameter,
                   "this cursor belongs to another revision; leave the revision out");
  // A gateway may have added the prefix to confine its caller, who can make any cursor.
  const bool ends_within = range.end.empty() || (!cursor->end.empty() && cursor->end <= range.end);
  if (range.named && !(cursor->start >= range.start && ends_within))
    return problem(problems::bad_parameter, "this cursor reaches beyond the range of the request");
  range = {std::move(cursor->start), std::move(cursor->end), cursor->reverse, true};
  check = cursor->check;
  at = cursor->revision;
  return {};
}

/// more() adds the members between "items" and "revision".
template <class More>
http_response page_response(const query_result& result, bool keys_only, vector_format format, More more) {
  auto body = json_object([&](json_writer& out) {
    out.member("items").array([&] {
      for (std::size_t i = 0; i < result.items.size(); ++i)
        out.object([&] {
          add_item(out, result.items[i], keys_only, result.end_of(i), result.vectors_of(i), format);
        });
    });
    more(out);
    out.add("revision", result.revision.value);
  });
  return json_response(200, std::move(body), revision_header(result.revision));
}

struct range_answer {
  std::string start; ///< of this page
  std::string end;
  std::uint32_t check; ///< range_check() of the first page, for the next cursor
  bool keys_only;
  bool reverse;
  vector_format format;

  std::string cursor_after(const std::string& last, revision_t revision) const {
    range_cursor next{revision, start, end, reverse, check};
    if (reverse)
      next.end = last;
    else
      next.start = last + '\0'; // the smallest key after it
    return write_cursor(next);
  }

  http_response render(const query_result& result) const {
    if (result.code != query_outcome::ok) return render_query_refused(result);
    std::optional<std::string> cursor;
    if (result.more && !result.items.empty()) cursor = cursor_after(result.items.back().key, result.revision);
    return page_response(result, keys_only, format, [&](json_writer& out) {
      out.add("cursor", cursor);
      if (result.count) out.add("count", *result.count);
    });
  }
};

/// Of the keys on one page of a range, those that contain a text.
struct matches_answer {
  struct wanted {
    range_answer page;
    std::string part;
    std::uint32_t limit;
  };
  std::unique_ptr<const wanted> asked;

  http_response render(const query_result& result) const {
    if (result.code != query_outcome::ok) return render_query_refused(result);
    const auto& [page, part, limit] = *asked;
    const auto is_same = [](char a, char b) { return ascii::to_lower(a) == ascii::to_lower(b); };
    std::vector<std::size_t> found;
    std::size_t read = 0;
    for (; read < result.items.size() && found.size() < limit; ++read)
      if (const auto& key = result.items[read].key;
          std::search(key.begin(), key.end(), part.begin(), part.end(), is_same) != key.end())
        found.push_back(read);
    std::optional<std::string> cursor;
    if (read > 0 && (result.more || read < result.items.size()))
      cursor =
          std::string{matches_cursor_mark} + page.cursor_after(result.items[read - 1].key, result.revision);
    const bool keys_only = page.keys_only;
    auto body = json_object([&](json_writer& out) {
      out.objects("items", found, [&](std::size_t i) {
        add_item(out, result.items[i], keys_only, result.end_of(i), result.vectors_of(i), asked->page.format);
      });
      out.add("cursor", cursor).add("revision", result.revision.value);
    });
    return json_response(200, std::move(body), revision_header(result.revision));
  }
};

/// Reads the largest page that the node allows, whatever the limit of matches is.
parsed<http_call> get_matches(const route_request& request, range_query query, range_answer page,
                              consistency mode) {
  const std::string part{*request.target.parameter("contains")};
  if (part.empty()) return problem(problems::bad_parameter, "contains must not be empty");
  if (query.count != count_mode::none || request.target.parameter("delimiter"))
    return problem(problems::bad_parameter, "contains cannot be combined with count or delimiter");
  const auto limit = std::exchange(query.limit, request.options.range_limit_max);
  return http_call{read_request{std::move(query), mode}, request.options.timeout_ms,
                   matches_answer{std::make_unique<const matches_answer::wanted>(
                       matches_answer::wanted{std::move(page), part, limit})}};
}

struct count_answer {
  http_response render(const query_result& result) const {
    if (result.code != query_outcome::ok) return render_query_refused(result);
    return json_response(200, count_document(result.count.value(), result.revision),
                         revision_header(result.revision));
  }
};

parsed<count_mode> read_count(const http_target& target) {
  auto wanted = read_flag(target, "count");
  if (!wanted) return std::move(wanted).response();
  if (!*wanted) return count_mode::none;
  return target.parameter("limit") || target.parameter("cursor") ? count_mode::with_items : count_mode::only;
}

struct directories_answer {
  std::uint32_t check;
  bool keys_only;

  http_response render(const query_result& result) const {
    std::optional<std::string> cursor;
    if (result.more)
      cursor = std::string{directory_cursor_mark} + write_cursor({{}, result.next_start, {}, false, check});
    return page_response(result, keys_only, {}, [&](json_writer& out) {
      out.objects("directories", result.directories,
                  [&](auto& one) { out.add("prefix", json_bytes{one.prefix}).add("count", one.keys); });
      out.add("cursor", cursor);
    });
  }
};

/// `page`: what the request would read without the delimiter and the cursor.
parsed<http_call> get_directories(const route_request& request, range_query page, consistency mode) {
  const auto& target = request.target;
  const std::string delimiter{*target.parameter("delimiter")};
  const std::string prefix{target.parameter("prefix").value_or("")};
  if (delimiter.empty()) return problem(problems::bad_parameter, "delimiter must not be empty");
  if (page.at || page.reverse || page.count != count_mode::none)
    return problem(problems::bad_parameter, "delimiter cannot be combined with revision, reverse or count");
  if (page.vectors) return problem(problems::bad_parameter, "delimiter cannot be combined with vectors");
  const auto check = range_check(page.start, page.end, false) ^ range_check(prefix, delimiter, true);
  if (const auto text = target.parameter("cursor")) {
    const auto cursor = text->starts_with(directory_cursor_mark)
                            ? read_cursor(text->substr(directory_cursor_mark.size()))
                            : std::nullopt;
    if (!cursor || cursor->check != check)
      return problem(problems::bad_parameter, "this cursor belongs to another range or delimiter");
    page.start = std::max(page.start, cursor->start);
  }
  directory_query query{std::move(page.start),
                        std::move(page.end),
                        static_cast<std::uint32_t>(prefix.size()),
                        delimiter,
                        page.limit,
                        page.bytes_max,
                        page.keys_only};
  return http_call{read_request{std::move(query), mode}, request.options.timeout_ms,
                   directories_answer{check, page.keys_only}};
}

parsed<http_call> get_range(route_request& request) {
  const auto& target = request.target;
  // A single "key" selects another route (net/rest/api.cpp).
  if (auto valid = check_parameters(target, {"key", "prefix", "start", "end", "limit", "cursor", "keys_only",
                                             "reverse", "count", "delimiter", "consistency", "revision",
                                             "vectors", "vector_format", "contains"});
      !valid)
    return std::move(valid).response();
  auto range = read_range(target);
  if (!range) return std::move(range).response();
  auto limit = read_limit(request);
  if (!limit) return std::move(limit).response();
  auto keys_only = read_flag(target, "keys_only");
  if (!keys_only) return std::move(keys_only).response();
  auto count = read_count(target);
  if (!count) return std::move(count).response();
  auto vectors = read_flag(target, "vectors");
  if (!vectors) return std::move(vectors).response();
  auto format = read_vector_format(target);
  if (!format) return std::move(format).response();
  if (*vectors && *count == count_mode::only)
    return problem(problems::bad_parameter,
                   "a count alone has no vectors; give a limit for a page with its count");
  auto mode = read_mode(target);
  if (!mode) return std::move(mode).response();
  auto at = read_revision(target);
  if (!at) return std::move(at).response();

  auto check = range_check(range->start, range->end, range->reverse);
  const bool has_delimiter = target.parameter("delimiter").has_value();
  const bool has_part = target.parameter("contains").has_value();
  if (auto cursor = target.parameter("cursor"); cursor && !has_delimiter) {
    if (has_part && cursor->starts_with(matches_cursor_mark))
      cursor->remove_prefix(matches_cursor_mark.size());
    if (auto valid = continue_from(*cursor, *range, check, *at); !valid) return std::move(valid).response();
  }

  range_answer answer{range->start, range->end, check, *keys_only, range->reverse, *format};
  range_query query;
  query.start = std::move(range->start);
  query.end = std::move(range->end);
  query.limit = *limit;
  query.bytes_max = request.options.range_bytes_max;
  query.keys_only = *keys_only;
  query.reverse = range->reverse;
  query.at = *at;
  query.continues = *at && !target.parameter("revision");
  query.count = *count;
  query.vectors = *vectors;
  if (has_part) return get_matches(request, std::move(query), std::move(answer), *mode);
  if (has_delimiter) return get_directories(request, std::move(query), *mode);
  if (*count == count_mode::only)
    return http_call{read_request{std::move(query), *mode}, request.options.timeout_ms, count_answer{}};
  return http_call{read_request{std::move(query), *mode}, request.options.timeout_ms, std::move(answer)};
}

struct delete_range_answer {
  http_response render(const command_result& result) const {
    return write_response(result, delete_range_document(result));
  }
};

parsed<http_call> delete_range(route_request& request) {
  const auto& target = request.target;
  // A single "key" selects another route (net/rest/api.cpp).
  if (auto valid = check_parameters(target, {"key", "prefix", "start", "end", "all", "previous"}); !valid)
    return std::move(valid).response();
  if (request.http.if_match || request.http.if_none_match)
    return problem(problems::bad_header, "If-Match and If-None-Match are for one key, not for a range");
  auto all = read_flag(target, "all");
  if (!all) return std::move(all).response();
  auto previous = read_flag(target, "previous");
  if (!previous) return std::move(previous).response();
  const auto bound = [&](std::string_view name) {
    return std::optional<std::string>{target.parameter(name)};
  };
  auto deletion = deletion_of({bound("prefix"), bound("start"), bound("end"), *all});
  if (!deletion) return problem(problems::bad_parameter, deletion.error().detail);
  deletion->previous = *previous;
  transaction write;
  write.success.emplace_back(std::move(*deletion));
  return write_call(request, std::move(write), delete_range_answer{});
}

constexpr route range_table[]{{http_method::get, "/v1/kv", route_family::range, get_range},
                              {http_method::del, "/v1/kv", route_family::range, delete_range}};

} // namespace

constinit const route_table range_routes{range_table};

} // namespace troupe::net
