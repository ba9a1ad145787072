#include "search/vectors/vector_places.hpp"

#include "base/fingerprint.hpp"
#include "search/documents/block_file.hpp"

namespace troupe::search {

namespace {

/// Members of a place whose vectors differ from that of the graph: a search compares them one by one.
constexpr std::size_t near_max = 1'000;
/// Most vectors without members that one step of a rebuild passes over, which bounds the time of a step.
constexpr int passed_over_max = 64;

std::string_view bytes_of_floats(std::span<const float> v) {
  return {reinterpret_cast<const char*>(v.data()), v.size_bytes()};
}

std::uint64_t hash_of_floats(std::span<const float> v) {
  fingerprint print;
  print.bytes(bytes_of_floats(v));
  return print.value();
}

} // namespace

bool vector_places::order::operator()(std::uint32_t a, std::uint32_t b) const {
  auto& x = places->members_[a];
  auto& y = places->members_[b];
  if (x.doc == y.doc) return x.passage < y.passage;
  auto& ties = places->ties_;
  return ties.key_of == nullptr ? x.doc < y.doc
                                : ties.key_of(ties.keys, x.doc) < ties.key_of(ties.keys, y.doc);
}

vector_places::vector_places(const vector_settings& settings, vector_tie_break ties)
    : settings_(settings), ties_(ties), graph_(settings) {}

std::uint32_t vector_places::find(std::span<const float> v) const {
  return find(v, hash_of_floats(v));
}

std::uint32_t vector_places::find(std::span<const float> v, std::uint64_t hash) const {
  auto found = by_hash_.find(hash);
  if (found == by_hash_.end()) return none;
  auto id = places_[found->second].id;
  if (graph_.vectors()[id].empty()) return none;
  return bytes_of_floats(graph_.vectors().numbers_of(id)) == bytes_of_floats(v) ? id : none;
}

vector_places::preparation vector_places::prepare(const stored_vector& v, std::uint32_t ahead) const {
  auto numbers = v.numbers(settings_.dimension);
  const auto hash = hash_of_floats(numbers);
  if (const auto equal = find(numbers, hash); equal != none) return {hash, equal};
  return {hash, none, graph_.prepare(std::move(numbers), ahead)};
}

std::uint32_t vector_places::add(doc_id d, std::uint32_t passage, const stored_vector& v,
                                 preparation prepared, std::uint32_t next) {
  auto has_room = [](const void* self, std::uint32_t id) {
    auto& of = *static_cast<const vector_places*>(self);
    if (of.place_of_[id] == none) return false;
    auto& p = of.places_[of.place_of_[id]];
    return p.all == nullptr || p.all->near.size() < near_max;
  };
  auto id = prepared.insertion ? find(prepared.insertion->probe.numbers(), prepared.hash) : prepared.equal;
  if (id == none) {
    id = graph_.add(v, *std::move(prepared.insertion), {has_room, this});
    if (id < place_of_.size()) return join(place_of_[id], d, passage, &v, next);
    new_place(id, prepared.hash);
  }
  auto m = join(place_of_[id], d, passage, nullptr, next);
  share(m, v);
  return m;
}

void vector_places::share(std::uint32_t m, const stored_vector& v) {
  if (!v.is_shared()) return;
  auto& p = places_[members_[m].place];
  if (auto* own = own_vector_of(m)) {
    near_bytes_ -= own->own_bytes();
    p.all->near[m] = v;
  } else if (p.lender == none || p.lender == m) {
    p.lender = m;
    set_floats(p, v);
  }
}

void vector_places::set_floats(const place& p, const stored_vector& v) {
  graph_.replace(p.id, v);
  if (p.new_id != none) rebuilding_->graph.replace(p.new_id, v);
}

/// Makes the place of the newest vector of the graph.
void vector_places::new_place(std::uint32_t id, std::uint64_t hash) {
  auto at = static_cast<std::uint32_t>(places_.size());
  if (free_places_.empty()) {
    places_.emplace_back();
  } else {
    at = free_places_.back();
    free_places_.pop_back();
  }
  places_[at].id = id;
  place_of_.push_back(at);
  places_[at].hash = hash;
  by_hash_[hash] = at;
}

std::uint32_t vector_places::join(std::uint32_t place, doc_id d, std::uint32_t passage,
                                  const stored_vector* own, std::uint32_t next) {
  auto m = removed_;
  if (m == none) {
    m = static_cast<std::uint32_t>(members_.size());
    members_.emplace_back();
  } else {
    removed_ = members_[m].next;
    --free_members_;
  }
  members_[m] = {d, passage, place, next};
  auto& p = places_[place];
  used_ += is_used(p) ? 0 : 1;
  if (!is_used(p) && own == nullptr) {
    p.only = m;
    return m;
  }
  if (p.all == nullptr) {
    p.all = std::make_unique<shared>(shared{absl::btree_set<std::uint32_t, order>{order{this}}, {}});
    if (p.only != none) p.all->equal.insert(std::exchange(p.only, none));
  }
  if (own == nullptr) {
    p.all->equal.insert(m);
  } else {
    p.all->near.emplace(m, *own);
    near_bytes_ += sizeof *own + own->own_bytes();
  }
  return m;
}

void vector_places::remove(std::uint32_t m) {
  auto& p = places_[members_[m].place];
  if (p.lender == m) {
    p.lender = none;
    if (!graph_.vectors()[p.id].is_on_disk()) set_floats(p, stored_vector{graph_.vectors().numbers_of(p.id)});
  }
  if (p.only == m) {
    p.only = none;
  } else if (auto* own = own_vector_of(m)) {
    near_bytes_ -= sizeof *own + own->own_bytes();
    p.all->near.erase(m);
  } else {
    p.all->equal.erase(m);
  }
  if (p.all != nullptr && p.all->near.empty() && p.all->equal.size() <= 1) {
    if (!p.all->equal.empty()) p.only = *p.all->equal.begin();
    p.all.reset();
  }
  used_ -= is_used(p) ? 0 : 1;
  members_[m] = {no_doc, 0, none, std::exchange(removed_, m)};
  ++free_members_;
}

const stored_vector* vector_places::own_vector_of(std::uint32_t m) const {
  auto& p = places_[members_[m].place];
  if (p.all == nullptr) return nullptr;
  auto own = p.all->near.find(m);
  return own == p.all->near.end() ? nullptr : &own->second;
}

stored_vector vector_places::vector_of(std::uint32_t m) const {
  auto* own = own_vector_of(m);
  return own != nullptr ? own->loaded() : graph_.vectors().loaded(id_of(m));
}

bool vector_places::rebuild_due() const {
  return rebuilding_.has_value() ||
         (unused() != 0 &&
          static_cast<double>(unused()) >= settings_.rebuild_at * static_cast<double>(graph_.size()));
}

void vector_places::rebuild_some() {
  if (!rebuilding_) rebuilding_.emplace(rebuild{vector_graph{settings_}, {}, 0});
  for (int passed_over = 0; passed_over < passed_over_max; ++passed_over) {
    if (rebuilding_->next == graph_.size()) return finish_rebuild();
    auto id = rebuilding_->next++;
    auto place = place_of_[id];
    if (!is_used(places_[place])) {
      drop(place);
      continue;
    }
    places_[place].new_id = rebuilding_->graph.add(graph_.vectors().loaded(id));
    rebuilding_->graph.replace(places_[place].new_id, graph_.vectors()[id]);
    rebuilding_->place_of.push_back(place);
    return;
  }
}

/// Frees a place without members. Its vector stays in the old graph until the rebuild ends.
void vector_places::drop(std::uint32_t place) {
  auto id = std::exchange(places_[place].id, none);
  auto taking = by_hash_.find(places_[place].hash);
  if (taking != by_hash_.end() && taking->second == place) by_hash_.erase(taking);
  place_of_[id] = none;
  free_places_.push_back(place);
}

void vector_places::finish_rebuild() {
  graph_ = std::move(rebuilding_->graph);
  place_of_ = std::move(rebuilding_->place_of);
  rebuilding_.reset();
  for (auto at : place_of_)
    places_[at].id = std::exchange(places_[at].new_id, none);
}

std::uint64_t vector_places::memory_bytes() const {
  constexpr std::size_t set_entry_bytes = 8; // of members that share a place
  auto bytes = graph_.memory_bytes() + place_of_.capacity() * sizeof place_of_[0] +
               places_.capacity() * sizeof places_[0] + free_places_.capacity() * sizeof free_places_[0] +
               by_hash_.capacity() * (sizeof(decltype(by_hash_)::value_type) + 1) +
               members_.capacity() * sizeof members_[0] + (members() - used_) * set_entry_bytes +
               near_bytes_ + graph_.vectors().own_bytes();
  if (rebuilding_)
    bytes += rebuilding_->graph.memory_bytes() + rebuilding_->place_of.capacity() * sizeof place_of_[0];
  return bytes;
}

void vector_places::write(block_writer& out) const {
  graph_.write(out);
  for (std::uint32_t id = 0; id < graph_.size(); ++id)
    if (graph_.vectors()[id].own_bytes() == 0)
      out.value(place_of_[id] == none ? 0 : places_[place_of_[id]].hash);
}

result<void> vector_places::read(block_reader& in) {
  auto graph = vector_graph::read(in, settings_);
  if (!graph) return graph.error();
  graph_ = std::move(*graph);
  for (std::uint32_t id = 0; id < graph_.size(); ++id)
    new_place(id, graph_.vectors()[id].empty() ? in.value<std::uint64_t>()
                                               : hash_of_floats(graph_.vectors().numbers_of(id)));
  return {};
}

std::uint32_t vector_places::restore(doc_id d, std::uint32_t passage, std::uint32_t id,
                                     const stored_vector* own, std::uint32_t next) {
  if (id >= graph_.size()) return none;
  return join(place_of_[id], d, passage, own, next);
}

} // namespace troupe::search
