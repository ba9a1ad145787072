#pragma once

// All that a protocol (net/frontend/protocol.hpp) needs of a node, without actors or sockets. For the thread
// of the event loop, on which all callbacks run. Callbacks may call the front end again.
// net/http/gateway.cpp is the protocol HTTP; tests/net/line_protocol.hpp is the smallest one.

#include "command/request_limits.hpp"
#include "config/limit_settings.hpp"
#include "messages/turn_times.hpp"
#include "net/frontend/authenticator.hpp"
#include "net/frontend/protocol.hpp"
#include "net/frontend/request_table.hpp"
#include "net/frontend/slow_requests.hpp"
#include "net/frontend/watch_streams.hpp"

namespace boost::asio {
class io_context;
}
namespace prometheus {
class Registry;
}

namespace troupe::net {

struct frontend_options {
  config::limit_settings limits;
  /// Requests that take this long are logged as a warning; 0: none is.
  std::chrono::milliseconds slow_request{0};
  /// The cluster of this node; none while it forms.
  std::function<cluster_id()> cluster = [] { return cluster_id{}; };
  /// Called before the metrics are read; must not block.
  std::function<void()> update_metrics = [] {};
  /// As protocol::add_metrics().
  std::function<void(std::vector<prometheus::MetricFamily>&)> add_metrics = {};
  /// The bytes that the node can spare for requests and answers. Called several times for each request.
  std::function<std::size_t()> memory_room = [] { return SIZE_MAX; };
  /// As memory_budget::can_process.
  std::function<bool(std::size_t)> can_process = {};
  /// Is told the bytes that they take, with each batch of requests and some time after the last.
  std::function<void(std::size_t)> report_memory = [](std::size_t) {};
  /// As of the node's last tick.
  std::function<leader_state()> leader = [] { return leader_state::known; };
  /// As in known_cluster.
  std::function<term_t()> term = [] { return term_t{}; };
  std::function<feature_level()> level = [] { return feature_level_newest; };
  std::shared_ptr<turn_times> turns = std::make_shared<turn_times>();
};

class frontend {
public:
  using clock = loop_services::clock;

  // Requests.

  /// Sends a request to the node: it gets its id here, and a read the node's page limits. `reply`, a callable
  /// that fits a reply_handler, is called exactly once, with the answer or a refusal. That is so even if the
  /// node stops or loses the answer. If too many requests are open or the node has stopped, it is called
  /// before submit() returns.
  template <class Reply>
  request_id submit(request&& asked, const submit_options& options, Reply&& reply) {
    if (auto* read = std::get_if<read_request>(&asked.body)) limit_page(*read, pages_);
    return requests_.submit(std::move(asked), options, std::forward<Reply>(reply));
  }
  /// The client has gone: destroys the handler without calling it. A write may still be applied. False if the
  /// request has been answered or cancelled.
  bool cancel(request_id id) { return requests_.cancel(id); }
  bool is_open(request_id id) const { return requests_.is_open(id); }

  /// For a write_request; the node relies on this check. errc::too_large or errc::invalid_argument.
  result<blob> encode(const command& proposed) const { return encode_checked(proposed, bounds_); }
  /// For each value of a command: text must be UTF-8, and JSON must be JSON.
  static result<void> check_value(media_type type, std::string_view bytes);
  /// The configured time-out, for a request that has none of its own.
  std::uint32_t timeout_ms() const {
    return static_cast<std::uint32_t>(options_.limits.request_timeout.count());
  }

  // Watches. A connection may have any number; its protocol bounds them.

  /// Goes on with a watch whose first request, without `wait`, was submitted and has been answered with an
  /// ok result. Send the first update to the client; the sink gets the others. None: too many are open.
  std::optional<begun_watch> watch(watch_call&& call, const watch_result& first,
                                   std::shared_ptr<watch_sink> sink) {
    return watches_.begin(std::move(call), first, std::move(sink));
  }
  /// Flow control: the client has taken the last update, so the node is asked for the next one.
  void resume_watch(watch_id id) { watches_.resume(id); }
  /// The sink is dropped without another call. Both functions ignore a watch that has ended.
  void cancel_watch(watch_id id) { watches_.cancel(id); }

  // Passwords. `reply` is called exactly once, perhaps at once. A request with a token has
  // credentials_of(token) as its sender (net/secrets/secrets.hpp), and the node checks it.

  /// Makes the token valid if the password is right. `address`: connection::client_address().
  void login(login_request asked, std::string address, std::uint32_t timeout_ms, password_handler reply) {
    passwords_.login(std::move(asked), std::move(address), timeout_ms, std::move(reply));
  }
  void set_password(password_change asked, const credentials& from, std::uint32_t timeout_ms,
                    password_handler reply) {
    passwords_.set_password(std::move(asked), from, timeout_ms, std::move(reply));
  }

  // The loop and the node.

  [[nodiscard]] timer after(clock::duration delay, std::function<void()> action) {
    return loop_.after(delay, std::move(action));
  }
  /// Runs the action in a later turn of the loop. Any thread may call it.
  void post(std::function<void()> action) { loop_.post(std::move(action)); }
  /// Bodies and answers from these sizes on would keep the loop from other clients for milliseconds.
  static constexpr std::size_t large_body_bytes = 64u << 10;
  static constexpr std::size_t large_answer_bytes = 256u << 10;
  /// As loop_services::convert(). `request` describes it for the log of slow requests.
  void convert(conversion kind, std::string request, std::function<void()> work, std::function<void()> done);
  /// Counts the time until the result is destroyed as one turn of the loop.
  [[nodiscard]] timed_turn time_turn() const { return timed_turn{turns_}; }
  /// These two are the arguments of listener::bind(). A protocol counts in the budget's memory what it has
  /// read and not answered, and what it has answered and not written.
  boost::asio::io_context& context() const { return context_; }
  const std::shared_ptr<node_budget>& budget() const { return budget_; }
  const config::limit_settings& limits() const { return options_.limits; }
  cluster_id cluster() const { return options_.cluster(); }
  leader_state leader() const { return options_.leader(); }
  term_t term() const { return options_.term(); }
  feature_level level() const { return options_.level(); }

  // Metrics (net/frontend/request_metrics.hpp) and the log.

  prometheus::Registry& registry() const { return *registry_; }
  /// All metrics of the node, in the Prometheus text format.
  std::string metrics_text();
  bool is_slow(std::chrono::nanoseconds took) const { return slow_.is_slow(took); }
  void log_slow(const answered_request& request);

  // For the loop.

  frontend(loop_services& loop, boost::asio::io_context& context, frontend_options options,
           std::shared_ptr<prometheus::Registry> registry);
  void answered(answer& one);

private:
  friend class event_loop;

  result<void> add(std::unique_ptr<protocol> served);
  result<void> listen_again();
  void start();
  /// Calls `stopped` within half a second. close() follows.
  void stop(std::function<void()> stopped);
  void close();

  /// Deadlines are checked only while something has one, so that an idle loop sleeps.
  void keep_sweeping();
  void sweep();
  void wait_until(std::function<bool()> condition, clock::time_point deadline, std::function<void()> then);
  void give_up();

  loop_services& loop_;
  boost::asio::io_context& context_;
  frontend_options options_;
  command_bounds bounds_;
  page_limits pages_;
  std::shared_ptr<prometheus::Registry> registry_;
  std::shared_ptr<node_budget> budget_ = std::make_shared<node_budget>();
  request_table requests_{loop_, *budget_};
  watch_streams watches_{loop_, *budget_};
  authenticator passwords_{loop_, requests_};
  slow_requests slow_{options_.slow_request};
  turn_record* turns_ = &options_.turns->of("http_gateway");
  timer sweep_timer_; ///< null while nothing has a deadline
  timer stop_timer_;  ///< null unless it stops
  std::vector<std::unique_ptr<protocol>> protocols_;
};

} // namespace troupe::net
