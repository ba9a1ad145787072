// GET /v1/watch: the changes of some keys, as one answer or as a stream of server-sent events.

#include "net/rest/watch.hpp"

#include "config/units.hpp"
#include "formats/json/media_types.hpp"
#include "formats/json/text.hpp"
#include "net/frontend/watch_sink.hpp"
#include "net/http/problems.hpp"
#include "net/rest/parameters.hpp"
#include "net/rest/responses.hpp"
#include "net/rest/watch_text.hpp"

#include <algorithm>
#include <chrono>

namespace troupe::net {

namespace {

using namespace api;

constexpr std::chrono::minutes wait_max{10};
/// The node answers when the time is over, with what it has. It needs a moment to have anything.
constexpr std::uint32_t shortest_wait_ms = 100;

http_response render_compacted(const watch_result& result) {
  const auto now = result.revision;
  auto detail = (result.detail.empty() ? "the requested changes have been compacted" : result.detail) +
                ": list the keys at revision ";
  append_number(detail, now.value);
  append_field(detail, ", and watch from ", now.value + 1);
  return problem(problems::compacted, detail, {}, [&](json_writer& out) { out.add("revision", now.value); });
}

http_response render_refused(const watch_result& result) {
  if (result.code == watch_outcome::compacted) return render_compacted(result);
  return problem(problems::bad_parameter, "filter: " + result.detail);
}

struct watch_answer {
  watch_view view;
  std::optional<revision_t> from;

  http_response render(const watch_result& result) const {
    if (result.code != watch_outcome::ok) return render_refused(result);
    const auto until = watched_until(from, result);
    auto body = json_object([&](json_writer& out) {
      out.add("revision", until.value);
      out.objects("events", result.events ? std::span{*result.events} : std::span<const revision_events>{},
                  [&](auto& one) { add_events(out, view, one); });
    });
    return json_response(200, std::move(body), revision_header(until));
  }
};

/// The gateway writes the events behind this head.
struct stream_answer {
  http_response render(const watch_result& result) const {
    if (result.code != watch_outcome::ok) return render_refused(result);
    // nginx would keep events back until they fill its buffer.
    return {200, "text/event-stream", "X-Accel-Buffering: no\r\n", {}};
  }
};

parsed<void> read_keys(const http_target& target, watch_request& watch) {
  const auto key = target.parameter("key");
  const auto prefix = target.parameter("prefix");
  if (bool(key) == bool(prefix))
    return problem(problems::bad_parameter, "give either key or prefix; an empty prefix matches all keys");
  if (prefix) {
    narrow_to_prefix(watch.start, watch.end, *prefix);
    return {};
  }
  if (key->empty()) return problem(problems::bad_key, "the key must not be empty");
  watch.start = *key;
  watch.end = watch.start + '\0'; // the smallest key after it
  return {};
}

/// A browser that connects again repeats the address and adds the last id that it has seen.
parsed<std::optional<revision_t>> read_from(const route_request& request) {
  if (const auto& last = request.http.last_event_id) {
    const auto seen = parse_u64(*last);
    if (!seen || *seen == UINT64_MAX)
      return problem(problems::bad_header, "Last-Event-ID must be the id of an event, which is a revision");
    return revision_t{*seen + 1};
  }
  const auto given = request.target.parameter("from_revision");
  if (!given) return std::nullopt;
  const auto from = parse_u64(*given);
  if (!from || *from == 0)
    return problem(problems::bad_parameter, "from_revision must be a positive integer");
  return revision_t{*from};
}

/// None: the answer is a stream.
parsed<std::optional<std::chrono::milliseconds>> read_wait(const http_target& target) {
  const auto given = target.parameter("wait");
  if (!given) return std::nullopt;
  const auto wait = config::parse_duration(*given);
  if (!wait) return problem(problems::bad_parameter, "wait is invalid: " + wait.error().detail);
  if (*wait > wait_max) return problem(problems::bad_parameter, "wait must be at most 10m");
  return *wait;
}

parsed<http_call> get_watch(route_request& request) {
  const auto& target = request.target;
  if (auto valid = check_parameters(
          target, {"key", "prefix", "from_revision", "filter", "values", "previous", "wait"});
      !valid)
    return std::move(valid).response();
  watch_request watch;
  if (auto keys = read_keys(target, watch); !keys) return std::move(keys).response();
  auto from = read_from(request);
  if (!from) return std::move(from).response();
  auto values = read_flag(target, "values", true);
  if (!values) return std::move(values).response();
  auto previous = read_flag(target, "previous");
  if (!previous) return std::move(previous).response();
  auto wait = read_wait(target);
  if (!wait) return std::move(wait).response();

  watch.from = *from;
  watch.filter = target.parameter("filter").value_or("");
  watch.values = *values;
  watch.previous = *previous;
  watch.wait = *wait && (*wait)->count() > 0;
  const auto timeout_ms = watch.wait
                              ? std::max(shortest_wait_ms, static_cast<std::uint32_t>((*wait)->count()))
                              : request.options.timeout_ms;
  if (*wait) {
    watch_answer answer{watch_view{watch}, watch.from};
    return http_call{std::move(watch), timeout_ms, std::move(answer)};
  }
  auto stream = std::make_unique<watch_request>(watch);
  return http_call{std::move(watch), timeout_ms, stream_answer{}, std::move(stream)};
}

constexpr route watch_table[]{{http_method::get, "/v1/watch", route_family::watch, get_watch}};

} // namespace

constinit const route_table watch_routes{watch_table};

std::optional<std::uint64_t> resumed_watch(const http_request& request) {
  if (request.method != http_method::get || !request.last_event_id || !request.accept) return std::nullopt;
  bool accepts_stream = false;
  each_part(*request.accept,
            [&](std::string_view type) { accepts_stream |= essence(type) == "text/event-stream"; });
  const auto target = parse_target(request.target);
  if (!accepts_stream || !target || target->parameter("wait")) return std::nullopt;
  if (find_route(request.method, target->segments).family != route_family::watch) return std::nullopt;
  return parse_u64(*request.last_event_id);
}

} // namespace troupe::net
