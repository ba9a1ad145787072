#include "actors/raft/replicas/comparison_rounds.hpp"

#include <utility>

namespace troupe {

void comparison_rounds::ask() {
  wanted_ = true;
  advance();
}

void comparison_rounds::advance() {
  if (!ctx_.leads()) return;
  if (round_ && round_->due && round_->due->passed(ctx_.now_ms))
    for (const auto& m : round_->members.members)
      leave_out(m.id, "it did not answer in time");
  if (round_ && round_->answers.size() == round_->members.members.size()) finish();
  if (!round_ && std::exchange(wanted_, false)) begin(std::nullopt);
}

void comparison_rounds::begin(std::optional<comparison> first) {
  if (!first) ++begun_;
  const hash_order order{{ctx_.core->term(), begun_}, ctx_.core->last_index()};
  round_ = round{
      .order = order, .members = ctx_.core->members(), .began_ms = ctx_.now_ms, .first = std::move(first)};
  for (const auto& m : round_->members.members) {
    if (m.id == ctx_.options.self) continue;
    if (!ctx_.peers.is_connected(m))
      leave_out(m.id, "it is unreachable");
    else
      ctx_.send(*ctx_.peers.find(m.id), order);
  }
  order_self_(order);
}

void comparison_rounds::leave_out(const node_id& node, std::string why) {
  if (round_->members.find(node)) round_->answers.emplace(node, hash_answer{{}, {}, 0, {}, std::move(why)});
}

void comparison_rounds::peer_lost(const node_id& peer) {
  if (round_) leave_out(peer, "it is unreachable");
}

void comparison_rounds::own_revision(revision_t revision) {
  if (round_) round_->revision = revision;
}

void comparison_rounds::answered(const node_id& from, const hash_answer& answer) {
  if (!round_ || answer.of != round_->order.of || answer.index != round_->order.index) return;
  if (round_->members.find(from)) round_->answers.emplace(from, answer);
  if (from == ctx_.options.self)
    round_->due = ctx_.due_in(patience_ms + 5 * (ctx_.now_ms - round_->began_ms));
  advance();
}

void comparison_rounds::finish() {
  const auto ended = *std::exchange(round_, std::nullopt);
  comparison found{ended.order.index, ended.revision, ctx_.options.unix_ms(),
                   judge_hashes(ended.members, ended.answers, is_quarantined_)};
  std::erase_if(found.nodes, [&](const replica_result& node) {
    return node.hash.empty() && is_read_replica(ended.members.find(node.id)->storage);
  });
  if (!ended.first && has_difference(found)) return begin(std::move(found));
  const comparison_done done{ended.order.of,
                             ended.first ? confirmed(ended.members, *ended.first, std::move(found)) : found};
  for (const auto& [id, peer] : ctx_.peers.connected())
    ctx_.send(peer, done);
  tell_self_(done);
}

} // namespace troupe
