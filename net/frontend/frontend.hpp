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

/// What the node supplies to the front end. The functions are called on the thread of the event loop.
struct frontend_options {
  config::limit_settings limits;
  /// Requests that take this long are logged as a warning; 0: none is.
  std::chrono::milliseconds slow_request{0};
  /// Returns the id of this node's cluster, or an empty id while it forms.
  std::function<cluster_id()> cluster = [] { return cluster_id{}; };
  /// Called before the metrics are read; must not block.
  std::function<void()> update_metrics = [] {};
  /// If set, it may add metrics that are not in the registry to the collected ones, after the protocols have
  /// added theirs.
  std::function<void(std::vector<prometheus::MetricFamily>&)> add_metrics = {};
  /// Returns the bytes that the node can spare for requests and answers. Called several times for each
  /// request. A result below the size of the largest value plus one page of a range counts as that size.
  std::function<std::size_t()> memory_room = [] { return SIZE_MAX; };
  /// If set, it returns whether the node has the memory to process large requests of so many bytes in all
  /// (memory_budget::can_process).
  std::function<bool(std::size_t)> can_process = {};
  /// Gets the bytes that requests and answers hold, with each batch of requests and for some time after the
  /// last.
  std::function<void(std::size_t)> report_memory = [](std::size_t) {};
  /// Returns what the node knew about the leader at its last tick.
  std::function<leader_state()> leader = [] { return leader_state::known; };
  /// Returns the term of the last applied entry.
  std::function<term_t()> term = [] { return term_t{}; };
  /// Returns whose share of the watches a caller takes, or nothing if its credentials are not valid.
  std::function<std::optional<party_id>(const credentials&)> party_of = [](const credentials&) {
    return party_id{};
  };
  /// Records how long the turns of the event loop and of the conversion threads take.
  std::shared_ptr<turn_times> turns = std::make_shared<turn_times>();
};

class frontend {
public:
  using clock = loop_services::clock;

  // Requests.

  /// Sends a request to the node, and returns the id that it gets here. The limits of a read's page are
  /// lowered to those of the node. A large answer may be cut down (submit_options::whole_answer).
  /// `reply`, a callable that fits a reply_handler, is called exactly once, with the answer or a refusal,
  /// unless the request is cancelled. That is so even if the node stops or loses the answer. If too many
  /// requests are open or the node has stopped, it is called before submit() returns.
  template <class Reply>
  request_id submit(request&& asked, const submit_options& options, Reply&& reply) {
    if (auto* read = std::get_if<read_request>(&asked.body)) limit_page(*read, pages_);
    return requests_.submit(std::move(asked), options, std::forward<Reply>(reply));
  }
  /// Destroys the handler of a request without calling it, for a client that has gone. A write may still be
  /// applied. Returns false if the request has already been answered or cancelled.
  bool cancel(request_id id) { return requests_.cancel(id); }
  /// Returns whether the request still waits for the node's answer. A cancelled one does too, unless it is a
  /// watch.
  bool is_open(request_id id) const { return requests_.is_open(id); }

  /// Checks a command against the node's size limits, and encodes it for a write_request. The node relies on
  /// this check. Fails with errc::too_large or errc::invalid_argument.
  result<blob> encode(const command& proposed) const { return encode_checked(proposed, bounds_); }
  /// Checks that text is UTF-8, and that JSON is valid and not nested too deeply. A protocol calls it for
  /// each value of a command.
  static result<void> check_value(media_type type, std::string_view bytes);
  /// Returns the configured timeout, for a request that has none of its own.
  std::uint32_t timeout_ms() const {
    return static_cast<std::uint32_t>(options_.limits.request_timeout.count());
  }

  // Watches. A connection may have any number; its protocol bounds them.

  /// Continues a watch whose first request, without `wait`, was submitted and has been answered with the ok
  /// result `first`. Returns its id and first update, or nothing if too many watches are open and no other
  /// party has more. The protocol sends that update to the client and then calls resume_watch(); the sink
  /// gets the later ones.
  std::optional<begun_watch> watch(watch_call&& call, const watch_result& first,
                                   std::shared_ptr<watch_sink> sink) {
    const auto party = party_of(call.from).value_or(party_id{});
    return watches_.begin(std::move(call), first, std::move(sink), party);
  }
  /// Asks the node for the next update. Call it when the client has taken the last one: this is the flow
  /// control. Ignores a watch that has ended, or whose next update is already asked for.
  void resume_watch(watch_id id) { watches_.resume(id); }
  /// Ends the watch, and drops its sink without another call. Ignores a watch that has ended.
  void cancel_watch(watch_id id) { watches_.cancel(id); }
  /// Ends the watch to make room for that of another party, and tells its sink. Ignores a watch that has
  /// ended.
  void displace_watch(watch_id id) { watches_.displace(id); }

  // Passwords. `reply` is called exactly once, perhaps at once. A request with a token has
  // credentials_of(token) as its sender (net/secrets/secrets.hpp), and the node checks it.

  /// Makes the token of `asked` valid if the password is right. The caller draws the token and keeps its
  /// text: `reply` gets only the outcome. `address` is connection::client_address(), by which guesses are
  /// limited. `timeout_ms` applies to the check of the password, and then anew to adding the token.
  void login(login_request asked, std::string address, std::uint32_t timeout_ms, password_handler reply) {
    passwords_.login(std::move(asked), std::move(address), timeout_ms, std::move(reply));
  }
  /// Hashes the password, and creates or changes the user. `from` must be allowed to manage users.
  /// `timeout_ms` applies anew to each step: listing the user, hashing and writing.
  void set_password(password_change asked, const credentials& from, std::uint32_t timeout_ms,
                    password_handler reply) {
    passwords_.set_password(std::move(asked), from, timeout_ms, std::move(reply));
  }

  // The loop and the node.

  /// Runs the action once after the delay, unless the returned timer is dropped first.
  [[nodiscard]] timer after(clock::duration delay, std::function<void()> action) {
    return loop_.after(delay, std::move(action));
  }
  /// Runs the action in a later turn of the loop. Any thread may call it.
  void post(std::function<void()> action) { loop_.post(std::move(action)); }
  /// Bodies and answers from these sizes on would keep the loop from other clients for milliseconds.
  static constexpr std::size_t large_body_bytes = 64u << 10;
  static constexpr std::size_t large_answer_bytes = watch_streams::large_answer_bytes;
  /// Runs `work` on the thread for parsing or for rendering, and then `done` on the loop, unless the front
  /// end has stopped meanwhile. `request` is the text by which a warning about a long turn names the work. An
  /// exception from `work` ends the event loop, which closes the connections of all protocols.
  void convert(conversion kind, std::string request, std::function<void()> work, std::function<void()> done);
  /// Counts the time until the result is destroyed as one turn of the loop.
  [[nodiscard]] timed_turn time_turn() const { return timed_turn{turns_}; }
  /// context() and budget() return the arguments for listener::bind(). A protocol counts in the budget's
  /// memory what it has read and not answered, and what it has answered and not written.
  boost::asio::io_context& context() const { return context_; }
  const std::shared_ptr<node_budget>& budget() const { return budget_; }
  const config::limit_settings& limits() const { return options_.limits; }
  // These call the functions of the same names in frontend_options.
  cluster_id cluster() const { return options_.cluster(); }
  leader_state leader() const { return options_.leader(); }
  term_t term() const { return options_.term(); }
  std::optional<party_id> party_of(const credentials& from) const { return options_.party_of(from); }

  // Metrics (net/frontend/request_metrics.hpp) and the log.

  prometheus::Registry& registry() const { return *registry_; }
  /// Updates all metrics of the node, and returns them in the Prometheus text format.
  std::string metrics_text();
  /// Returns whether a request that took so long is to be passed to log_slow().
  bool is_slow(std::chrono::nanoseconds took) const { return slow_.is_slow(took); }
  /// Logs a warning about a slow request. Beyond the rate limit of slow_requests it is only counted.
  void log_slow(const answered_request& request);

  // For the loop.

  frontend(loop_services& loop, boost::asio::io_context& context, frontend_options options,
           std::shared_ptr<prometheus::Registry> registry);
  /// Passes an answer of the node to the request or the watch that waits for it, if one still does. A large
  /// answer, and any of a watch, may wait for a later turn (net/transport/loop_turns.hpp).
  void answered(answer& one);

private:
  friend class event_loop;

  /// Binds the port of the protocol, and keeps the protocol. If binding fails, the protocol is destroyed.
  result<void> add(std::unique_ptr<protocol> served);
  /// Binds the ports of all protocols again after close(). Stops at the first error.
  result<void> listen_again();
  /// Accepts requests, and starts all protocols.
  void start();
  /// Begins a graceful stop: drains the protocols, ends the watches, waits briefly for open requests, refuses
  /// the rest, and waits briefly for the answers to be written. Calls `stopped` within half a second, after
  /// which the loop calls close(). Ignored while a stop is under way.
  void stop(std::function<void()> stopped);
  /// Closes all protocols at once, refuses whatever is open, and cancels the timers.
  void close();

  void pass_on(answer& one);
  /// Reports the memory in use, and starts sweep() unless it runs. Deadlines are checked only while something
  /// has one, so that an idle loop sleeps.
  void keep_sweeping();
  /// Every 250 ms, checks the deadlines of requests, watches and logins, and reports the memory in use. Ends
  /// when nothing is open, no log line is owed, and little memory is in use.
  void sweep();
  /// Polls `condition` every 10 ms with stop_timer_, and calls `then` once it holds or the deadline has
  /// passed. Does not block, never calls either before it returns, and cancels an earlier wait.
  void wait_until(std::function<bool()> condition, clock::time_point deadline, std::function<void()> then);
  /// Refuses all open requests and logins and ends all watches, because the node stops. Further requests are
  /// refused until start().
  void give_up();

  loop_services& loop_;
  boost::asio::io_context& context_;
  frontend_options options_;
  command_bounds bounds_;
  page_limits pages_;
  std::shared_ptr<prometheus::Registry> registry_;
  std::shared_ptr<node_budget> budget_ = std::make_shared<node_budget>();
  request_table requests_{loop_, *budget_};
  watch_streams watches_{
      loop_, *budget_,
      std::bind_front(&frontend::convert, this, conversion::rendering, "the events of a watch")};
  authenticator passwords_{loop_, requests_};
  slow_requests slow_{options_.slow_request};
  turn_record* turns_ = &options_.turns->of("http_gateway");
  timer sweep_timer_; ///< null while nothing has a deadline
  timer stop_timer_;  ///< null unless it stops
  std::vector<std::unique_ptr<protocol>> protocols_;
};

} // namespace troupe::net
