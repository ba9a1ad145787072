#include "net/transport/connection.hpp"

#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>

namespace troupe::net {

connection::connection(accepted_socket&& accepted)
    : owner_(accepted.owner), socket_(owner_.context(), std::move(accepted.socket)),
      received_(std::move(accepted.received)), id_(accepted.id), surplus_(accepted.surplus),
      guard_(accepted.guard) {
  if (!accepted.ssl) return;
  tls_ = std::make_unique<tls_session>(socket_, std::move(accepted.ssl));
  tls_->resume();
}

void connection::hand_over(listener& to, std::string received) {
  closed_ = true;
  owner_.pass_on(*this, to, std::move(received));
}

/// Asks the system, because a protocol does not read while it has no room for requests.
bool connection::client_has_closed() {
  pollfd state{socket_.descriptor(), POLLRDHUP, 0};
  return ::poll(&state, 1, 0) > 0;
}

bool connection::client_has_left(std::chrono::milliseconds patience) {
  // A close that belongs to the request follows it within this time.
  constexpr std::chrono::milliseconds close_delay_max{100};
  tcp_info state{};
  socklen_t size = sizeof state;
  if (!client_has_closed()) return false;
  if (::getsockopt(socket_.descriptor(), IPPROTO_TCP, TCP_INFO, &state, &size) != 0) return true;
  // The segment with the close is the last one, and like each it counts as an acknowledgement.
  const std::chrono::milliseconds data_age{state.tcpi_last_data_recv}, close_age{state.tcpi_last_ack_recv};
  return data_age >= patience || data_age - close_age >= close_delay_max;
}

std::string connection::client_address() const {
  namespace ip = boost::asio::ip;
  ip::tcp::endpoint client;
  auto size = static_cast<socklen_t>(client.capacity());
  if (::getpeername(socket_.descriptor(), client.data(), &size) != 0) return {};
  const auto address = client.address();
  if (address.is_v4()) return address.to_string();
  if (address.to_v6().is_v4_mapped()) return ip::make_address_v4(ip::v4_mapped, address.to_v6()).to_string();
  auto bytes = address.to_v6().to_bytes();
  std::fill(bytes.begin() + 8, bytes.end(), 0);
  return ip::address_v6{bytes}.to_string() + "/64";
}

void connection::handshake(std::function<void(error_code)> done) {
  auto ssl = owner_.options_.tls->new_connection(owner_.options_.alpn);
  // Credentials with a CA resume no sessions, so this one is of no use at another port.
  if (ssl && !owner_.options_.asks_for_certificate) ::SSL_set_verify(ssl.get(), SSL_VERIFY_NONE, nullptr);
  tls_ = std::make_unique<tls_session>(socket_, std::move(ssl));
  tls_->handshake([this, done = std::move(done)](error_code ec, std::size_t) {
    if (ec && !closed_) {
      if (ec != boost::asio::error::eof) ++owner_.counters_.handshakes_failed;
      tls_.reset();
    }
    done(ec);
  });
}

void connection::write_slice(const std::shared_ptr<long_write>& open) {
  std::size_t bytes = 0;
  for (open->slice.clear(); !open->rest.empty() && bytes < loop_turns::turn_bytes;) {
    const auto part = boost::asio::buffer(open->rest.front() + open->offset, loop_turns::turn_bytes - bytes);
    open->slice.push_back(part);
    bytes += part.size();
    open->offset += part.size();
    if (open->offset < open->rest.front().size()) continue;
    open->rest = open->rest.subspan(1);
    open->offset = 0;
  }
  auto step = [this, open] {
    write_now(open->slice, [this, open](error_code ec, std::size_t) {
      if (!ec && closed_) ec = boost::asio::error::operation_aborted;
      ec || open->rest.empty() ? open->done(ec, 0) : write_slice(open);
    });
  };
  auto& turns = owner_.budget_->turns;
  turns.admits(bytes) ? step() : turns.defer(bytes, std::move(step));
}

void connection::acknowledge_now() {
  const int on = 1;
  // If it fails, the acknowledgement only comes later.
  ::setsockopt(socket_.descriptor(), IPPROTO_TCP, TCP_QUICKACK, &on, sizeof on);
}

void connection::finish_sending() {
  finished_ = true;
  if (tls_) tls_->finish();
  ::shutdown(socket_.descriptor(), SHUT_WR); // if it fails, so does the next read
}

void connection::close_socket(bool writing) {
  if (std::exchange(closed_, true)) return;
  if (tls_ && !writing && !finished_) tls_->finish();
  socket_.close();
  owner_.remove(id_);
}

} // namespace troupe::net
