#include "net/transport/listener.hpp"

#include "net/transport/connection.hpp"

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <spdlog/spdlog.h>

#include <netinet/tcp.h>
#include <sys/epoll.h>
#include <unistd.h>

#include <array>
#include <bit>

namespace troupe::net {

namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;

namespace {

/// Pause after a failed accept. Without file descriptors, an immediate retry would fail again and keep the
/// CPU busy.
constexpr std::chrono::milliseconds accept_pause{100};
/// Of one turn of the event loop.
constexpr int polled_events_max = 128;

result<tcp::endpoint> resolve(asio::io_context& context, const listener_options& options) {
  error_code ec;
  if (const auto address = asio::ip::make_address(options.host, ec); !ec)
    return tcp::endpoint{address, options.port};
  tcp::resolver resolver{context};
  const auto found = resolver.resolve(options.host, std::to_string(options.port), tcp::resolver::passive, ec);
  if (ec || found.empty()) {
    const auto passing = ec == asio::error::host_not_found_try_again;
    const auto what = "the " + options.protocol + " address " + options.host;
    return error{passing ? errc::unavailable : errc::invalid_argument,
                 what + " cannot be resolved: " + ec.message()};
  }
  for (const auto& entry : found)
    if (entry.endpoint().address().is_v4()) return entry.endpoint();
  return found.begin()->endpoint();
}

error cannot_listen(const listener_options& options, const error_code& why) {
  const auto what =
      "the " + options.protocol + " address " + options.host + ":" + std::to_string(options.port);
  if (why == asio::error::address_in_use) return {errc::locked, what + " is in use by another process"};
  const auto passing = why == boost::system::errc::address_not_available;
  return {passing ? errc::unavailable : errc::invalid_argument,
          "cannot listen on " + what + ": " + why.message()};
}

/// Returns the port.
std::uint16_t listen_at(tcp::acceptor& acceptor, const tcp::endpoint& endpoint, error_code& ec) {
  acceptor.open(endpoint.protocol(), ec);
  // Without this option a restarted node cannot listen while old connections are in TIME_WAIT.
  if (!ec) acceptor.set_option(tcp::acceptor::reuse_address{true}, ec);
  if (!ec) acceptor.bind(endpoint, ec);
  if (!ec) acceptor.listen(asio::socket_base::max_listen_connections, ec);
  return ec ? endpoint.port() : acceptor.local_endpoint(ec).port();
}

/// A process that connects to an address of its own machine has that address as its source, or one of
/// loopback.
bool is_from_this_machine(const tcp::socket& socket) {
  error_code gone;
  const auto client = socket.remote_endpoint(gone).address();
  if (gone) return false;
  const bool is_mapped = client.is_v6() && client.to_v6().is_v4_mapped();
  if (is_mapped ? asio::ip::make_address_v4(asio::ip::v4_mapped, client.to_v6()).is_loopback()
                : client.is_loopback())
    return true;
  return client == socket.local_endpoint(gone).address() && !gone;
}

void probe_when_idle(tcp::socket& socket) {
  error_code ignored;
  socket.set_option(tcp::socket::keep_alive{true}, ignored);
  for (const auto& [name, value] : {std::pair{TCP_KEEPIDLE, 60}, {TCP_KEEPINTVL, 15}, {TCP_KEEPCNT, 4}})
    ::setsockopt(socket.native_handle(), IPPROTO_TCP, name, &value, sizeof value);
}

} // namespace

struct listener::entrance {
  explicit entrance(asio::io_context& loop) : acceptor(loop), pause(loop) {}

  tcp::acceptor acceptor;
  asio::steady_timer pause;
};

struct listener::sockets {
  explicit sockets(asio::io_context& loop) : context(loop), epoll(loop), sweep_timer(loop) {}

  asio::io_context& context;
  std::vector<entrance> entrances;
  asio::posix::stream_descriptor epoll; ///< of the connections; readable while it has events
  std::array<epoll_event, polled_events_max> events{};
  asio::steady_timer sweep_timer;
};

result<std::shared_ptr<listener>> listener::bind(asio::io_context& context, listener_options options,
                                                 std::shared_ptr<node_budget> budget) {
  const auto endpoint = options.binds ? resolve(context, options) : tcp::endpoint{};
  if (!endpoint) return endpoint.error();
  auto bound = std::make_unique<sockets>(context);
  error_code ec;
  if (const int epoll = ::epoll_create1(EPOLL_CLOEXEC); epoll >= 0)
    bound->epoll.assign(epoll, ec);
  else
    ec.assign(errno, boost::system::system_category());
  if (!ec && options.binds)
    options.port = listen_at(bound->entrances.emplace_back(context).acceptor, *endpoint, ec);
  if (ec) return cannot_listen(options, ec);
  if (options.also_ipv6_loopback) {
    listen_at(bound->entrances.emplace_back(context).acceptor,
              {asio::ip::address_v6::loopback(), options.port}, ec);
    if (ec) bound->entrances.pop_back();
    if (ec == asio::error::address_in_use)
      spdlog::warn("[::1]:{} is in use by another process, which clients of \"localhost\" may reach",
                   options.port);
  }
  return std::shared_ptr<listener>{new listener{std::move(bound), std::move(options), std::move(budget)}};
}

listener::listener(std::unique_ptr<sockets> bound, listener_options options,
                   std::shared_ptr<node_budget> budget)
    : sockets_(std::move(bound)), options_(std::move(options)), budget_(std::move(budget)) {}

listener::~listener() = default;

asio::io_context& listener::context() const {
  return sockets_->context;
}

void listener::start() {
  for (auto& at : sockets_->entrances)
    accept(at);
  poll();
}

void listener::drain() {
  stop_accepting();
  for_each([](connection& each) { each.drain(); });
}

void listener::close() {
  closed_ = true;
  stop_accepting();
  for_each([](connection& each) { each.close(); });
  sockets_->sweep_timer.cancel();
  error_code ignored;
  sockets_->epoll.close(ignored);
}

void listener::for_each(const std::function<void(connection&)>& action) {
  // The copy keeps a connection alive that leaves the table.
  for (const auto& entry : table_)
    if (const auto open = entry.open) action(*open);
}

void listener::accept(entrance& at) {
  at.acceptor.async_accept([this, &at, self = shared_from_this()](error_code ec, tcp::socket socket) {
    if (ec == asio::error::operation_aborted || !accepting_) return;
    if (ec) return accept_later(at);
    accepted_socket accepted{std::move(socket), *this};
    if (const auto& guard = options_.guard; guard != connection_guard{})
      accepted.guard = is_from_this_machine(accepted.socket) ? guard.for_own_machine() : guard;
    add(std::move(accepted));
    accept(at);
  });
}

void listener::accept_later(entrance& at) {
  at.pause.expires_after(accept_pause);
  at.pause.async_wait([this, &at, self = shared_from_this()](error_code ec) {
    if (!ec && accepting_) accept(at);
  });
}

void listener::stop_accepting() {
  accepting_ = false;
  error_code ignored;
  for (auto& at : sockets_->entrances) {
    at.acceptor.close(ignored);
    at.pause.cancel();
  }
}

void listener::add(accepted_socket&& accepted) {
  ++counters_.accepted;
  accepted.surplus = budget_->connections >= budget_->connections_max;
  if (accepted.surplus) ++counters_.refused;
  if (budget_->connections >= budget_->connections_max + surplus_max) return;
  error_code ignored;
  accepted.socket.set_option(tcp::no_delay{true}, ignored);
  if (options_.tcp_keepalive) probe_when_idle(accepted.socket);
  if (free_.empty()) {
    free_.push_back(static_cast<std::uint32_t>(table_.size()));
    table_.emplace_back();
  }
  auto& entry = table_[free_.back()];
  accepted.id = {free_.back(), ++entry.generation};
  epoll_event wanted{client_socket::events, {.u64 = std::bit_cast<std::uint64_t>(accepted.id)}};
  if (::epoll_ctl(sockets_->epoll.native_handle(), EPOLL_CTL_ADD, accepted.socket.native_handle(), &wanted) !=
      0) {
    if (!accepted.surplus) ++counters_.refused; // the kernel has no memory for it
    return;
  }
  free_.pop_back();
  if (!std::exchange(sweeping_, true)) {
    options_.on_sweep();
    sweep();
  }
  const auto made = options_.make_connection(std::move(accepted));
  entry.open = made;
  ++counters_.connections;
  ++budget_->connections;
  made->start();
}

void listener::pass_on(connection& leaving, listener& to, std::string received) {
  const int descriptor = leaving.socket_.release();
  ::epoll_ctl(sockets_->epoll.native_handle(), EPOLL_CTL_DEL, descriptor, nullptr);
  accepted_socket passed{tcp::socket{context()}, to};
  if (leaving.tls_) passed.ssl = leaving.tls_->release();
  passed.received = std::move(received);
  passed.guard = leaving.guard_;
  remove(leaving.id_);
  // Only the descriptor is used, so its address family does not matter.
  error_code ec;
  passed.socket.assign(tcp::v4(), descriptor, ec);
  if (ec)
    ::close(descriptor);
  else if (to.accepting_)
    to.add(std::move(passed));
}

void listener::remove(connection_id id) {
  free_.push_back(id.slot);
  --counters_.connections;
  --budget_->connections;
  table_[id.slot].open.reset();
}

void listener::poll() {
  constexpr auto readable = asio::posix::descriptor_base::wait_read;
  sockets_->epoll.async_wait(readable, [this, self = shared_from_this()](error_code ec) {
    if (closed_) return;
    if (ec) throw boost::system::system_error{ec, "waiting for connections"};
    budget_->turns.timed([this] { pass_on_events(); });
    if (!closed_) poll();
  });
}

void listener::pass_on_events() {
  auto& events = sockets_->events;
  const int count = ::epoll_wait(sockets_->epoll.native_handle(), events.data(), polled_events_max, 0);
  for (const auto& event : std::span{events}.first(static_cast<std::size_t>(std::max(count, 0)))) {
    // A handler may close any connection. The copy keeps its own alive.
    const auto id = std::bit_cast<connection_id>(std::uint64_t{event.data.u64});
    if (!find(id)) continue;
    const std::shared_ptr kept{table_[id.slot].open};
    kept->socket_.on_events(event.events);
  }
}

void listener::proceed_later(std::shared_ptr<connection> waiting) {
  to_proceed_.push_back(std::move(waiting));
  if (to_proceed_.size() > 1) return;
  asio::post(sockets_->context, [this, self = shared_from_this()] {
    proceeding_.swap(to_proceed_);
    budget_->turns.timed([this] {
      for (const auto& each : proceeding_) {
        each->proceeds_later_ = false;
        if (!each->closed()) each->proceed();
      }
    });
    proceeding_.clear();
  });
}

void listener::sweep() {
  sockets_->sweep_timer.expires_after(options_.sweep_interval);
  sockets_->sweep_timer.async_wait([this, self = shared_from_this()](error_code ec) {
    if (ec || closed_) return;
    options_.on_sweep();
    const auto now = connection::clock::now();
    for_each([now](connection& each) { each.check_deadlines(now); });
    sweeping_ = counters_.connections > 0;
    if (sweeping_) sweep();
  });
}

} // namespace troupe::net
