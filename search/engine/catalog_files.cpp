#include "search/engine/catalog_files.hpp"

#include "command/limits.hpp"
#include "search/documents/block_file.hpp"
#include "search/engine/engine_indexes.hpp"
#include "search/text/saved/saved_stream.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

constexpr block_file_kind collection_vectors_file{"troupeVC", 2};

} // namespace

std::uint64_t unsaved(const catalog& from, index_kind of) {
  std::uint64_t sum = 0;
  from.each_engine([&](const engine& one) { sum += one.unsaved(of); });
  return sum;
}

void begin_save(catalog& index, index_kind of) {
  index.change_each_engine([&](engine& one) { one.begin_save(of); });
}

void end_save(catalog& index, bool saved) {
  index.change_each_engine([&](engine& one) { one.end_save(saved); });
}

result<void> save_text(const catalog& from, file_system& disk, const std::string& path,
                       const saved_text_origin& origin, const pace& pacing, const part_entry& enter) {
  std::vector<const catalog_part*> saved{&from.rest()};
  for (const auto& one : from.parts())
    if (one.second.index) saved.push_back(&one.second);
  block_writer file{disk, path, saved_text_file};
  index_writer out{file, pacing};
  for (const auto number : {origin.cluster.high, origin.cluster.low, origin.applied.value})
    out.value(number);
  out.number(saved.size() - 1);
  for (const auto* one : saved) {
    if (file.failed()) break;
    if (enter) enter(part_set{one->name()});
    if (one->of) out.text(one->name());
    for (const auto& dependency : one->index->text_dependencies())
      out.text(dependency.value);
    one->index->write_text(out);
    out.may_pause(100'000);
  }
  if (enter) enter({});
  return file.finish();
}

std::string collection_vectors_path(const std::string& path) {
  return path + ".collections";
}

result<void> save_vectors(const catalog& from, file_system& disk, const std::string& path,
                          const part_entry& enter) {
  std::vector<const catalog_part*> saved;
  for (const auto& one : from.parts())
    if (one.second.index && one.second.index->size().vectors > 0) saved.push_back(&one.second);
  if (from.settings().vectors || !from.has_vectors()) {
    if (enter) enter(part_set{from.rest().name()});
    if (auto done = from.rest().index->save_vectors(disk, path); !done || !from.table().version())
      return done;
  }
  block_writer out{disk, collection_vectors_path(path), collection_vectors_file};
  out.value(static_cast<std::uint32_t>(saved.size()));
  for (const auto* one : saved) {
    if (enter) enter(part_set{one->name()});
    out.value(static_cast<std::uint32_t>(one->name().size()));
    out.bytes(one->name().data(), one->name().size());
    one->index->write_vectors(out);
  }
  if (enter) enter({});
  return out.finish();
}

result<void> load_vectors(catalog& into, file_system& disk, const std::string& path) {
  // The cluster's model does not concern collections with one of their own.
  const auto& of_cluster = into.settings().vectors;
  auto of_rest = of_cluster || !into.has_vectors() ? into.engine_to_change({})->load_vectors(disk, path)
                                                   : error{errc::not_found, path};
  if (into.parts().empty() || !into.has_vectors() || (!of_rest && !into.table().has_models())) return of_rest;
  auto in = block_reader::open(disk, collection_vectors_path(path), collection_vectors_file);
  if (!in) return in.error().code == errc::not_found ? of_rest : in.error();
  std::optional<std::string> last;
  for (auto left = in->value<std::uint32_t>(); left > 0 && !in->failed(); --left) {
    const auto length = in->value<std::uint32_t>();
    std::string prefix(std::min<std::size_t>(length, limits::collection_prefix_bytes_max), '\0');
    in->bytes(prefix.data(), prefix.size());
    if (length != prefix.size() || (last && prefix <= *last)) in->refuse("a prefix that cannot be there");
    // The vectors of a collection that is gone are read only to pass them.
    std::optional<engine> gone;
    auto* reader = into.engine_to_change(prefix);
    if (reader == nullptr || !reader->indexes().vectors) {
      const auto graph = into.graph_for(client_vectors(1));
      reader = &gone.emplace(engine::make({{}, std::nullopt, graph ? graph : of_cluster}).value());
    }
    if (auto done = reader->read_vectors(*in, false); !done) return done;
    last = std::move(prefix);
  }
  return of_rest || of_rest.error().code == errc::not_found ? in->finish() : of_rest;
}

void drop_unadopted(catalog& index) {
  index.change_each_engine([](engine& one) { one.drop_unadopted(); });
}

revision_t loaded_revision(const catalog& from) {
  revision_t newest;
  from.each_engine([&](const engine& one) { newest = std::max(newest, one.loaded_revision()); });
  return newest;
}

} // namespace troupe::search
