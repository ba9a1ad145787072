#include "search/documents/block_file.hpp"
#include "search/vectors/vector_index_impl.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

constexpr block_file_kind vector_index_file{"troupeVI", 3};

void write_settings(block_writer& out, const vector_settings& s) {
  out.value(s.dimension);
  out.value(s.distance);
  out.value(s.m);
  out.value(s.ef_construction);
}

/// Whether the saved graph was built with the settings that matter for its structure: dimension, metric, M
/// and ef_construction.
bool same_settings(block_reader& in, vector_settings& wanted) {
  auto dimension = in.value<std::uint32_t>();
  auto distance = in.value<std::uint8_t>();
  auto m = in.value<std::uint32_t>();
  auto ef_construction = in.value<std::uint32_t>();
  if (wanted.dimension == 0 && distance <= static_cast<std::uint8_t>(vector_metric::l2)) {
    wanted.dimension = dimension;
    wanted.distance = static_cast<vector_metric>(distance);
  }
  return check(wanted) && dimension == wanted.dimension &&
         distance == static_cast<std::uint8_t>(wanted.distance) && m == wanted.m &&
         ef_construction == wanted.ef_construction;
}

} // namespace

void vector_index::write(block_writer& out) const {
  auto& i = *impl_;
  write_settings(out, i.settings);
  std::vector<std::uint32_t> positions(i.docs.size());
  out.value(static_cast<std::uint32_t>(i.known_docs));
  std::uint32_t position = 0;
  for (doc_id d = 0; d < i.docs.size(); ++d) {
    if (!i.known(d)) continue;
    positions[d] = position++;
    out.value(d);
    out.small_count(i.docs[d].passages);
    out.small_count(i.docs[d].linked);
  }
  i.places.write(out);
  std::vector<float> numbers(i.floats);
  auto write_vector = [&](const stored_vector& v) {
    v.loaded().floats().copy_to(numbers);
    out.bytes(numbers.data(), numbers.size() * sizeof(float));
  };
  std::vector<std::uint32_t> members;
  for (auto& state : i.docs) {
    members.resize(state.linked);
    for (auto at = state.last; at != vector_places::none; at = i.places.at(at).next)
      members[i.places.at(at).passage] = at;
    for (auto m : members) {
      auto* own = i.places.own_vector_of(m);
      out.value(i.places.id_of(m));
      out.value(static_cast<std::uint8_t>(own != nullptr));
      if (own != nullptr) write_vector(*own);
    }
  }
  for (auto& entry : i.queue) {
    if (entry.doc == no_doc) continue;
    auto& state = i.docs[entry.doc];
    out.value(positions[entry.doc]);
    for (auto passage = state.linked; passage < state.passages; ++passage)
      write_vector(entry.vectors[passage]);
  }
}

/// Reads the documents into `docs` (their vectors follow later) and `shown`. Appends the id of each document
/// to `ids`, in the order of the file.
void vector_index::impl::read_documents(block_reader& in, std::span<const doc_id> renamed,
                                        std::vector<doc_id>& ids) {
  constexpr std::size_t entry_bytes = 4 + 1 + 1;
  auto count = in.value<std::uint32_t>();
  if (count > in.remaining_max() / entry_bytes || (!renamed.empty() && renamed.size() != count))
    return in.refuse("the number of documents is impossible");
  // `docs` is indexed by id, so a crafted file with one huge id could cause a huge allocation. Saved ids are
  // dense; refuse lists that are sparser than one id in a thousand.
  constexpr std::uint64_t sparseness_max = 1'000;
  std::uint64_t least = 0;
  for (std::uint32_t place = 0; place < count && !in.failed(); ++place) {
    doc_id saved = in.value<std::uint32_t>();
    auto passages = in.small_count();
    auto linked = in.small_count();
    auto d = renamed.empty() ? saved : renamed[place];
    if (saved < least || passages < 1 || passages > limits::passages_max || linked > passages ||
        d == no_doc || (renamed.empty() && d > std::uint64_t{1} << 20 && d / sparseness_max > count))
      return in.refuse("a document is impossible");
    least = std::uint64_t{saved} + 1;
    if (docs.size() <= d) docs.resize(std::max<std::size_t>(d + std::size_t{1}, docs.size() * 2));
    if (known(d)) return in.refuse("a document is there twice");
    docs[d].passages = passages;
    docs[d].linked = linked;
    ids.push_back(d);
    shown.insert(d);
    shown_vectors += passages;
  }
  known_docs = count;
}

/// Reads which vector of the graph each passage has.
void vector_index::impl::read_linked(block_reader& in, std::span<const doc_id> ids) {
  std::vector<float> own(floats);
  for (auto d : ids) {
    auto& state = docs[d];
    for (std::uint32_t passage = 0; passage < state.linked && !in.failed(); ++passage) {
      auto id = in.value<std::uint32_t>();
      auto has_own = in.value<std::uint8_t>() != 0;
      if (has_own) in.bytes(own.data(), floats * sizeof(float));
      if (in.failed()) return;
      if (has_own && !admissible(own, settings)) return in.refuse("a vector is impossible");
      auto copy = has_own ? stored_vector{own} : stored_vector{};
      state.last = places.restore(d, passage, id, has_own ? &copy : nullptr, state.last);
      if (state.last == vector_places::none) return in.refuse("a passage has no vector in the graph");
    }
  }
}

void vector_index::impl::read_waiting(block_reader& in, std::span<const doc_id> ids) {
  std::size_t expected = 0;
  for (auto d : ids)
    expected += docs[d].linked != docs[d].passages ? 1 : 0;
  std::vector<bool> seen(ids.size());
  std::vector<float> numbers(floats);
  for (; expected != 0 && !in.failed(); --expected) {
    auto place = in.value<std::uint32_t>();
    if (place >= ids.size() || seen[place]) return in.refuse("a waiting document is impossible");
    seen[place] = true;
    auto& state = docs[ids[place]];
    auto left = (state.passages - state.linked) * floats;
    if (left == 0 || left * sizeof(float) > in.remaining_max())
      return in.refuse("a waiting document is impossible");
    std::vector<stored_vector> vectors(state.passages);
    for (auto passage = state.linked; passage < state.passages; ++passage) {
      in.bytes(numbers.data(), floats * sizeof(float));
      if (!admissible(numbers, settings)) return in.refuse("a waiting vector is impossible");
      vectors[passage] = stored_vector{numbers};
    }
    state.queue_number = queue_begin + queue.size();
    waiting += state.passages - state.linked;
    queue.push_back({ids[place], std::move(vectors)});
    waiting_bytes += queue.back().memory_bytes();
  }
}

result<vector_index> vector_index::read(block_reader& in, vector_settings settings, vector_tie_break ties,
                                        std::span<const doc_id> renamed) {
  if (!same_settings(in, settings)) {
    if (in.failed()) return in.finish().error();
    return error{errc::foreign, "the vectors were saved with another dimension, metric or graph"};
  }
  auto parts = std::make_unique<impl>(settings, ties);
  std::vector<doc_id> ids;
  parts->read_documents(in, renamed, ids);
  if (in.failed()) return in.finish().error();
  if (auto done = parts->places.read(in); !done) return done.error();
  parts->read_linked(in, ids);
  if (!in.failed()) parts->read_waiting(in, ids);
  if (in.failed()) return in.finish().error();
  return vector_index{std::move(parts)};
}

result<void> vector_index::save(file_system& disk, const std::string& path) const {
  block_writer out{disk, path, vector_index_file};
  write(out);
  return out.finish();
}

result<vector_index> vector_index::load(file_system& disk, const std::string& path,
                                        const vector_settings& settings, vector_tie_break ties) {
  auto in = block_reader::open(disk, path, vector_index_file);
  if (!in) return in.error();
  auto index = read(*in, settings, ties);
  if (!index) return index;
  if (auto done = in->finish(); !done) return done.error();
  return index;
}

} // namespace troupe::search
