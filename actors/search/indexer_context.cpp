#include "actors/search/indexer_context.hpp"

namespace troupe {

indexer_context::indexer_context(indexer_pointer self, indexer_options options)
    : self_(self), gate_(options.threads) {
  if (!options.own_threads) options.turns = {INT64_MAX, INT64_MAX, INT64_MAX};
  options_ = std::make_shared<const indexer_options>(std::move(options));
}

void indexer_context::change(change_action action, index_gate::changed_parts parts) {
  gate_.change(
      [this, action = std::move(action)] {
        const auto held = index_; // the action may replace it
        action(*held);
      },
      std::move(parts));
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
    const auto merge = [this, name](search::catalog& index) {
      index.merge_part(name);
      want_merge();
    };
    change(merge, [name] { return search::part_set{name}; });
  }
  want_step();
}

void indexer_context::want_merge() {
  for (auto& name : index_->take_parts_with_work())
    to_merge_.push_back(std::move(name));
  want_step();
  if (!index_->can_settle() || std::exchange(is_settling_, true)) return;
  later([this] {
    change([this](search::catalog& index) {
      is_settling_ = false;
      if (index.can_settle()) index.settle();
      want_merge();
      on_settled();
    });
  });
}

search::engine::sizes indexer_context::size() const {
  auto size = (loading != nullptr ? *loading : *index_).size();
  (options_->text ? size.text_bytes : size.vector_bytes) += cache_bytes;
  return size;
}

} // namespace troupe
