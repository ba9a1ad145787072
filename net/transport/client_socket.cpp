#include "net/transport/client_socket.hpp"

#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>

namespace troupe::net {

namespace {

constexpr int send_flags = MSG_DONTWAIT | MSG_NOSIGNAL;
constexpr std::size_t send_parts_max = 64;

} // namespace

const std::uint32_t client_socket::events = EPOLLIN | EPOLLOUT | EPOLLRDHUP | EPOLLPRI | EPOLLET;

client_socket::client_socket(boost::asio::io_context& context, boost::asio::ip::tcp::socket&& accepted)
    : context_(context), descriptor_(accepted.release()) {}

client_socket::~client_socket() {
  if (descriptor_ >= 0) ::close(descriptor_);
}

void client_socket::direction::add(std::function<void()>&& waiter) {
  if (!waiting) return waiting.swap(waiter);
  // A read behind a peek, or TLS has to write for a read.
  waiting = [first = std::move(waiting), second = std::move(waiter)] {
    first();
    second();
  };
}

void client_socket::direction::wake() {
  if (waiting) std::exchange(waiting, nullptr)();
}

void client_socket::on_events(std::uint32_t happened) {
  if ((happened & (EPOLLRDHUP | EPOLLPRI | EPOLLERR | EPOLLHUP)) != 0) reads_until_empty_ = true;
  if ((happened & (EPOLLOUT | EPOLLERR | EPOLLHUP)) != 0) {
    output_.ready = true;
    output_.wake();
  }
  if ((happened & EPOLLIN) != 0 || reads_until_empty_) {
    input_.ready = true;
    input_.wake();
  }
}

std::size_t client_socket::outcome(ssize_t returned, direction& way, error_code& ec) {
  if (returned >= 0) return static_cast<std::size_t>(returned);
  if (errno == EAGAIN) way.ready = false;
  ec.assign(errno == EINTR ? EAGAIN : errno, boost::system::system_category());
  return 0;
}

std::size_t client_socket::receive(boost::asio::mutable_buffer into, error_code& ec, bool peek) {
  if (!input_.ready) {
    ec = boost::asio::error::would_block;
    return 0;
  }
  const auto returned = ::recv(descriptor_, into.data(), into.size(), MSG_DONTWAIT | (peek ? MSG_PEEK : 0));
  const auto bytes = outcome(returned, input_, ec);
  if (returned == 0)
    ec = boost::asio::error::eof;
  else if (returned > 0 && bytes < into.size() && !peek && !reads_until_empty_)
    input_.ready = false;
  return bytes;
}

std::size_t client_socket::send(boost::asio::const_buffer bytes, error_code& ec) {
  return outcome(::send(descriptor_, bytes.data(), bytes.size(), send_flags), output_, ec);
}

client_socket::error_code client_socket::send_part(buffers& rest, std::size_t& offset) {
  error_code ec;
  if (rest.size() == 1) {
    offset += send(rest.front() + offset, ec);
  } else if (!rest.empty()) {
    std::array<iovec, send_parts_max> parts{};
    const auto count = std::min(rest.size(), parts.size());
    for (std::size_t i = 0; i < count; ++i) {
      const auto part = rest[i] + (i == 0 ? offset : 0);
      parts[i] = {const_cast<void*>(part.data()), part.size()};
    }
    msghdr message{};
    message.msg_iov = parts.data();
    message.msg_iovlen = count;
    offset += outcome(::sendmsg(descriptor_, &message, send_flags), output_, ec);
  }
  for (; !rest.empty() && offset >= rest.front().size(); rest = rest.subspan(1))
    offset -= rest.front().size();
  return ec && ec != boost::asio::error::would_block ? ec : error_code{};
}

void client_socket::cancel() {
  ++cancels_;
  for (auto* way : {&input_, &output_})
    if (way->waiting) later(std::exchange(way->waiting, nullptr));
}

void client_socket::close() {
  cancel();
  if (descriptor_ >= 0) ::close(std::exchange(descriptor_, -1));
  input_.ready = output_.ready = true; // further operations fail at once
}

} // namespace troupe::net
