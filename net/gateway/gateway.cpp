#include "net/gateway/gateway.hpp"

#include "command/answer_size.hpp"
#include "net/api/watch.hpp"
#include "net/gateway/metrics.hpp"
#include "net/gateway/password_checks.hpp"
#include "net/gateway/slow_requests.hpp"
#include "net/gateway/watch_streams.hpp"
#include "net/http/problem.hpp"
#include "net/secrets/secrets.hpp"

#include <caf/actor_companion.hpp>
#include <caf/scoped_execution_unit.hpp>
#include <caf/send.hpp>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <spdlog/spdlog.h>

#include <exception>
#include <mutex>
#include <thread>

#include <pthread.h>

namespace troupe::net {

namespace asio = boost::asio;
using clock = std::chrono::steady_clock;
using namespace std::chrono_literals;

namespace {

/// The node answers every request within its time-out. The gateway waits this much longer before it gives up.
constexpr auto grace = 1'000ms;
constexpr auto sweep_interval = 250ms;
constexpr auto abandoned_interval = 1'000ms;
/// How long a stopping gateway waits for answers, and then until they are written. It must end within half a
/// second.
constexpr auto stop_answers = 200ms;
constexpr auto stop_writes = 100ms;
constexpr auto stop_poll = 10ms;

} // namespace

/// Everything but listen(), start(), join() and set_members() runs on the thread of the event loop.
class http_gateway::impl final : public http_handler, private watch_outlet {
public:
  impl(http_gateway_options options, std::shared_ptr<prometheus::Registry> registry)
      : options_(std::move(options)), metrics_(std::move(registry)), api_(with_metrics(options_.api)),
        sweep_timer_(context_), stop_timer_(context_) {}

  ~impl() override {
    if (thread_.joinable()) asio::post(context_, [this] { end(caf::exit_reason::user_shutdown); });
    join();
  }

  result<void> listen() {
    auto bound = http_server::listen(context_, *this, options_.host, options_.port, options_.limits,
                                     options_.budget, options_.tls);
    if (!bound) return bound.error();
    server_ = std::move(*bound);
    server_->set_hosts(hosts_);
    options_.port = server_->port(); // a restart listens on the same port
    return {};
  }

  std::uint16_t port() const { return options_.port; }

  void set_members(const std::vector<member_status>& members) {
    auto now = options_.hosts;
    for (auto& member : members)
      now.add_member(member.http_address, member.peer_address);
    if (now == announced_hosts_) return;
    announced_hosts_ = now;
    asio::post(context_, [this, now = std::move(now)]() mutable {
      hosts_ = std::move(now);
      if (server_) server_->set_hosts(hosts_);
    });
  }

  caf::actor start(caf::actor_system& system, request_handler_actor handler) {
    if (thread_.joinable()) reset();
    handler_ = std::move(handler);
    unit_.emplace(&system);
    auto handle = system.spawn<caf::actor_companion>();
    companion_ = static_cast<caf::actor_companion*>(caf::actor_cast<caf::abstract_actor*>(handle));
    self_ = handle;
    sink_ = caf::actor_cast<answer_sink_actor>(handle);
    companion_->become([this](answer_batch& batch) { on_answers(batch); });
    companion_->set_exit_handler([this](caf::exit_msg& message) { begin_stop(message.reason); });
    companion_->on_enqueue([this](caf::mailbox_element_ptr message) { enqueue(std::move(message)); });
    asio::post(context_, [this] {
      if (!server_) return end(caf::exit_reason::unhandled_exception);
      server_->start();
      sweep();
    });
    thread_ = std::thread{[this] { run(); }};
    return handle;
  }

  void join() {
    if (thread_.joinable()) thread_.join();
    // The handles must not outlive the actor system.
    companion_ = nullptr;
    handler_ = nullptr;
    self_ = nullptr;
    sink_ = nullptr;
    inbox_.clear();
  }

  void on_request(http_request&& http, request_token token) override {
    const auto now = clock::now();
    const auto method = http.method;
    auto translated = api_.translate(std::move(http), cluster());
    auto& call = translated.call;
    if (!call) {
      auto response = std::move(call).response();
      count({token, {}, method, translated.family, now}, response);
      return server_->complete(token, std::move(response));
    }
    const auto timeout = call->timeout_ms;
    const auto id = remember({token, std::move(call->renderer), method, translated.family, now,
                              now + std::chrono::milliseconds{timeout} + grace, 0, true,
                              std::move(call->stream), call->from});
    if (call->password && call->password->login.empty())
      pending_[place_of(id)].new_password = std::make_unique<password_step>(std::move(*call->password));
    else if (call->password && !begin_password(id, std::move(*call->password)))
      return;
    add_to_batch({id, timeout, std::move(call->body), call->from});
  }

  void on_stream_taken(std::uint64_t id) override { streams_.on_stream_taken(id, clock::now()); }
  void on_stream_ended(std::uint64_t id) override { streams_.on_stream_ended(id); }
  std::optional<std::uint64_t> resumed_event(const http_request& http) const override {
    return resumed_watch(http);
  }
  std::string_view common_headers() override {
    if (cluster_header_.empty() && cluster())
      cluster_header_ = "Troupe-Cluster-Id: " + cluster().to_string() + "\r\n";
    return cluster_header_;
  }

private:
  cluster_id cluster() const { return options_.cluster ? options_.cluster->get() : cluster_id{}; }

  /// A request that the node has not answered. Its id consists of its index in pending_ and of the
  /// generation.
  struct pending_request {
    request_token token;
    answer_renderer renderer;
    http_method method;
    route_family family;
    clock::time_point since;
    clock::time_point deadline{};
    std::uint32_t generation = 0;
    bool open = false;
    std::unique_ptr<const watch_request> stream = nullptr; ///< of http_call
    credentials from = {};
    /// Waits here until the node has accepted the token, so that strangers take no place of an administrator.
    std::unique_ptr<password_step> new_password = nullptr;
  };
  static std::size_t place_of(std::uint64_t id) { return id & UINT32_MAX; }
  std::uint64_t id_at(std::size_t place) const {
    return std::uint64_t{pending_[place].generation} << 32 | place;
  }

  void ask(std::uint64_t id, std::uint32_t timeout_ms, watch_request&& wanted,
           const credentials& from) override {
    auto now = from;
    now.unix_ms = unix_now_ms();
    add_to_batch({id, timeout_ms, std::move(wanted), now});
  }
  bool begin_stream(request_token token, http_response&& first, std::uint32_t id) override {
    return server_->begin_stream(token, std::move(first), id);
  }
  void stream(request_token token, http_body&& part) override { server_->stream(token, std::move(part)); }
  void end_stream(request_token token, http_body&& last) override {
    server_->end_stream(token, std::move(last));
  }
  http_body share(std::string&& text) override { return options_.budget->share(std::move(text)); }
  bool can_hold(std::size_t bytes) const override { return options_.budget->memory.can_hold(bytes); }

  /// Prepares another start after the actor has ended.
  void reset() {
    join();
    context_.restart();
    work_.emplace(context_.get_executor());
    server_.reset();
    // Open requests ended with their connections. The generations stay, so that late answers match no
    // request.
    for (std::size_t place = 0; place < pending_.size(); ++place)
      if (pending_[place].open) options_.budget->memory.used -= release(place).token.charge;
    batch_ = {};
    stopping_ = ended_ = actor_ended_ = false;
    if (auto listening = listen(); !listening)
      spdlog::critical("the HTTP gateway cannot start again: {}", listening.error().detail);
  }

  api_options with_metrics(api_options options) {
    options.metrics_text = [this] {
      options_.update_metrics();
      return metrics_.text(server_->counters(), streams_.events_sent());
    };
    return options;
  }

  void run() {
    pthread_setname_np(pthread_self(), "troupe-http");
    try {
      context_.run();
    } catch (const std::exception& failure) {
      spdlog::critical("the HTTP gateway failed: {}", failure.what());
      end(caf::exit_reason::unhandled_exception);
    }
  }

  /// Called by any thread that sends to the actor.
  void enqueue(caf::mailbox_element_ptr message) {
    bool first = false;
    {
      std::lock_guard lock{inbox_mutex_};
      first = inbox_.empty();
      inbox_.push_back(std::move(message));
    }
    if (first) asio::post(context_, [this] { drain_inbox(); });
  }

  void drain_inbox() {
    {
      std::lock_guard lock{inbox_mutex_};
      inbox_.swap(working_);
    }
    for (auto& message : working_) {
      if (ended_) break;
      // An exit message with reason kill ends the actor without asking its exit handler.
      if (companion_->activate(&*unit_, *message) == caf::scheduled_actor::activation_result::terminated) {
        actor_ended_ = true;
        end(caf::exit_reason::kill);
      }
    }
    working_.clear();
  }

  std::uint64_t remember(pending_request&& request) {
    if (free_.empty()) {
      free_.push_back(static_cast<std::uint32_t>(pending_.size()));
      pending_.emplace_back();
    }
    const auto place = free_.back();
    free_.pop_back();
    request.generation = pending_[place].generation + 1;
    pending_[place] = std::move(request);
    return id_at(place);
  }

  /// All requests that arise in this turn of the event loop leave in one message.
  void add_to_batch(request&& next) {
    if (batch_.requests.empty()) asio::post(context_, [this] { send_batch(); });
    batch_.requests.push_back(std::move(next));
  }

  void send_batch() {
    if (batch_.requests.empty() || ended_) return;
    companion_->send(handler_, std::exchange(batch_, {}), sink_);
  }

  void on_answers(answer_batch& batch) {
    for (auto& one : batch.answers) {
      if (watch_streams::asked(one.id)) {
        streams_.answered(one.id, one.body, clock::now());
        continue;
      }
      const auto place = place_of(one.id);
      if (place >= pending_.size()) continue;
      auto& request = pending_[place];
      // The gateway may have given up on the request already.
      if (!request.open || request.generation != one.id >> 32) continue;
      if (auto* users = std::get_if<access_listing>(&one.body)) {
        if (auto step = std::move(request.new_password); step && !begin_password(one.id, std::move(*step)))
          continue;
        if (passwords_.answered(one.id, *users)) continue;
      }
      auto response = render(request.renderer, one.body);
      if (request.stream && response.status == 200)
        begin_stream_of(place, std::get<watch_result>(one.body), std::move(response));
      else
        finish(place, std::move(response));
    }
  }

  /// False: the request was refused, and is finished.
  bool begin_password(std::uint64_t id, password_step&& step) {
    const auto address = server_->client_address(pending_[place_of(id)].token);
    auto begun = passwords_.begin(id, std::move(step), address, clock::now());
    if (begun) return true;
    finish(place_of(id), std::move(begun).response());
    return false;
  }

  void on_password_hashed(std::uint64_t id, parsed<http_call> call) {
    if (!call) return finish(place_of(id), std::move(call).response());
    auto& request = pending_[place_of(id)];
    request.renderer = std::move(call->renderer);
    add_to_batch({id, call->timeout_ms, std::move(call->body), request.from});
  }

  /// Responses fill the memory when clients read them slowly. Then a read is refused before its response is
  /// made, and the response to a transaction, which has been applied, leaves out its results.
  http_response render(const answer_renderer& renderer, answer_body& body) {
    if (auto* applied = std::get_if<command_result>(&body)) {
      if (!applied->results.empty() && !can_hold(encoded_size(*applied))) {
        applied->results.clear();
        applied->truncated = true;
      }
    } else if (!can_hold(estimate_size(body).content)) {
      return unavailable(problems::overloaded, "too many answers of this node wait to be taken", 1'000);
    }
    return renderer.render(body);
  }

  void count(const pending_request& request, const http_response& response) {
    const auto took = clock::now() - request.since;
    metrics_.count(request.family, request.method, response.status, took);
    if (slow_.is_slow(request.family, took))
      warn(slow_.line({request.method, request.family, request.renderer.key(), response.status,
                       request.token.charge, response.body.size(), took}));
  }

  static void warn(const std::optional<std::string>& line) {
    if (line) spdlog::warn("{}", *line);
  }

  /// The place may be used for another request, but still has this one.
  pending_request& release(std::size_t place) {
    auto& request = pending_[place];
    request.open = false;
    request.new_password.reset();
    if (request.family == route_family::access) passwords_.forget(id_at(place));
    free_.push_back(static_cast<std::uint32_t>(place));
    return request;
  }

  void finish(std::size_t place, http_response&& response) {
    auto& request = release(place);
    count(request, response);
    server_->complete(request.token, std::move(response));
  }

  void begin_stream_of(std::size_t place, const watch_result& first, http_response&& head) {
    auto& request = release(place);
    count(request, head);
    streams_.begin(request.token, std::move(request.stream), first, std::move(head), request.from);
  }

  void give_up(bool stopping, clock::time_point due) {
    for (std::size_t place = 0; place < pending_.size(); ++place)
      if (pending_[place].open && (stopping || pending_[place].deadline <= due))
        finish(place, pending_[place].renderer.render_lost(stopping));
  }

  /// A long poll may wait for minutes, and would hold its connection and its place all that time.
  void end_abandoned_watches(clock::time_point now) {
    if (now < next_abandoned_) return;
    next_abandoned_ = now + abandoned_interval;
    for (std::size_t place = 0; place < pending_.size(); ++place) {
      auto& request = pending_[place];
      const bool waits =
          request.open && request.family == route_family::watch && now - request.since > abandoned_interval;
      if (waits && server_->client_has_closed(request.token))
        finish(place, problem(problems::request_timeout,
                              "a watch ends when the client closes its side of the connection"));
    }
  }

  void sweep() {
    sweep_timer_.expires_after(sweep_interval);
    sweep_timer_.async_wait([this](boost::system::error_code ec) {
      if (ec) return;
      const auto now = clock::now();
      give_up(false, now);
      end_abandoned_watches(now);
      streams_.time_passed(now);
      passwords_.time_passed(now);
      warn(slow_.time_passed(now));
      sweep();
    });
  }

  void begin_stop(const caf::error&) {
    if (stopping_) return;
    stopping_ = true;
    server_->drain();
    // The actor may end in the next step, which must not happen within the handler of its exit message.
    poll_stop([this, deadline = clock::now() + stop_answers] { wait_for_answers(deadline); });
  }

  void wait_for_answers(clock::time_point deadline) {
    if (pending_.size() == free_.size() || clock::now() >= deadline) {
      give_up(true, {});
      return wait_for_writes(clock::now() + stop_writes);
    }
    poll_stop([this, deadline] { wait_for_answers(deadline); });
  }

  void wait_for_writes(clock::time_point deadline) {
    if (server_->idle() || clock::now() >= deadline) return end(caf::exit_reason::user_shutdown);
    poll_stop([this, deadline] { wait_for_writes(deadline); });
  }

  template <class Step>
  void poll_stop(Step step) {
    stop_timer_.expires_after(stop_poll);
    stop_timer_.async_wait([step](boost::system::error_code ec) {
      if (!ec) step();
    });
  }

  /// Ends the actor and notifies its monitors. (CAF 0.17.6 declares actor_companion::disconnect, but does not
  /// define it.)
  void leave(caf::exit_reason reason) {
    companion_->on_enqueue(nullptr);
    if (!std::exchange(actor_ended_, true)) companion_->cleanup(caf::make_error(reason), &*unit_);
  }

  void end(caf::exit_reason reason) {
    if (ended_) return;
    ended_ = true;
    warn(slow_.end_period());
    if (server_) server_->close();
    sweep_timer_.cancel();
    stop_timer_.cancel();
    leave(reason);
    work_.reset();
    context_.stop();
  }

  asio::io_context context_{1};
  using work_guard = asio::executor_work_guard<asio::io_context::executor_type>;
  std::optional<work_guard> work_{context_.get_executor()}; ///< keeps the event loop running
  http_gateway_options options_;
  http_hosts hosts_{options_.hosts};
  http_hosts announced_hosts_{options_.hosts}; ///< belongs to the thread that calls set_members()
  std::string cluster_header_;                 ///< empty until the id is known
  http_metrics metrics_;
  slow_requests slow_{options_.slow_request};
  http_api api_;
  watch_streams streams_{*this};
  password_checks passwords_{context_, std::bind_front(&impl::on_password_hashed, this)};
  std::unique_ptr<http_server> server_;
  asio::steady_timer sweep_timer_;
  asio::steady_timer stop_timer_;

  request_handler_actor handler_;
  std::optional<caf::scoped_execution_unit> unit_;
  caf::actor self_; ///< keeps companion_ alive
  caf::actor_companion* companion_ = nullptr;
  answer_sink_actor sink_;
  std::mutex inbox_mutex_;
  /// Holds only answers and exit messages, so it is bounded by the requests in flight.
  std::vector<caf::mailbox_element_ptr> inbox_;
  std::vector<caf::mailbox_element_ptr> working_;

  request_batch batch_;
  std::vector<pending_request> pending_; ///< at most node_budget::in_flight_max elements
  std::vector<std::uint32_t> free_;      ///< indexes of pending_
  clock::time_point next_abandoned_;
  bool stopping_ = false;
  bool ended_ = false;
  bool actor_ended_ = false;
  std::thread thread_;
};

result<std::unique_ptr<http_gateway>> http_gateway::bind(http_gateway_options options,
                                                         std::shared_ptr<prometheus::Registry> registry) {
  auto implementation = std::make_unique<impl>(std::move(options), std::move(registry));
  if (auto listening = implementation->listen(); !listening) return listening.error();
  return std::unique_ptr<http_gateway>{new http_gateway{std::move(implementation)}};
}

http_gateway::http_gateway(std::unique_ptr<impl> implementation) : impl_(std::move(implementation)) {}
http_gateway::~http_gateway() = default;
std::uint16_t http_gateway::port() const {
  return impl_->port();
}
caf::actor http_gateway::start(caf::actor_system& system, request_handler_actor handler) {
  return impl_->start(system, std::move(handler));
}
void http_gateway::set_members(const std::vector<member_status>& members) {
  impl_->set_members(members);
}
void http_gateway::join() {
  impl_->join();
}

} // namespace troupe::net
