#include "actors/cluster/identity_driver.hpp"

#include "raft/peer_identity.hpp"

#include <spdlog/spdlog.h>

#include <utility>

namespace troupe {

void identity_driver::start() {
  const auto& self = ctx_.options.self;
  if (file_.record().bootstrap.formed)
    become_formed(/*awaits_log=*/is_read_replica(self.storage));
  else if (file_.accepted() || !ctx_.options.join)
    follow(founding_.emplace(ctx_, file_, links_, advice_).carry_out());
  else if (!is_read_replica(self.storage))
    spdlog::info("cluster: waits to be added: troupe member add {}", self.id.name);
}

void identity_driver::handle(links_ready ready) {
  for (const auto& address : links_.replace(std::move(ready)))
    disconnected(address);
  want_links();
}

void identity_driver::handle(const link_state& l) {
  disconnected(l.address);
  if (l.up) links_.connected(l);
  if (founding_) {
    if (l.up) founding_->connected(l.address);
    return follow(founding_->carry_out());
  }
  if (l.up && checking_)
    checking_->connected(l.address, l.process);
  else if (l.up)
    joining_.connected(l.address);
  want_links();
}

void identity_driver::handle(const handshake_received& r) {
  if (checking_ && checking_->awaits_log()) return; // the other node repeats its hello
  const auto* refused = std::get_if<raft::hello_refused>(&r.message);
  if (refused && refused->reason == raft::hello_verdict::accept) return ctx_.warn(refused->sentence);
  advise(r);
  if (checking_) return checking_->received(r.address, r.message);
  if (join(r.message)) return;
  if (founding_) return follow(founding_->received(r.address, r.message));
  joining_.received(r.address, r.message);
}

void identity_driver::handle(const link_answered& a) {
  if (checking_) checking_->answered(a.address, a.ping);
}

void identity_driver::handle(const tick& t) {
  ctx_.now_ms = t.steady_ms;
  if (founding_) follow(founding_->time_passed());
  if (checking_ && !checking_->tick()) return;
  if (ctx_.now_ms < next_hello_ms_) return;
  next_hello_ms_ = ctx_.now_ms + raft::hello_period_ms;
  if (founding_)
    follow(founding_->tick());
  else if (checking_)
    checking_->repeat_hellos();
  else
    joining_.repeat_hellos();
}

void identity_driver::handle(const members_known& m) {
  is_alone_ = m.known.newest.members.size() == 1;
  checking_->members_changed(m.known);
}

void identity_driver::handle(const log_lost& l) {
  checking_->lost_its_log(l.member_id, l.process);
}

feature_level identity_driver::record_level(feature_level level) {
  file_.raise_level(level);
  if (checking_) checking_->set_level(file_.level());
  return file_.level();
}

void identity_driver::follow(cluster_founding::progress reached) {
  using progress = cluster_founding::progress;
  switch (reached) {
  case progress::goes_on: return;
  case progress::formed: return become_formed();
  case progress::met_a_cluster: founding_.reset(); return joining_.met_a_cluster();
  case progress::refused: return founding_.reset();
  }
}

bool identity_driver::join(const raft::handshake_message& message) {
  const auto* told = std::get_if<raft::formed_membership>(&message);
  if (!told || !told->at.index || file_.accepted()) return false;
  if (!raft::find_storage(told->formed, ctx_.options.self)) return false;
  if (file_.record_join(told->formed, told->at)) become_formed();
  return true;
}

void identity_driver::become_formed(bool awaits_log) {
  const auto& formed = *file_.accepted();
  const bool has_joined = file_.record().joined_at.has_value();
  founding_.reset();
  spdlog::info("cluster: {} cluster={} members={}", has_joined ? "joined" : "formed",
               formed.cluster.to_string(), formed.members.size());
  ctx_.out.send(cluster_formed{formed, has_joined, ctx_.options.self});
  checking_.emplace(ctx_, file_, links_, advice_, awaits_log).start();
}

void identity_driver::advise(const handshake_received& r) {
  // With --form-or-join the new nodes find their way by themselves.
  if (ctx_.options.form_or_join) return;
  const auto give = [this](start_advice::output advice) {
    for (const auto& line : advice.log)
      ctx_.warn(line);
    for (auto& m : advice.messages)
      links_.send(m.to, std::move(m.body));
  };
  if (is_alone_) give(advice_.received_alone(r.address, r.message));
  if (founding_ && !file_.accepted()) give(advice_.received_forming(r.address, r.message));
}

void identity_driver::disconnected(const std::string& address) {
  if (founding_) founding_->disconnected(address);
  if (checking_) checking_->disconnected(address);
  advice_.disconnected(address);
  links_.disconnected(address);
}

void identity_driver::want_links() {
  if (checking_)
    checking_->want_links();
  else
    joining_.want_links();
}

} // namespace troupe
