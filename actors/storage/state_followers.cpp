#include "actors/storage/state_followers.hpp"

#include "storage/state/state_machine.hpp"

namespace troupe {

storage::change_batch state_followers::answer(const changes_request& what) const {
  auto batch = machine_.changes_after(what.after, what.changes_max, what.settled);
  if (what.scan) batch.scanned = machine_.scan(*what.scan, what.scan_bytes_max);
  return batch;
}

bool state_followers::has_news(const changes_request& what) const {
  return machine_.applied() != what.after.index || machine_.embedding().id != what.model;
}

pending_values state_followers::answer(const pending_request& what) const {
  pending_values now{machine_.embedding(), machine_.revision(),
                     machine_.pending_after(what.after, what.key, what.bytes_max, what.alias),
                     machine_.level(), machine_.collections()};
  now.has_embeddings = machine_.has_embeddings();
  for (const auto& key : what.overwritten)
    now.former.emplace_back(machine_.current(key)).load();
  return now;
}

bool state_followers::has_news(const pending_request& what) const {
  const auto id = machine_.embedding().id;
  return machine_.has_pending_vectors(what.alias) ||
         what.model != (what.alias.empty() ? id : storage::embedded_by(id, machine_.collections()));
}

void state_followers::ask(changes_promise promise, const changes_request& what) {
  // Its sender has ended, or no longer wants the answer.
  if (auto former = std::exchange(indexer_, std::nullopt)) former->first.deliver(storage::change_batch{});
  if (!what.wait || has_news(what))
    promise.deliver(answer(what));
  else
    indexer_.emplace(std::move(promise), what);
}

void state_followers::ask(pending_promise promise, const pending_request& what) {
  if (!what.wait || has_news(what)) {
    promise.deliver(answer(what));
    return;
  }
  if (auto former = embedders_.extract(what.alias))
    former.mapped().first.deliver(answer(former.mapped().second));
  embedders_.try_emplace(what.alias, std::move(promise), what);
}

void state_followers::applied() {
  if (indexer_ && has_news(indexer_->second)) {
    indexer_->first.deliver(answer(indexer_->second));
    indexer_.reset();
  }
  for (auto next = embedders_.begin(); next != embedders_.end();) {
    auto& [promise, what] = next->second;
    const bool is_due = has_news(what);
    if (is_due) promise.deliver(answer(what));
    next = is_due ? embedders_.erase(next) : std::next(next);
  }
}

} // namespace troupe
