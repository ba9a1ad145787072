#include "actors/search/saved_indexes.hpp"

#include "search/documents/block_file.hpp"
#include "search/engine/catalog_files.hpp"

#include <spdlog/spdlog.h>

namespace troupe {

namespace {

using search::index_kind;

const char* name_of(index_kind of) {
  return of == index_kind::text ? "text index" : "vector graph";
}

std::uint64_t text_file_bytes(const search::engine::sizes& size) {
  constexpr std::uint64_t document_bytes = 32; // key, mod revision and checksum
  return size.text_bytes + size.documents * document_bytes;
}

} // namespace

saved_indexes::saved_indexes(indexer_context& context)
    : context_(context),
      options_(context.options()), text_{save_schedule{}}, graph_{save_schedule{options_.save_period_ms}} {
  if (options_.files) saver_ = context.spawn(index_saver_behavior);
  for (const auto of : {index_kind::text, index_kind::vectors})
    if (is_kept(of)) remove_file(options_.file_of(of) + ".tmp");
}

void saved_indexes::remove_file(const std::string& path) const {
  if (auto gone = options_.files->remove(path); !gone && gone.error().code != errc::not_found)
    spdlog::warn("indexer: {}", gone.error().detail);
}

void saved_indexes::remove(index_kind of) {
  remove_file(options_.file_of(of));
  if (of == index_kind::vectors) remove_file(search::collection_vectors_path(options_.vector_file));
  file(of).collections.reset();
}

void saved_indexes::refuse_text(const std::string& why) {
  spdlog::warn("indexer: rebuilding the text index: {}", why);
  remove(index_kind::text);
}

std::optional<index_t> saved_indexes::find_text() {
  const auto& path = options_.text_file;
  if (!is_kept(index_kind::text)) return std::nullopt;
  if (!options_.text) {
    remove(index_kind::text);
    return std::nullopt;
  }
  const auto origin = search::read_saved_text_origin(*options_.files, path);
  if (origin && origin->cluster == options_.cluster()) return text_.collections = origin->applied;
  if (origin)
    refuse_text(path + ": it is of another cluster, or from before a restore or recovery (" +
                origin->cluster.to_string() + ")");
  else if (origin.error().code == errc::not_found)
    spdlog::info("indexer: rebuilding the text index: there is no {}", path);
  else
    refuse_text(origin.error().detail);
  return std::nullopt;
}

bool saved_indexes::fits_into_memory(index_kind of) const {
  const auto size_of = [&](const std::string& path) -> std::uint64_t {
    const auto opened = options_.files->open(path, open_mode::read);
    const auto bytes = opened ? (*opened)->size() : opened.error();
    return bytes ? *bytes : 0; // whoever reads the file reports its errors
  };
  const auto& path = options_.file_of(of);
  const auto bytes =
      size_of(path) + (of == index_kind::vectors ? size_of(search::collection_vectors_path(path)) : 0);
  return bytes == 0 || options_.memory->fits(bytes);
}

void saved_indexes::load_text(collection_table collections, std::function<bool()> is_wanted,
                              std::function<void(saver_job_end&)> then) {
  const auto reader = context_.gate().add_saver(std::move(is_wanted), {}); // It has an index of its own.
  context_.self()
      ->request(saver_, caf::infinite, load_text_index{reader, std::move(collections)})
      .then([this, reader, then = std::move(then)](saver_job_end& end) {
        context_.gate().end(reader);
        context_.run_gate();
        then(end);
      });
}

std::optional<revision_t> saved_indexes::load_vectors(search::catalog& into) {
  if (!is_kept(index_kind::vectors) || !fits_into_memory(index_kind::vectors)) return std::nullopt;
  const auto loaded = search::load_vectors(into, *options_.files, options_.vector_file);
  if (!loaded && loaded.error().code == errc::not_found) return std::nullopt;
  graph_.collections = into.table().version();
  if (loaded)
    spdlog::info("indexer: the vector graph of revision {} was loaded", loaded_revision(into).value);
  else
    spdlog::warn("indexer: rebuilding the vector graph: {}", loaded.error().detail);
  return loaded_revision(into); // the graphs of some collections may be there in spite of an error
}

bool saved_indexes::can_save(index_kind of) const {
  if (!is_kept(of) || !context_.progress.ready) return false;
  const auto& index = context_.index();
  return index.settled() && (of == index_kind::text ? index.has_text() : index.has_vectors());
}

std::uint64_t saved_indexes::unsaved_text_bytes() const {
  // The words of a collection that is kept out of the indexes have to leave the file, however few they are.
  const auto& table = context_.index().table();
  const bool may_have_excluded =
      text_.collections && *text_.collections < table.version() &&
      std::ranges::any_of(table.rows(), [](auto& row) { return !row->settings.index; });
  return may_have_excluded ? UINT64_MAX : search::unsaved(context_.index(), index_kind::text);
}

void saved_indexes::yield_disk_space() {
  for (const auto of : {index_kind::vectors, index_kind::text}) {
    const bool is_written = saving_ && saving_->of == of && !saving_->is_cancelled;
    if (!file(of).collections && !is_written) continue;
    const auto free = options_.files->space(search::folder_of(options_.file_of(of)));
    if (!free || *free >= options_.log_room_bytes) return; // the log reports a disk that does not answer
    spdlog::warn("indexer: the disk is nearly full, so the saved {} is discarded", name_of(of));
    if (is_written) saving_->is_cancelled = true;
    remove(of);
    file(of).schedule.ended(context_.now_ms(), context_.now_ms(), false);
  }
}

void saved_indexes::tend(bool searches_wait) {
  yield_disk_space();
  if (saving_ || after_save_) return;
  const auto& index = context_.index();
  const auto size = index.size();
  if (can_save(index_kind::text) &&
      text_.schedule.is_due(context_.now_ms(), unsaved_text_bytes(), size.text_bytes))
    return save(index_kind::text, text_file_bytes(size));
  // The schedule counts bytes of text, so a vector counts as those that take as long to index.
  const auto weight = save_schedule::unsaved_bytes_least / options_.save_after_changes + 1;
  const auto unsaved = graph_.collections ? search::unsaved(index, index_kind::vectors) : size.vectors;
  // The changes of a collection wait for the whole save of its graph, so it begins when nothing else waits
  // for them.
  if (can_save(index_kind::vectors) &&
      graph_.schedule.is_due(context_.now_ms(), unsaved * weight, size.vectors * weight) && !searches_wait &&
      size.vectors_waiting == 0)
    save(index_kind::vectors, size.vector_bytes);
}

void saved_indexes::save(index_kind of, std::uint64_t bytes) {
  saving_ = {of};
  context_.change([this, of, bytes](search::catalog& index) {
    can_save(of) && !saving_->is_cancelled ? begin_save(index, bytes) : end_save();
  });
}

void saved_indexes::begin_save(search::catalog& index, std::uint64_t bytes) {
  const auto of = saving_->of;
  if (of == index_kind::vectors) drop_unadopted(index);
  search::begin_save(index, of);
  const auto collections = index.table().version();
  // The job keeps the index alive, so no other one gets its address.
  const auto reader =
      context_.gate().add_saver([this, saved = &index, collections, models = index.model_changes()] {
        return !saving_->is_cancelled && &context_.index() == saved &&
               saved->table().version() == collections && saved->model_changes() == models;
      });
  const auto applied = context_.progress.applied;
  context_.self()
      ->request(saver_, caf::infinite, save_index{reader, context_.shared_index(), of, applied, bytes})
      .then([=, this, began_ms = context_.time(),
             documents = index.size().documents](const saver_job_end& end) {
        const bool saved = !end.gave_up && !end.failure;
        if (!end.gave_up) file(of).schedule.ended(began_ms, context_.time(), saved);
        if (saved) {
          file(of).collections = collections;
          spdlog::info("indexer: the {} was saved index={} documents={} ms={}", name_of(of), applied.value,
                       documents, context_.time() - began_ms);
        }
        // Not fatal: an index can be rebuilt from the key space.
        if (end.failure) spdlog::warn("indexer: the {} was not saved: {}", name_of(of), end.failure->detail);
        context_.change([this, saved](search::catalog& now) {
          search::end_save(now, saved);
          end_save();
        });
        context_.gate().end(reader);
        context_.run_gate();
      });
}

void saved_indexes::end_save() {
  saving_.reset();
  context_.want_merge();
  if (after_save_) std::exchange(after_save_, nullptr)();
}

void saved_indexes::stop(std::function<void()> then, std::int64_t began_ms) {
  if (saving_ && context_.progress.ready) {
    after_save_ = [=, this] { stop(then, began_ms); };
    return;
  }
  const auto size = context_.index().size();
  if (!can_save(index_kind::text) || !save_schedule::is_due_at_stop(unsaved_text_bytes(), size.text_bytes))
    return save_graph_at_stop(std::move(then), began_ms);
  after_save_ = [=, this] { save_graph_at_stop(then, began_ms); };
  save(index_kind::text, text_file_bytes(size));
}

void saved_indexes::save_graph_at_stop(std::function<void()> then, std::int64_t began_ms) {
  constexpr std::int64_t stop_ms = 15'000, bytes_per_ms = 50'000;
  const auto size = context_.index().size();
  const auto bytes = size.vector_bytes + size.waiting_bytes;
  const auto unsaved =
      graph_.collections ? search::unsaved(context_.index(), index_kind::vectors) : size.vectors;
  if (!can_save(index_kind::vectors) || unsaved <= size.vectors / save_schedule::unsaved_share_at_stop ||
      std::cmp_greater(bytes, (began_ms + stop_ms - context_.time()) * bytes_per_ms))
    return then();
  after_save_ = std::move(then);
  save(index_kind::vectors, bytes);
}

} // namespace troupe
