#pragma once

// CAF's stream with one system call for a small frame in each direction. CAF itself reads head, body and then
// nothing; and it writes only after asking epoll to report room, which it then has to take back.

#include <caf/io/network/stream.hpp>
#include <caf/policy/tcp.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <memory>
#include <type_traits>
#include <utility>

namespace troupe::net {

/// A transport policy for CAF's stream that buffers the reads of `Policy` (TCP or TLS), so that one system
/// call serves several small reads. Writes are passed through.
template <class Policy>
class read_ahead {
public:
  using rw_state = caf::io::network::rw_state;

  template <class... Ts>
  explicit read_ahead(Ts&&... policy) : policy_(std::forward<Ts>(policy)...) {}

  /// Lets read_some() read the socket again. Call it when the socket has been reported as readable.
  void readable() { drained_ = false; }

  /// Copies up to `room` bytes to `to`, and sets `size` to their number. Refills an empty buffer from the
  /// socket; a read of at least `capacity` bypasses an empty buffer. After a short refill over TCP it does
  /// not read the socket until readable() is called, and succeeds with 0 bytes once the buffer is empty. If
  /// it reads the socket, it returns the state that `Policy` reports.
  rw_state read_some(std::size_t& size, int socket, void* to, std::size_t room) {
    size = 0;
    if (begin_ == end_) {
      // If more has arrived after all, the socket is reported again.
      if (drained_) return rw_state::success;
      if (room >= capacity) return policy_.read_some(size, socket, to, room);
      begin_ = end_ = 0;
      const auto state = policy_.read_some(end_, socket, bytes_->data(), capacity);
      if (state != rw_state::success) return state;
      // TLS returns one record at a time, whatever else waits.
      drained_ = std::is_same_v<Policy, caf::policy::tcp> && end_ < capacity;
    }
    size = std::min(room, end_ - begin_);
    std::copy_n(bytes_->data() + begin_, size, static_cast<char*>(to));
    begin_ += size;
    return rw_state::success;
  }
  rw_state write_some(std::size_t& size, int socket, const void* from, std::size_t bytes) {
    return policy_.write_some(size, socket, from, bytes);
  }
  /// Returns whether CAF must read again without waiting for epoll, which knows nothing of the bytes that are
  /// buffered here or in `Policy`. The arguments only go on to `Policy`.
  bool must_read_more(int socket, std::size_t threshold) {
    return begin_ != end_ || policy_.must_read_more(socket, threshold);
  }

private:
  /// The size of the buffer: that of the largest TLS record, so that no read leaves a part of one behind.
  static constexpr std::size_t capacity = 16u << 10;

  Policy policy_;
  std::unique_ptr<std::array<char, capacity>> bytes_ =
      std::make_unique_for_overwrite<std::array<char, capacity>>();
  std::size_t begin_ = 0; ///< the buffered bytes are those from begin_ up to end_
  std::size_t end_ = 0;
  bool drained_ = false; ///< the last read found less than it had room for
};

/// A stream of CAF that reads through read_ahead, and can write without waiting for epoll.
template <class Policy>
class direct_stream : public caf::io::network::stream {
public:
  template <class... Ts>
  direct_stream(caf::io::network::default_multiplexer& loop, int socket, Ts&&... policy)
      : stream(loop, socket), policy_(std::forward<Ts>(policy)...) {}

  /// Reads or writes as CAF's own stream does. A read event first lets read_ahead read the socket again.
  void handle_event(caf::io::network::operation what) override {
    if (what == caf::io::network::operation::read) policy_.readable();
    handle_event_impl(what, policy_);
  }

  /// Writes as much of the write buffer as the socket takes at once, and leaves the rest to CAF; all of it if
  /// CAF is already writing. A failure is ignored here, and CAF meets it again in its own attempt, because
  /// the broker is not prepared to lose a connection while it writes. CAF reports that failure to `owner`.
  void write_now(const manager_ptr& owner) {
    auto& bytes = wr_buf();
    std::size_t written = 0;
    if (!state_.writing && !bytes.empty() &&
        policy_.write_some(written, fd(), bytes.data(), bytes.size()) == caf::io::network::rw_state::success)
      bytes.erase(bytes.begin(), bytes.begin() + static_cast<std::ptrdiff_t>(written));
    flush(owner);
  }

private:
  read_ahead<Policy> policy_;
};

} // namespace troupe::net
