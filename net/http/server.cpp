#include "net/http/server.hpp"

#include "net/http/connection.hpp"
#include "net/http/wire.hpp"

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>

#include <algorithm>

namespace troupe::net {

namespace asio = boost::asio;
using asio::ip::tcp;
using error_code = boost::system::error_code;

namespace {

/// So many connections beyond connections_max get a 503. Others are closed without a response.
constexpr std::size_t refused_extra_max = 64;
constexpr std::chrono::milliseconds sweep_interval_max{250};
/// Pause after a failed accept. Without file descriptors, an immediate retry would fail again and keep the
/// CPU busy.
constexpr std::chrono::milliseconds accept_pause{100};

result<tcp::endpoint> resolve(asio::io_context& context, const std::string& host, std::uint16_t port) {
  error_code ec;
  if (const auto address = asio::ip::make_address(host, ec); !ec) return tcp::endpoint{address, port};
  tcp::resolver resolver{context};
  const auto found = resolver.resolve(host, std::to_string(port), tcp::resolver::passive, ec);
  if (ec || found.empty()) {
    const auto passing = ec == asio::error::host_not_found_try_again;
    return error{passing ? errc::unavailable : errc::invalid_argument,
                 "the HTTP address " + host + " cannot be resolved: " + ec.message()};
  }
  for (auto& entry : found)
    if (entry.endpoint().address().is_v4()) return entry.endpoint();
  return found.begin()->endpoint();
}

} // namespace

/// Shared with the handlers of its asynchronous operations, which may run after the server has been
/// destroyed.
class http_server::impl : public std::enable_shared_from_this<http_server::impl> {
public:
  impl(asio::io_context& context, http_handler& handler, server_limits limits, tcp::acceptor acceptor,
       std::shared_ptr<const tls_credentials> tls)
      : context_(context), acceptor_(std::move(acceptor)), sweep_timer_(context), accept_timer_(context),
        shared_{limits, handler,       {}, {0, limits.memory_bytes_max}, date_header_now(), {}, {}, {},
                false,  std::move(tls)} {
    shared_.flush_later = [this](std::shared_ptr<http_connection> connection) {
      flush_later(std::move(connection));
    };
    shared_.remove = [this](std::uint32_t index) { remove(index); };
  }

  std::uint16_t port() const {
    error_code ignored;
    return acceptor_.local_endpoint(ignored).port();
  }

  void start() {
    accept();
    sweep();
  }

  void set_hosts(http_hosts&& hosts) {
    shared_.hosts = std::move(hosts);
    for_each([](http_connection& connection) { connection.update_host(); });
  }

  void complete(request_token token, http_response&& response) {
    answered(token);
    if (auto* connection = find(token)) connection->complete(token.sequence, std::move(response));
  }

  bool client_has_closed(request_token token) const {
    auto* connection = find(token);
    return !connection || connection->client_has_closed();
  }

  std::string client_address(request_token token) const {
    auto* connection = find(token);
    return connection ? connection->client_address() : std::string{};
  }

  bool begin_stream(request_token token, http_response&& first, std::uint32_t id) {
    answered(token);
    auto* connection = find(token);
    return connection && connection->begin_stream(token.sequence, std::move(first), id);
  }

  void stream(request_token token, http_body&& part, bool last) {
    if (auto* connection = find(token)) connection->stream(token.sequence, std::move(part), last);
  }

  http_body share(std::string&& text) {
    shared_.memory.used += text.size();
    return std::shared_ptr<const std::string>{new std::string{std::move(text)},
                                              [self = shared_from_this()](const std::string* shared) {
                                                self->shared_.memory.used -= shared->size();
                                                delete shared;
                                              }};
  }

  void drain() {
    shared_.draining = true;
    stop_accepting();
    for_each([](http_connection& connection) { connection.drain(); });
  }

  void close() {
    closed_ = true;
    stop_accepting();
    for_each([](http_connection& connection) { connection.close(); });
    sweep_timer_.cancel();
  }

  bool can_hold(std::size_t bytes) const {
    return bytes <= small_answer ||
           (!shared_.memory.full() && bytes <= shared_.memory.max - shared_.memory.used);
  }

  server_counters counters() const {
    auto now = shared_.counters;
    now.memory_bytes = shared_.memory.used;
    return now;
  }

private:
  struct table_entry {
    std::shared_ptr<http_connection> connection;
    std::uint32_t generation = 0;
  };

  /// The request is no longer in flight.
  void answered(const request_token& token) {
    --shared_.counters.in_flight;
    shared_.memory.used -= token.charge;
  }

  /// Null when the connection has ended.
  http_connection* find(const request_token& token) const {
    auto& entry = table_[token.connection];
    return entry.generation == token.generation ? entry.connection.get() : nullptr;
  }

  void stop_accepting() {
    stopping_ = true;
    error_code ignored;
    acceptor_.close(ignored);
    accept_timer_.cancel();
  }

  void accept() {
    acceptor_.async_accept([this, self = shared_from_this()](error_code ec, tcp::socket socket) {
      if (ec == asio::error::operation_aborted || stopping_) return;
      if (ec) return accept_later();
      add(std::move(socket));
      accept();
    });
  }

  void accept_later() {
    accept_timer_.expires_after(accept_pause);
    accept_timer_.async_wait([this, self = shared_from_this()](error_code ec) {
      if (!ec && !stopping_) accept();
    });
  }

  void add(tcp::socket socket) {
    auto& counters = shared_.counters;
    ++counters.accepted;
    const bool full = counters.connections >= shared_.limits.connections_max;
    if (full) ++counters.refused;
    if (counters.connections >= shared_.limits.connections_max + refused_extra_max) return;
    error_code ignored;
    socket.set_option(tcp::no_delay{true}, ignored);
    if (free_.empty()) {
      free_.push_back(static_cast<std::uint32_t>(table_.size()));
      table_.emplace_back();
    }
    const auto index = free_.back();
    free_.pop_back();
    auto& entry = table_[index];
    auto connection =
        std::make_shared<http_connection>(shared_, std::move(socket), index, ++entry.generation);
    entry.connection = connection;
    ++counters.connections;
    if (full)
      connection->start_surplus();
    else
      connection->start();
  }

  void remove(std::uint32_t index) {
    table_[index].connection.reset();
    free_.push_back(index);
    --shared_.counters.connections;
  }

  void flush_later(std::shared_ptr<http_connection> connection) {
    to_flush_.push_back(std::move(connection));
    if (to_flush_.size() > 1) return;
    asio::post(context_, [this, self = shared_from_this()] {
      flushing_.swap(to_flush_);
      for (auto& waiting : flushing_)
        waiting->proceed();
      flushing_.clear();
    });
  }

  void sweep() {
    const auto& limits = shared_.limits;
    const auto shortest = std::min({limits.idle_timeout, limits.header_timeout, limits.body_timeout,
                                    limits.write_timeout, limits.linger_timeout});
    sweep_timer_.expires_after(std::clamp(shortest / 2, std::chrono::milliseconds{1}, sweep_interval_max));
    sweep_timer_.async_wait([this, self = shared_from_this()](error_code ec) {
      if (ec || closed_) return;
      shared_.date_header = date_header_now();
      const auto now = server_shared::clock::now();
      for_each([now](http_connection& connection) { connection.check_deadlines(now); });
      sweep();
    });
  }

  /// `action` may remove the connection from the table, so a copy of the pointer keeps it alive.
  template <class Action>
  void for_each(Action&& action) {
    for (std::size_t i = 0; i < table_.size(); ++i)
      if (auto connection = table_[i].connection) action(*connection);
  }

  asio::io_context& context_;
  tcp::acceptor acceptor_;
  asio::steady_timer sweep_timer_;
  asio::steady_timer accept_timer_;
  server_shared shared_;
  std::vector<table_entry> table_; ///< at most connections_max + refused_extra_max entries
  std::vector<std::uint32_t> free_;
  std::vector<std::shared_ptr<http_connection>> to_flush_;
  std::vector<std::shared_ptr<http_connection>> flushing_;
  bool stopping_ = false;
  bool closed_ = false;
};

result<std::unique_ptr<http_server>> http_server::listen(asio::io_context& context, http_handler& handler,
                                                         const std::string& host, std::uint16_t port,
                                                         server_limits limits,
                                                         std::shared_ptr<const tls_credentials> tls) {
  auto endpoint = resolve(context, host, port);
  if (!endpoint) return endpoint.error();
  error_code ec;
  tcp::acceptor acceptor{context};
  acceptor.open(endpoint->protocol(), ec);
  // Without this option a restarted node cannot listen while old connections are in TIME_WAIT.
  if (!ec) acceptor.set_option(tcp::acceptor::reuse_address{true}, ec);
  if (!ec) acceptor.bind(*endpoint, ec);
  if (!ec) acceptor.listen(asio::socket_base::max_listen_connections, ec);
  if (ec) {
    const auto where = host + ":" + std::to_string(port);
    if (ec == asio::error::address_in_use)
      return error{errc::locked, "the HTTP address " + where + " is in use by another process"};
    const auto passing = ec == boost::system::errc::address_not_available;
    return error{passing ? errc::unavailable : errc::invalid_argument,
                 "cannot listen on the HTTP address " + where + ": " + ec.message()};
  }
  return std::unique_ptr<http_server>{
      new http_server{std::make_shared<impl>(context, handler, limits, std::move(acceptor), std::move(tls))}};
}

http_server::http_server(std::shared_ptr<impl> implementation) : impl_(std::move(implementation)) {}
// Queued handlers keep `impl_` alive. After close() they no longer use the http_handler.
http_server::~http_server() {
  impl_->close();
}
std::uint16_t http_server::port() const {
  return impl_->port();
}
void http_server::start() {
  impl_->start();
}
void http_server::set_hosts(http_hosts hosts) {
  impl_->set_hosts(std::move(hosts));
}
void http_server::complete(request_token token, http_response&& response) {
  impl_->complete(token, std::move(response));
}
bool http_server::client_has_closed(request_token token) const {
  return impl_->client_has_closed(token);
}
std::string http_server::client_address(request_token token) const {
  return impl_->client_address(token);
}
bool http_server::begin_stream(request_token token, http_response&& first, std::uint32_t id) {
  return impl_->begin_stream(token, std::move(first), id);
}
void http_server::stream(request_token token, http_body&& part) {
  impl_->stream(token, std::move(part), false);
}
void http_server::end_stream(request_token token, http_body&& last) {
  impl_->stream(token, std::move(last), true);
}
http_body http_server::share(std::string&& text) {
  return impl_->share(std::move(text));
}
void http_server::drain() {
  impl_->drain();
}
void http_server::close() {
  impl_->close();
}
bool http_server::idle() const {
  return impl_->counters().connections == 0;
}
bool http_server::can_hold(std::size_t bytes) const {
  return impl_->can_hold(bytes);
}
server_counters http_server::counters() const {
  return impl_->counters();
}

} // namespace troupe::net
