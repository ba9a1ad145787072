#include "actors/cluster/cluster_founding.hpp"

#include "actors/cluster/forming_report.hpp"
#include "raft/peer_identity.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

namespace troupe {

namespace {

/// Between log lines about missing nodes, which may come and go.
constexpr std::int64_t missing_period_ms = 5'000;

} // namespace

cluster_founding::cluster_founding(identity_context& ctx, identity_file& file, const handshake_links& links,
                                   const start_advice& advice)
    : ctx_(ctx), file_(file), links_(links), advice_(advice),
      bootstrap_(ctx.options.self, ctx.options.addresses, file.record().bootstrap, ctx.options.fresh_cluster,
                 ctx.options.listen_ms != 0) {
  if (ctx.options.listen_ms != 0) listening_.emplace(ctx.now_ms, ctx.options.listen_ms);
}

cluster_founding::progress cluster_founding::time_passed() {
  if (!listening_ || !listening_->passed(ctx_.now_ms)) return progress::goes_on;
  listening_.reset();
  bootstrap_.end_listening();
  return carry_out();
}

cluster_founding::progress cluster_founding::received(const std::string& address,
                                                      const raft::handshake_message& message) {
  const auto* greeting = std::get_if<raft::hello>(&message);
  if (greeting && is_cluster_to_join(address, *greeting)) return progress::met_a_cluster;
  bootstrap_.step(address, message);
  return carry_out();
}

cluster_founding::progress cluster_founding::tick() {
  bootstrap_.tick();
  const auto reached = carry_out();
  if (reached == progress::goes_on) log_missing();
  return reached;
}

cluster_founding::progress cluster_founding::carry_out() {
  while (true) {
    auto out = bootstrap_.ready();
    if (out.persist) {
      // The node stops, and the bootstrap is never told that its record is durable.
      if (!file_.record_bootstrap(*out.persist)) return progress::goes_on;
      bootstrap_.persisted();
    }
    for (auto& m : out.messages)
      links_.send(m.to, std::move(m.body));
    if (ctx_.options.form_or_join && bootstrap_.state() == raft::bootstrap_state::replaced_storage)
      return progress::met_a_cluster;
    if (const auto& problem = bootstrap_.problem(); problem != last_problem_) {
      last_problem_ = problem;
      if (!problem.empty() && !advice_.explains_any()) ctx_.warn(problem);
    }
    switch (bootstrap_.state()) {
    case raft::bootstrap_state::waiting: break;
    case raft::bootstrap_state::formed: return progress::formed;
    case raft::bootstrap_state::replaced_storage:
    case raft::bootstrap_state::foreign_folder:
      ctx_.stop_node(exit_code::refused, bootstrap_.problem());
      return progress::refused;
    }
    if (!out.persist && out.messages.empty()) {
      report();
      return progress::goes_on;
    }
  }
}

/// Whether a node with --form-or-join has to join the cluster of this listed node. It may be no member, or a
/// learner that was added while it was down. The folder of a voter has lost data: the bootstrap refuses it.
bool cluster_founding::is_cluster_to_join(const std::string& address, const raft::hello& theirs) const {
  const auto& o = ctx_.options;
  if (!o.form_or_join || file_.accepted()) return false;
  if (!theirs.record.accepted || !theirs.record.formed) return false;
  const auto* known = raft::find_storage(*theirs.record.accepted, o.self);
  return std::ranges::binary_search(o.addresses, address) && !(known && known->voter);
}

void cluster_founding::report() {
  auto now = forming_report(bootstrap_, ctx_.options);
  if (now == reported_) return;
  reported_ = now;
  ctx_.out.send(std::move(now));
}

void cluster_founding::log_missing() {
  const auto& missing = reported_.missing;
  if (missing == last_missing_ || ctx_.now_ms < next_missing_ms_) return;
  last_missing_ = missing;
  next_missing_ms_ = ctx_.now_ms + missing_period_ms;
  if (!missing.empty())
    spdlog::info("cluster: waiting for {}; a new cluster forms when all its nodes have started", missing);
}

} // namespace troupe
