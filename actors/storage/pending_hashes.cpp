#include "actors/storage/pending_hashes.hpp"

namespace troupe {

void pending_hashes::order(index_t index, storage::state_machine& machine) {
  state_.reset();
  awaited_ = machine.applied() > index ? index_t{} : index;
  if (!awaited_) result_ = {index, {}, {}, "it had passed that entry"};
  applied(machine.applied(), machine);
}

void pending_hashes::begin(storage::state_machine& machine) {
  state_hashed result{std::exchange(awaited_, {}), machine.revision(), {}, {}};
  if (auto view = open_read_view(machine, 0)) {
    state_ = {storage::state_hasher::of_state(*std::move(view)), std::move(result)};
    return;
  }
  result.why_not = "too many read views are open";
  result_ = std::move(result);
}

void pending_hashes::add(const hash_keys& asked, storage::state_machine& machine, answer_collector& answers) {
  const auto at = asked.revision.value_or(machine.revision());
  key_hash result{machine.revision(), machine.compacted(), at, {}};
  if (at < result.compacted || at > result.revision) return answers.add(asked.sink, answer{asked.id, result});
  auto view = keys_.size() < key_hashes_max ? open_read_view(machine, 0) : std::nullopt;
  if (!view) return answers.refuse(asked.sink, asked.id, overloaded());
  keys_.push_back({storage::state_hasher::of_keys(*std::move(view), at), asked, std::move(result)});
}

void pending_hashes::abandon(index_t snapshot, answer_collector& answers) {
  const auto ordered = state_                 ? state_->result.index
                       : awaited_ <= snapshot ? std::exchange(awaited_, {})
                                              : index_t{};
  if (ordered) result_ = {ordered, {}, {}, "it is loading a snapshot"};
  state_.reset();
  for (const auto& one : std::exchange(keys_, {}))
    answers.refuse(one.asked.sink, one.asked.id,
                   {refusal_kind::not_ready, 1'000, "this node is loading a snapshot; ask again"});
}

void pending_hashes::step(answer_collector& answers) {
  if (auto hash = state_ ? state_->hasher.step(step_bytes) : std::nullopt) {
    result_ = std::move(state_->result);
    result_->hash = *std::move(hash);
    state_.reset();
  }
  if (auto hash = keys_.empty() ? std::nullopt : keys_.front().hasher.step(step_bytes)) {
    auto& done = keys_.front();
    done.result.hash = *std::move(hash);
    answers.add(done.asked.sink, answer{done.asked.id, std::move(done.result)});
    keys_.pop_front();
  }
}

} // namespace troupe
