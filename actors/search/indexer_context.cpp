#include "actors/search/indexer_context.hpp"

namespace troupe {

indexer_context::indexer_context(indexer_pointer self, indexer_options options)
    : self_(self), gate_(options.threads) {
  if (!options.own_threads) options.turns = {INT64_MAX, INT64_MAX, INT64_MAX};
  options_ = std::make_shared<const indexer_options>(std::move(options));
}

void indexer_context::change(change_action action) {
  gate_.change([this, action = std::move(action)] {
    const auto held = index_; // the action may replace it
    action(*held);
  });
}

void indexer_context::change_later(change_action action) {
  later_.push_back(std::move(action));
  self_->send(self_, merge_index{});
}

void indexer_context::on_later_change() {
  auto action = std::move(later_.front());
  later_.pop_front();
  change(std::move(action));
}

void indexer_context::want_merge() {
  if (std::exchange(merging_, true)) return;
  change_later([this](search::catalog& index) {
    merging_ = false;
    if (index.merge_some()) want_merge();
  });
}

search::engine::sizes indexer_context::size() const {
  auto size = index_->size();
  (options_->text ? size.text_bytes : size.vector_bytes) += cache_bytes;
  return size;
}

} // namespace troupe
