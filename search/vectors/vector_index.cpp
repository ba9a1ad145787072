#include "search/vectors/vector_index.hpp"

#include "base/assert.hpp"
#include "base/floats.hpp"
#include "search/vectors/vector_index_impl.hpp"

#include <algorithm>
#include <cmath>
#include <cstring>

namespace troupe::search {

namespace {

/// During a rebuild one of so many steps links a waiting vector and the others copy, so that copying outruns
/// new insertions and the rebuild finishes.
constexpr std::uint32_t rebuild_steps = 3;
/// Vectors that are prepared together are compared with each other on one thread.
constexpr std::size_t prepared_by_a_thread = 16;

error refused(std::string detail) {
  return error{errc::invalid_argument, std::move(detail)};
}

} // namespace

result<void> check(const vector_settings& s) {
  if (s.dimension < 1 || s.dimension > limits::vector_dimension_max) return refused("dimension: 1 to 4096");
  if (s.distance != vector_metric::cosine && s.distance != vector_metric::inner_product &&
      s.distance != vector_metric::l2)
    return refused("distance: no such metric");
  if (s.m < 2 || s.m > 256) return refused("m: 2 to 256");
  if (s.ef_construction < 1 || s.ef_construction > 10'000) return refused("ef_construction: 1 to 10000");
  if (s.ef < 1 || s.ef > 10'000) return refused("ef: 1 to 10000");
  if (!(s.rebuild_at > 0 && s.rebuild_at <= 1)) return refused("rebuild_at: above 0, to 1");
  return {};
}

bool admissible(std::span<const float> v, const vector_settings& settings) {
  if (settings.distance == vector_metric::cosine) return std::abs(squared_length(v) - 1) < 1e-3;
  return largest_magnitude(v) <= limits::vector_float_max; // false for NaN
}

/// Checks vectors and copies them into the form that is compared: normalised to length 1 for cosine.
result<std::vector<float>> vector_index::impl::prepared(std::span<const float> vectors,
                                                        std::size_t vectors_max) const {
  if (vectors.empty() || vectors.size() % floats != 0)
    return refused(std::to_string(vectors.size()) + " numbers are no vectors of dimension " +
                   std::to_string(floats));
  if (vectors.size() / floats > vectors_max)
    return refused("more than " + std::to_string(vectors_max) + " vectors at once");
  std::vector<float> copies(vectors.begin(), vectors.end());
  for (std::size_t at = 0; at < copies.size(); at += floats) {
    std::span<float> v{copies.data() + at, floats};
    const auto largest = largest_magnitude(v);
    if (!std::isfinite(largest)) return refused("a number of the vector is not finite");
    if (settings.distance != vector_metric::cosine) {
      if (largest > limits::vector_float_max) return refused("a number of the vector is larger than 1e16");
      continue;
    }
    if (largest == 0) return refused("a vector of length 0 has no direction");
    scaled_floats{v.data(), 1 / std::sqrt(squared_length(v))}.copy_to(v);
  }
  return copies;
}

std::vector<stored_vector> vector_index::impl::to_share(std::uint32_t passages, const blob& stored) const {
  const auto normalised = static_cast<std::uint16_t>(settings.distance == vector_metric::cosine ? floats : 0);
  std::vector<stored_vector> all;
  all.reserve(passages);
  for (; passages > 0; --passages)
    all.emplace_back(stored, static_cast<std::uint32_t>(stored.size() - passages * floats * sizeof(float)),
                     normalised);
  return all;
}

std::uint64_t vector_index::impl::waiting_doc::memory_bytes() const {
  std::uint64_t bytes = vectors.capacity() * sizeof(stored_vector);
  for (auto& v : vectors)
    bytes += v.own_bytes();
  return bytes;
}

vector_index::vector_index(const vector_settings& settings, vector_tie_break ties) {
  TROUPE_ASSERT(check(settings).has_value(), "settings are checked where they come from");
  impl_ = std::make_unique<impl>(settings, ties);
}
vector_index::vector_index(std::unique_ptr<impl> parts) : impl_(std::move(parts)) {}
vector_index::vector_index(vector_index&&) noexcept = default;
vector_index& vector_index::operator=(vector_index&&) noexcept = default;
vector_index::~vector_index() = default;

result<void> vector_index::put(doc_id d, std::span<const float> vectors, const blob& stored) {
  const auto copies = impl_->prepared(vectors, limits::passages_max);
  if (!copies) return copies.error();
  const std::string_view bytes{reinterpret_cast<const char*>(vectors.data()), vectors.size_bytes()};
  TROUPE_ASSERT(stored.empty() || stored.is_handle() ||
                    (stored.view().ends_with(bytes) && stored.size() % sizeof(float) == 0),
                "the stored bytes end with the vectors");
  erase(d);
  auto& i = *impl_;
  if (i.docs.size() <= d) i.docs.resize(std::max<std::size_t>(d + std::size_t{1}, i.docs.size() * 2));
  auto passages = static_cast<std::uint32_t>(vectors.size() / i.floats);
  ++i.known_docs;
  i.docs[d] = {passages, 0, vector_places::none, i.queue_begin + i.queue.size()};
  i.waiting += passages;
  i.queue.push_back({d, i.to_share(stored.empty() ? 0 : passages, stored)});
  for (auto rest = std::span{*copies}; stored.empty() && !rest.empty(); rest = rest.subspan(i.floats))
    i.queue.back().vectors.emplace_back(rest.first(i.floats));
  i.waiting_bytes += i.queue.back().memory_bytes();
  i.shown.insert(d);
  i.shown_vectors += passages;
  return {};
}

bool vector_index::share(doc_id d, const blob& stored) {
  auto& i = *impl_;
  auto& state = i.docs[d];
  if (stored.size() < state.passages * i.floats * sizeof(float)) return false;
  auto shared = i.to_share(state.passages, stored);
  for (auto at = state.last; at != vector_places::none; at = i.places.at(at).next)
    i.places.share(at, shared[i.places.at(at).passage]);
  if (state.linked == state.passages) return true;
  auto& entry = i.queue[state.queue_number - i.queue_begin];
  i.waiting_bytes -= entry.memory_bytes();
  entry.vectors = std::move(shared);
  i.waiting_bytes += entry.memory_bytes();
  return true;
}

void vector_index::erase(doc_id d) {
  auto& i = *impl_;
  if (!i.known(d)) return;
  hide(d);
  --i.known_docs;
  auto state = std::exchange(i.docs[d], {});
  for (auto at = state.last; at != vector_places::none;) {
    auto before = i.places.at(at).next;
    i.places.remove(at);
    at = before;
  }
  if (state.linked == state.passages) return;
  auto& entry = i.queue[state.queue_number - i.queue_begin];
  i.waiting -= state.passages - state.linked;
  i.waiting_bytes -= entry.memory_bytes();
  entry = {};
  i.forget_queue_front();
}

void vector_index::impl::forget_queue_front() {
  for (; !queue.empty() && queue.front().doc == no_doc; ++queue_begin)
    queue.pop_front();
}

/// Inserts so many waiting vectors. The graph does not depend on which thread has prepared them.
void vector_index::impl::link(std::size_t count) {
  std::vector<const stored_vector*> next;
  for (auto entry = queue.begin(); next.size() < count; ++entry)
    if (entry->doc != no_doc)
      for (const auto& v : std::span{entry->vectors}.subspan(docs[entry->doc].linked))
        next.push_back(&v);
  std::vector<vector_places::preparation> ready(count);
  const auto part = [&](std::size_t i) {
    ready[i] = places.prepare(*next[i], static_cast<std::uint32_t>(i));
  };
  if (settings.share_work != nullptr) settings.share_work(settings.threads, count, part);
  for (std::size_t i = 0; settings.share_work == nullptr && i < count; ++i)
    part(i);
  for (auto& one : ready)
    link_one(std::move(one));
}

/// Inserts the next waiting vector into the graph. Precondition: there is one. The front of the queue is
/// never an erased document.
void vector_index::impl::link_one(vector_places::preparation prepared) {
  auto& entry = queue.front();
  auto& state = docs[entry.doc];
  state.last =
      places.add(entry.doc, state.linked, entry.vectors[state.linked], std::move(prepared), state.last);
  ++state.linked;
  --waiting;
  if (state.linked != state.passages) return;
  waiting_bytes -= entry.memory_bytes();
  entry.doc = no_doc;
  forget_queue_front();
}

bool vector_index::link_some(std::size_t count) {
  auto& i = *impl_;
  for (; count != 0 && i.rebuilds(); --count) {
    if (i.waiting == 0 || ++i.step % rebuild_steps != 0)
      i.places.rebuild_some();
    else
      i.link(1);
  }
  for (std::size_t some = 0; count != 0 && i.waiting != 0; count -= some) {
    some = std::min(count, prepared_by_a_thread);
    i.link(std::min(i.waiting, some * i.settings.threads));
  }
  return i.waiting != 0 || i.rebuilds();
}

std::size_t vector_index::waiting() const {
  return impl_->waiting;
}

void vector_index::hide(doc_id d) {
  if (!contains(d)) return;
  impl_->shown.erase(d);
  impl_->shown_vectors -= impl_->docs[d].passages;
}

void vector_index::show(doc_id d) {
  if (!impl_->known(d) || contains(d)) return;
  impl_->shown.insert(d);
  impl_->shown_vectors += impl_->docs[d].passages;
}

bool vector_index::holds(doc_id d, std::span<const float> vectors) const {
  if (!impl_->known(d) || vectors.size() != impl_->docs[d].passages * impl_->floats) return false;
  const auto& places = impl_->places;
  for (auto m = impl_->docs[d].last; m != vector_places::none; m = places.at(m).next)
    if (!places.own_vector_of(m) && places.graph().vectors()[places.id_of(m)].empty()) return false;
  auto copies = impl_->prepared(vectors, limits::passages_max);
  return copies && std::memcmp(copies->data(), vectors_of(d).data(), vectors.size_bytes()) == 0;
}

std::vector<float> vector_index::vectors_of(doc_id d) const {
  std::vector<float> all;
  if (!impl_->known(d)) return all;
  all.resize(impl_->docs[d].passages * impl_->floats);
  impl_->each_vector(d, [&](std::uint32_t passage, scaled_floats v) {
    v.copy_to(std::span{all}.subspan(passage * impl_->floats, impl_->floats));
  });
  return all;
}

bool vector_index::contains(doc_id d) const {
  return impl_->shown.contains(d);
}

const doc_set& vector_index::contained() const {
  return impl_->shown;
}

std::uint64_t vector_index::documents() const {
  return impl_->shown.size();
}

std::uint64_t vector_index::vectors() const {
  return impl_->shown_vectors;
}

std::uint64_t vector_index::puts() const {
  return impl_->queue_begin + impl_->queue.size();
}

std::uint64_t vector_index::memory_bytes() const {
  auto& i = *impl_;
  constexpr std::size_t empty_queue_bytes = 576; // a deque begins with one block
  return sizeof i + empty_queue_bytes + i.places.memory_bytes() +
         i.docs.capacity() * sizeof(impl::doc_state) + i.shown.memory_bytes() + i.waiting_bytes +
         i.queue.size() * sizeof(impl::waiting_doc);
}

const vector_settings& vector_index::settings() const {
  return impl_->settings;
}

} // namespace troupe::search
