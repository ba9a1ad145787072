#pragma once

// troupe's own routes on the HTTP port: passes what http_api has translated to the front end, and its answers
// back. For the thread of the event loop.

#include "net/frontend/recent_metrics.hpp"
#include "net/http/gateway.hpp"
#include "net/rest/api.hpp"
#include "net/rest/job_runner.hpp"
#include "net/rest/watch_seats.hpp"

namespace troupe::net {

/// Serves the REST API. Mount it first: it answers every request that no later mount serves.
class rest_mount final : public http_mount, private http_stream_handler {
public:
  /// Replaces metrics_text and recent_metrics of the options with functions of its own.
  rest_mount(frontend& front, http_gateway& gateway, api_options options);

  /// Accepts every request. Its route family is found later, by the translation.
  std::optional<route_family> serves(const http_request&) const override { return route_family::unknown; }
  /// Returns true, because http_api::translate() makes the checks of check_request() once it knows the route.
  bool checks_requests() const override { return true; }
  /// Translates the request and passes it on. A large body is parsed on the parsing thread, unless it is an
  /// upload. `unrouted` is the exchange before its route family is known.
  void on_request(http_request&& request, const http_exchange& unrouted) override;
  /// Checks the header of an import, and lets the job_runner decide whether its body is read. `length` is the
  /// size of the body, or 0 if it is not known.
  void on_upload(const http_request& header, std::uint64_t length, const http_exchange& unrouted) override;
  /// Returns the Last-Event-ID of an EventSource that reconnects to a watch, and otherwise nothing.
  std::optional<std::uint64_t> resumed_event(const http_request& request) const override;
  void start() override { sample_metrics(); }
  void drain() override { jobs_.drain(); }
  /// Ends the running jobs without a response, blocks until their threads have ended, and stops both timers.
  void close() override;

private:
  /// The watch_sink that writes a watch as server-sent events.
  class event_stream;
  /// A request to GET /v1/watch that was submitted to the node: a long poll, or the first request of a
  /// stream.
  struct waiting_watch {
    request_id id = 0;
    http_exchange exchange;
  };

  // The id of a stream is that of its watch.
  void on_stream_taken(std::uint64_t id) override { front_.resume_watch(id); }
  void on_stream_ended(std::uint64_t id) override {
    seated_.erase(id);
    front_.cancel_watch(id);
  }

  /// Responds at once if the translation is a response. Otherwise starts the call as a job, a request with a
  /// password, a watch or a plain request. The deadline for the answer to a plain request counts from
  /// `parsed_at`.
  void pass_on(translation&& translated, const http_exchange& unrouted,
               frontend::clock::time_point parsed_at);
  /// Responds with the rendered answer. A large answer goes through render_aside(), unless it is a read of
  /// one item or a part of a backup.
  void respond(const http_exchange& exchange, answer_renderer&& renderer, answer_body& body);
  /// Renders the answer on the rendering thread, and then responds. Moves from `body`, whose bytes count in
  /// the memory budget meanwhile.
  void render_aside(const http_exchange& exchange, answer_renderer&& renderer, answer_body& body);
  /// Passes a login or a change of a password to the front end, and responds with the result. A refusal by
  /// the limit on guesses becomes the problem too_many_guesses.
  void submit_password(http_call&& call, const http_exchange& exchange);
  /// Takes a seat for the watch, sends its request and adds that to watches_. For a stream whose first answer
  /// renders as 200, it goes on with begin_events(); otherwise it responds.
  void submit_watch(http_call&& call, const http_exchange& exchange);
  /// Begins the watch, and starts the response with `head` and the events of `first`. Responds with 503 if
  /// too many watches are open. Cancels the watch if the stream cannot begin.
  void begin_events(const http_exchange& exchange, watch_call&& call, const watch_result& first,
                    http_response&& head, std::shared_ptr<watch_seats::seat> seat);
  /// Cancels the requests in watches_ that have waited for over a second and whose client has closed its
  /// side, and responds to them with request_timeout. Repeats every second while watches_ has entries. A long
  /// poll may wait for minutes, and would hold its connection and its slot all that time.
  void end_abandoned_watches();
  /// Adds a sample to recent_, and repeats that in each recent_metrics::interval until close().
  void sample_metrics();

  frontend& front_;
  http_gateway& gateway_;
  recent_metrics recent_;
  frontend::clock::time_point sampled_at_;
  timer sample_timer_;
  http_api api_;
  job_runner jobs_{front_, gateway_, api_.options()};
  watch_seats seats_{front_.limits().connections};
  std::map<watch_id, std::shared_ptr<watch_seats::seat>> seated_; ///< the seats of the open streams
  std::vector<waiting_watch> watches_; ///< open ones; answered ones stay for up to a second
  timer abandoned_timer_;              ///< null while watches_ is empty
};

} // namespace troupe::net
