#include "net/rest/mount.hpp"

#include "command/answer_size.hpp"
#include "net/http/problems.hpp"
#include "net/rest/responses.hpp"
#include "net/rest/routes.hpp"
#include "net/rest/watch.hpp"
#include "net/rest/watch_text.hpp"

#include <prometheus/registry.h>

namespace troupe::net {

namespace {

constexpr std::chrono::seconds abandoned_interval{1};

api_options with_metrics(api_options options, frontend& front, const recent_metrics& recent) {
  options.recent_metrics = [&recent](std::int64_t after_ms) { return recent.document(after_ms); };
  options.metrics_text = [&front] { return front.metrics_text(); };
  return options;
}

/// A single value, and the part of a backup, are mostly sent as they are.
bool takes_long_to_render(const answer_body& body) {
  const auto* page = std::get_if<query_result>(&body);
  const auto* write = std::get_if<command_result>(&body);
  const bool is_one = (page && page->items.size() + page->directories.size() + page->leases.size() <= 1) ||
                      (write && write->results.empty()) || std::holds_alternative<backup_part>(body);
  return !is_one && estimate_size(body).total() >= frontend::large_answer_bytes;
}

} // namespace

/// The response to GET /v1/watch without `wait`: server-sent events.
class rest_mount::event_stream final : public watch_sink {
public:
  event_stream(rest_mount& mount, request_token token, watch_view view)
      : mount_(mount), gateway_(mount.gateway_), token_(token), view_(view) {}

  http_body text_of(watch_update&& update) {
    if (!update.changes) return watch_mark_text(update.until);
    gateway_.metrics().count_watch_events(update.revisions);
    return std::move(update.changes);
  }

  std::string render(const std::vector<revision_events>& events) const override {
    return watch_events_text(view_, events);
  }
  std::uint32_t form() const override { return (view_.values ? 1 : 0) | (view_.previous ? 2 : 0); }
  void on_update(watch_id, watch_update&& update) override {
    gateway_.server().stream(token_, text_of(std::move(update)));
  }
  void on_end(watch_id id, const answer_body& why) override {
    mount_.seated_.erase(id);
    gateway_.server().end_stream(token_, watch_end_text(why));
  }

private:
  rest_mount& mount_;
  http_gateway& gateway_;
  request_token token_;
  watch_view view_;
};

rest_mount::rest_mount(frontend& front, http_gateway& gateway, api_options options)
    : front_(front), gateway_(gateway), api_(with_metrics(std::move(options), front, recent_)) {
  for (const auto* table : routes())
    for (const auto& route : *table)
      gateway.metrics().expect(route.family, route.method);
}

void rest_mount::close() {
  jobs_.close();
  abandoned_timer_.reset();
  sample_timer_.reset();
}

std::optional<std::uint64_t> rest_mount::resumed_event(const http_request& request) const {
  return resumed_watch(request);
}

void rest_mount::on_request(http_request&& request, const http_exchange& unrouted) {
  // An upload is parsed by its job.
  if (request.body.size() < frontend::large_body_bytes || request.upload_share)
    return pass_on(api_.translate(std::move(request), front_.cluster()), unrouted, unrouted.since);
  auto described = describe(request);
  const auto translated = std::make_shared<std::optional<translation>>();
  front_.convert(
      conversion::parsing, std::move(described),
      [this, translated, request = std::move(request), cluster = front_.cluster()]() mutable {
        translated->emplace(api_.translate(std::move(request), cluster));
      },
      [this, translated, unrouted] {
        pass_on(std::move(translated->value()), unrouted, frontend::clock::now());
      });
}

void rest_mount::pass_on(translation&& translated, const http_exchange& unrouted,
                         frontend::clock::time_point parsed_at) {
  auto exchange = unrouted;
  exchange.family = translated.family;
  if (!translated.call) return gateway_.respond(exchange, std::move(translated.call).response());
  auto& call = *translated.call;
  if (call.file || call.change) return jobs_.start(std::move(call), exchange);
  if (call.password) return submit_password(std::move(call), exchange);
  if (exchange.family == route_family::watch) return submit_watch(std::move(call), exchange);
  front_.submit({0, call.timeout_ms, std::move(call.body), std::move(call.from)}, {parsed_at},
                [this, exchange, renderer = std::move(call.renderer)](answer_body& body) mutable {
                  respond(exchange, std::move(renderer), body);
                });
}

void rest_mount::on_upload(const http_request& header, std::uint64_t length, const http_exchange& unrouted) {
  auto translated = api_.translate(http_request{header}, front_.cluster());
  auto exchange = unrouted;
  exchange.family = translated.family;
  if (!translated.call) return gateway_.turn_away(exchange, std::move(translated.call).response());
  jobs_.admit(*std::move(translated.call), length, exchange);
}

void rest_mount::respond(const http_exchange& exchange, answer_renderer&& renderer, answer_body& body) {
  if (takes_long_to_render(body)) return render_aside(exchange, std::move(renderer), body);
  gateway_.respond(exchange, renderer.render(body), renderer.key());
}

void rest_mount::render_aside(const http_exchange& exchange, answer_renderer&& renderer, answer_body& body) {
  struct rendering {
    answer_renderer renderer;
    answer_body body;
    http_response response = {};
  };
  const auto bytes = estimate_size(body).content;
  const auto job = std::make_shared<rendering>(rendering{std::move(renderer), std::move(body)});
  front_.convert(
      conversion::rendering,
      "the answer to " + std::string{to_string(exchange.method)} + " " +
          std::string{to_string(exchange.family)},
      [job] { job->response = job->renderer.render(std::exchange(job->body, {})); },
      [this, exchange, job, charge = front_.budget()->charge(bytes)] {
        gateway_.respond(exchange, std::move(job->response), job->renderer.key());
      });
}

void rest_mount::submit_password(http_call&& call, const http_exchange& exchange) {
  auto reply = [this, exchange, renderer = std::make_shared<answer_renderer>(std::move(call.renderer))](
                   const password_result& result) {
    if (!result.too_many_guesses) return gateway_.respond(exchange, renderer->render(result.body));
    const auto& why = std::get<refusal>(result.body);
    gateway_.respond(exchange, unavailable(problems::too_many_guesses, why.detail, why.retry_after_ms));
  };
  if (auto* login = std::get_if<login_request>(call.password.get())) {
    login->guard = call.from.guard;
    return front_.login(std::move(*login), gateway_.server().client_address(exchange.token), call.timeout_ms,
                        std::move(reply));
  }
  front_.set_password(std::get<password_change>(std::move(*call.password)), call.from, call.timeout_ms,
                      std::move(reply));
}

void rest_mount::submit_watch(http_call&& call, const http_exchange& exchange) {
  // The node is about to refuse a caller without a party, which must not displace anybody.
  const auto party = front_.party_of(call.from);
  const auto seat = party ? seats_.take(*party) : std::make_shared<watch_seats::seat>();
  if (!seat) return gateway_.respond(exchange, api::render_refusal(too_many_watches()));
  request first{0, call.timeout_ms, std::move(call.body), call.from};
  const auto id = front_.submit(
      std::move(first), {exchange.since},
      [this, exchange, seat, open = std::make_unique<http_call>(std::move(call))](answer_body& body) {
        if (!open->stream) return respond(exchange, std::move(open->renderer), body);
        auto head = open->renderer.render(body);
        if (head.status != 200) return gateway_.respond(exchange, std::move(head));
        begin_events(exchange, {std::move(*open->stream), open->from}, std::get<watch_result>(body),
                     std::move(head), seat);
      });
  seat->displace = [this, id, exchange] {
    if (front_.cancel(id)) gateway_.respond(exchange, api::render_refusal(too_many_watches()));
  };
  watches_.push_back({id, exchange});
  if (!abandoned_timer_)
    abandoned_timer_ = front_.after(abandoned_interval, [this] { end_abandoned_watches(); });
}

void rest_mount::begin_events(const http_exchange& exchange, watch_call&& call, const watch_result& first,
                              http_response&& head, std::shared_ptr<watch_seats::seat> seat) {
  const auto events = std::make_shared<event_stream>(*this, exchange.token, watch_view{call.wanted});
  auto begun = front_.watch(std::move(call), first, events);
  if (!begun) return gateway_.respond(exchange, api::render_refusal(too_many_watches()));
  seat->displace = [this, id = begun->id] { front_.displace_watch(id); };
  seated_.emplace(begun->id, std::move(seat));
  head.body = events->text_of(std::move(begun->first));
  if (!gateway_.begin_stream(exchange, std::move(head), *this, begun->id)) on_stream_ended(begun->id);
}

void rest_mount::end_abandoned_watches() {
  const auto now = frontend::clock::now();
  std::erase_if(watches_, [this](const waiting_watch& one) { return !front_.is_open(one.id); });
  for (const auto& one : watches_)
    if (now - one.exchange.since > abandoned_interval &&
        gateway_.server().client_has_closed(one.exchange.token) && front_.cancel(one.id))
      gateway_.respond(one.exchange,
                       problem(problems::request_timeout,
                               "a watch ends when the client closes its side of the connection"));
  if (watches_.empty()) return abandoned_timer_.reset();
  abandoned_timer_ = front_.after(abandoned_interval, [this] { end_abandoned_watches(); });
}

void rest_mount::sample_metrics() {
  const auto now = frontend::clock::now();
  const auto wall = std::chrono::system_clock::now().time_since_epoch();
  recent_.add(front_.registry().Collect(),
              std::chrono::duration_cast<std::chrono::milliseconds>(wall).count(), now - sampled_at_);
  sampled_at_ = now;
  sample_timer_ = front_.after(recent_metrics::interval, [this] { sample_metrics(); });
}

} // namespace troupe::net
