#include "storage/snapshots/read_view.hpp"

#include "base/assert.hpp"
#include "storage/snapshots/chunk_encoder.hpp"
#include "storage/state/state_machine.hpp"

namespace troupe::storage {

struct read_view::impl {
  impl(const state_parts& m, std::int64_t now_ms) : captured(m), opened_at_ms(now_ms) {}

  captured_state captured;
  std::int64_t opened_at_ms;
  chunk_encoder chunks{captured};
  history_position items; ///< the progress of next_items()
};

read_view::read_view(const state_parts& state, std::int64_t now_ms)
    : impl_(std::make_unique<impl>(state, now_ms)) {}
read_view::read_view(read_view&&) noexcept = default;
read_view& read_view::operator=(read_view&&) noexcept = default;
read_view::~read_view() = default;

const snapshot_meta& read_view::meta() const {
  return impl_->captured.state.meta;
}
revision_t read_view::revision() const {
  return impl_->captured.state.revision;
}
revision_t read_view::compacted() const {
  return impl_->captured.state.compacted;
}
std::int64_t read_view::opened_at_ms() const {
  return impl_->opened_at_ms;
}
bool read_view::done() const {
  return impl_->chunks.done();
}

void read_view::renumber(const renumbering& how) {
  TROUPE_ASSERT(!impl_->chunks.has_begun(), "a snapshot has one numbering");
  impl_->captured.renumber(how);
}

void read_view::reduce_for_hash() {
  TROUPE_ASSERT(!impl_->chunks.has_begun(), "no chunk was read");
  impl_->chunks.reduce_for_hash();
}

query_result read_view::run(const query& q) const {
  return run_query(*impl_->captured.keys, q, impl_->captured.readable, impl_->captured.newest);
}

std::string read_view::next_chunk(std::size_t bytes_max) {
  auto bytes = next_sparse_chunk(bytes_max).fill(impl_->captured.values.get());
  if (!bytes) throw unreadable_value{bytes.error().detail};
  return *std::move(bytes);
}

sparse_chunk read_view::next_sparse_chunk(std::size_t bytes_max) {
  return impl_->chunks.next(bytes_max);
}

bool read_view::items_done() const {
  return impl_->items.done;
}
const embedding_state& read_view::embedding() const {
  return impl_->captured.model;
}
const collection_table& read_view::collections() const {
  return impl_->captured.collections;
}

std::vector<key_change> read_view::next_items(std::size_t bytes_max) {
  TROUPE_ASSERT(!items_done(), "nothing is left to read");
  std::vector<key_change> items;
  std::size_t bytes = 0;
  auto newest = impl_->captured.newest;
  impl_->captured.keys->walk(impl_->items, newest, newest, [&](std::string_view key, const version& v) {
    auto& item = items.emplace_back(
        key_change{std::string(key), true, v.value, v.type(), v.mod_revision, std::nullopt});
    if (auto* e = impl_->captured.embedding_of(key, v))
      item.embedding = {v.mod_revision, e->outcome, e->vectors};
    bytes += item.cost();
    return bytes < bytes_max;
  });
  return items;
}

std::optional<read_view> open_read_view(state_machine& machine, std::int64_t now_ms) {
  if (machine.read_views() >= read_views_max) return std::nullopt;
  return read_view{machine.parts(), now_ms};
}

} // namespace troupe::storage
