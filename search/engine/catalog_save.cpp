#include "search/documents/block_file.hpp"
#include "search/engine/catalog.hpp"
#include "search/engine/engine_indexes.hpp"

#include "command/limits.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

constexpr block_file_kind collection_vectors_file{"troupeVC", 2, 1};

} // namespace

std::uint64_t catalog::unsaved(index_kind of) const {
  std::uint64_t sum = 0;
  each_engine(*this, [&](const engine& one) { sum += one.unsaved(of); });
  return sum;
}

void catalog::begin_save(index_kind of) {
  each_engine(*this, [&](engine& one) { one.begin_save(of); });
}

void catalog::end_save(bool saved) {
  each_engine(*this, [&](engine& one) { one.end_save(saved); });
  for (auto& one : parts_)
    note_work(one.second);
}

std::string catalog::collections_path(const std::string& path) {
  return path + ".collections";
}

result<void> catalog::save_vectors(file_system& disk, const std::string& path) const {
  if (settings_.vectors || !has_vectors())
    if (auto done = rest_.index->save_vectors(disk, path); !done || !table_.version()) return done;
  const auto is_saved = [](const auto& one) {
    return one.second.index && one.second.index->size().vectors > 0;
  };
  block_writer out{disk, collections_path(path), collection_vectors_file};
  out.value(static_cast<std::uint32_t>(std::ranges::count_if(parts_, is_saved)));
  for (const auto& one : parts_) {
    if (!is_saved(one)) continue;
    out.value(static_cast<std::uint32_t>(one.first.size()));
    out.bytes(one.first.data(), one.first.size());
    one.second.index->write_vectors(out);
  }
  return out.finish();
}

result<void> catalog::load_vectors(file_system& disk, const std::string& path) {
  // The cluster's model does not concern collections with one of their own.
  auto of_rest = settings_.vectors || !has_vectors() ? rest_.index->load_vectors(disk, path)
                                                     : error{errc::not_found, path};
  if (parts_.empty() || !has_vectors() || (!of_rest && !table_.has_models())) return of_rest;
  auto in = block_reader::open(disk, collections_path(path), collection_vectors_file);
  if (!in) return in.error().code == errc::not_found ? of_rest : in.error();
  std::optional<std::string> last;
  for (auto left = in->value<std::uint32_t>(); left > 0 && !in->failed(); --left) {
    const auto length = in->value<std::uint32_t>();
    std::string prefix(std::min<std::size_t>(length, limits::collection_prefix_bytes_max), '\0');
    in->bytes(prefix.data(), prefix.size());
    if (length != prefix.size() || (last && prefix <= *last)) in->refuse("a prefix that cannot be there");
    // The vectors of a collection that is gone are read only to pass them.
    std::optional<engine> gone;
    const auto found = parts_.find(prefix);
    auto& into = found != parts_.end() && found->second.index && found->second.index->indexes().vectors
                     ? found->second.index
                     : gone;
    if (!into)
      into =
          engine::make({{}, std::nullopt, graph_ ? graph_for(client_vectors(1)) : settings_.vectors}).value();
    if (auto done = into->read_vectors(*in, false); !done) return done;
    if (found != parts_.end()) note_work(found->second);
    last = std::move(prefix);
  }
  return of_rest || of_rest.error().code == errc::not_found ? in->finish() : of_rest;
}

void catalog::drop_unadopted() {
  each_engine(*this, [](engine& one) { one.drop_unadopted(); });
  for (auto& one : parts_)
    note_work(one.second);
}

revision_t catalog::loaded_revision() const {
  revision_t newest;
  each_engine(*this, [&](const engine& one) { newest = std::max(newest, one.loaded_revision()); });
  return newest;
}

} // namespace troupe::search
