#include "actors/search/indexer_context.hpp"

#include "search/engine/catalog_selection.hpp"

namespace troupe {

namespace {

std::shared_ptr<const indexer_options> completed(indexer_options options) {
  if (!options.own_threads) options.turns = {INT64_MAX, INT64_MAX, INT64_MAX, options.turns.light};
  return std::make_shared<const indexer_options>(std::move(options));
}

} // namespace

indexer_context::indexer_context(indexer_pointer self, indexer_options options)
    : self_(self), options_(completed(std::move(options))), gate_(options_->threads) {}

std::function<void()> indexer_context::on_index(change_action action) {
  return [this, action = std::move(action)] {
    const auto held = index_; // the action may replace it
    action(*held);
  };
}

void indexer_context::change(change_action action, index_gate::changed_parts parts) {
  gate_.change(on_index(std::move(action)), std::move(parts));
  run_gate();
}

void indexer_context::rearrange(change_action action, index_gate::spares_parts spares) {
  gate_.rearrange(on_index(std::move(action)), std::move(spares));
  run_gate();
}

void indexer_context::run_gate() {
  if (std::exchange(runs_gate_, true)) return;
  while (const auto action = gate_.next_action())
    action();
  runs_gate_ = false;
}

void indexer_context::do_work(bool is_long, const search::part_set& parts, const change_action& work,
                              const std::function<void()>& then) {
  if (is_long) return worker_.run(index_, parts, work, then);
  work(*index_);
  then();
}

void indexer_context::want_step() {
  if ((!later_.empty() || !to_merge_.empty()) && !std::exchange(is_step_sent_, true))
    self_->send(self_, merge_index{});
}

void indexer_context::later(std::function<void()> step) {
  later_.push_back(std::move(step));
  want_step();
}

void indexer_context::take_steps() {
  is_step_sent_ = false;
  if (!later_.empty()) {
    const auto step = std::move(later_.front());
    later_.pop_front();
    step();
  }
  if (!to_merge_.empty()) {
    const auto name = std::move(to_merge_.front());
    to_merge_.pop_front();
    merge(name, false);
  }
  want_step();
}

void indexer_context::merge(const std::string& name, bool is_long) {
  const search::part_set part{name};
  const auto work = [name](search::catalog& index) { index.merge_part(name); };
  const auto go_on = [this, name, part] {
    merging_.erase(name);
    want_merge(part, true);
  };
  change([=, this](search::catalog&) { do_work(is_long, part, work, go_on); },
         [name] { return search::part_set{name}; });
}

void indexer_context::want_merge(const search::part_set& among, bool is_long) {
  for (auto& name : index_->parts_with_work(among)) {
    if (!merging_.insert(name).second) continue;
    if (is_long)
      worker_.in_turn([this, name] { merge(name, true); });
    else
      to_merge_.push_back(std::move(name));
  }
  want_step();
  if (!index_->can_settle() || std::exchange(is_settling_, true)) return;
  const auto settle = [this](search::catalog& index) {
    is_settling_ = false;
    if (index.can_settle()) index.settle();
    want_merge();
    on_settled();
  };
  const auto spares = [this](const search::part_set& read) {
    return are_steady(*index_, read, index_->table());
  };
  later([=, this] { rearrange(settle, spares); });
}

void indexer_context::accept(const search::index_requests& requests) {
  index_->accept(requests);
  want_merge(search::part_set::all(), true);
}

search::engine::sizes indexer_context::size() const {
  auto size = (loading != nullptr ? *loading : *index_).size();
  (options_->text ? size.text_bytes : size.vector_bytes) += cache_bytes;
  return size;
}

} // namespace troupe
