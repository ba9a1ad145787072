#include "client/failure_reason.hpp"

#include "command/health.hpp"

#include <utility>

namespace troupe::client {

void failure_reason::refused(const refusal& why) {
  replace(why.detail, why.kind == refusal_kind::no_leader ? source::refusal_without_leader : source::other);
}

void failure_reason::learn(const cluster_status& status) {
  if (status.leader) {
    if (source_ != source::other) set(only_timed_out);
  } else if (source_ != source::refusal_without_leader) { // A refusal also names the missing addresses.
    replace(assess(status).no_leader_reason, source::status_without_leader);
  }
}

void failure_reason::replace(std::string why, source from) {
  text_ = std::move(why);
  source_ = from;
}

} // namespace troupe::client
