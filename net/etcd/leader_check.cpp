#include "net/etcd/leader_check.hpp"

#include "net/etcd/translation/errors.hpp"

namespace troupe::net {

namespace {

constexpr std::chrono::milliseconds leader_poll{500};
/// Calls are refused until the new leader is noticed.
constexpr std::chrono::milliseconds missing_leader_poll{50};

} // namespace

leader_check::~leader_check() {
  if (open_ != 0) front_.cancel(open_);
}

bool leader_check::is_missing() {
  if (!std::exchange(looking_, true)) next_ = front_.after(leader_poll, [this] { look(); });
  return missing_;
}

void leader_check::look() {
  const auto id = front_.submit({0, front_.timeout_ms(), status_request{}, {member_caller}}, {},
                                [this](const answer_body& body) { on_status(body); });
  if (front_.is_open(id)) open_ = id;
}

void leader_check::on_status(const answer_body& body) {
  open_ = 0;
  const auto now = frontend::clock::now();
  if (const auto* status = std::get_if<cluster_status>(&body)) {
    absent_since_ = status->leader ? std::nullopt : std::optional{absent_since_.value_or(now)};
    missing_ = absent_since_ && now - *absent_since_ >= patience;
  }
  if (missing_)
    for (auto* stream : std::exchange(streams_, {}))
      stream->finish(etcd::errors::no_leader);
  looking_ = absent_since_ || !streams_.empty();
  if (looking_) next_ = front_.after(absent_since_ ? missing_leader_poll : leader_poll, [this] { look(); });
}

} // namespace troupe::net
