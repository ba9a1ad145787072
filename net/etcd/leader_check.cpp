#include "net/etcd/leader_check.hpp"

#include "net/etcd/translation/errors.hpp"

namespace troupe::net {

namespace {

constexpr std::chrono::milliseconds leader_poll{250};

} // namespace

void leader_check::add(rpc_call& stream) {
  streams_.insert(&stream);
  if (!next_) next_ = front_.after(leader_poll, [this] { look(); });
}

void leader_check::look() {
  if (front_.leader() == leader_state::missing)
    for (auto* stream : std::exchange(streams_, {}))
      stream->finish(etcd::errors::no_leader);
  next_ = streams_.empty() ? nullptr : front_.after(leader_poll, [this] { look(); });
}

} // namespace troupe::net
