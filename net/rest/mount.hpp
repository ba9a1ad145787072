#pragma once

// troupe's own routes on the HTTP port: passes what http_api has translated to the front end, and its answers
// back. For the thread of the event loop.

#include "net/frontend/recent_metrics.hpp"
#include "net/http/gateway.hpp"
#include "net/rest/api.hpp"
#include "net/rest/job_runner.hpp"

namespace troupe::net {

/// Mount it first: it answers every request that no later mount serves.
class rest_mount final : public http_mount, private http_stream_handler {
public:
  /// It sets metrics_text and recent_metrics of the options.
  rest_mount(frontend& front, http_gateway& gateway, api_options options);

  std::optional<route_family> serves(const http_request&) const override { return route_family::unknown; }
  bool checks_requests() const override { return true; }
  void on_request(http_request&& request, const http_exchange& unrouted) override;
  void on_upload(const http_request& header, std::uint64_t length, const http_exchange& unrouted) override;
  std::optional<std::uint64_t> resumed_event(const http_request& request) const override;
  void start() override { sample_metrics(); }
  void drain() override { jobs_.drain(); }
  void close() override;

private:
  class event_stream;
  struct waiting_watch {
    request_id id = 0;
    http_exchange exchange;
  };

  void on_stream_taken(std::uint64_t id) override { front_.resume_watch(id); }
  void on_stream_ended(std::uint64_t id) override { front_.cancel_watch(id); }

  /// The timeout of the request counts from `parsed_at`.
  void pass_on(translation&& translated, const http_exchange& unrouted,
               frontend::clock::time_point parsed_at);
  request_id submit(http_call&& call, const http_exchange& exchange, frontend::clock::time_point parsed_at);
  void render_aside(const http_exchange& exchange, answer_renderer&& renderer, answer_body& body);
  void submit_password(http_call&& call, const http_exchange& exchange);
  request_id submit_stream(http_call&& call, const http_exchange& exchange);
  void begin_events(const http_exchange& exchange, watch_call&& call, const watch_result& first,
                    http_response&& head);
  void end_abandoned_watches();
  void sample_metrics();

  frontend& front_;
  http_gateway& gateway_;
  recent_metrics recent_;
  frontend::clock::time_point sampled_at_;
  timer sample_timer_;
  http_api api_;
  job_runner jobs_{front_, gateway_, api_.options()};
  std::vector<waiting_watch> watches_; ///< those that are open, and those of the last second
  timer abandoned_timer_;              ///< null while there are none
};

} // namespace troupe::net
