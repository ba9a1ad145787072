// The part of the indexer that saves the text index, and starts from the saved one.
//
// A node starts from its last snapshot, and the file is mostly newer than that. So the indexer first waits
// until the log is applied as far as the file. Then it loads the file and reads the whole key space, as for
// a rebuild, but indexes only the values that the file does not have. That is right for a file of any age.

#include "actors/search/indexer_driver.hpp"
#include "search/documents/block_file.hpp"

#include <spdlog/spdlog.h>

namespace troupe {

namespace {

/// Without a leader the log is not applied. Going on from the snapshot loses what the file has beyond it, so
/// that is done early only for a search that waits: stale searches are answered like stale reads.
constexpr std::int64_t log_patience_ms = 300'000;
constexpr std::int64_t log_patience_of_search_ms = 3'000;
/// In the file, beside the index: key, mod revision and checksum.
constexpr std::uint64_t saved_document_bytes = 32;

} // namespace

bool indexer_driver::saves_text() const {
  return options_.files && options_.text && !options_.text_file.empty() && !memory_.is_short();
}

void indexer_driver::remove_file(const std::string& path) const {
  if (auto gone = options_.files->remove(path); !gone && gone.error().code != errc::not_found)
    spdlog::warn("indexer: {}", gone.error().detail);
}

void indexer_driver::start_from_saved_text() {
  const auto& path = options_.text_file;
  if (!options_.files || path.empty() || memory_.is_short()) return open_view();
  remove_file(path + ".tmp");
  if (!options_.text) {
    remove_file(path);
    return open_view();
  }
  const auto origin = search::read_saved_text_origin(*options_.files, path);
  if (!origin && origin.error().code == errc::not_found) {
    spdlog::info("indexer: rebuilding the text index: there is no {}", path);
    return open_view();
  }
  if (!origin) return refuse_saved_text(origin.error().detail);
  if (origin->cluster != options_.cluster())
    return refuse_saved_text(path + ": it is of another cluster, or from before a restore or recovery (" +
                             origin->cluster.to_string() + ")");
  saved_collections_ = origin->applied;
  await_log(origin->applied);
}

void indexer_driver::refuse_saved_text(const std::string& why) {
  spdlog::warn("indexer: rebuilding the text index: {}", why);
  loaded_.reset();
  remove_saved_text();
  open_view();
}

void indexer_driver::remove_saved_text() {
  remove_file(options_.text_file);
  saved_collections_.reset();
}

void indexer_driver::await_log(index_t saved) {
  changes_request asked;
  if (awaiting_) asked = {awaiting_->position.upto, awaiting_->position.embedding.id, true};
  self_->request(storage_, caf::infinite, std::move(asked))
      .then(
          [this, saved, generation = generation_](storage::change_batch& position) {
            if (generation != generation_) return;
            const auto reached = position.upto;
            if (const auto end = std::max(reached, options_.log_end); saved > end)
              return refuse_saved_text(options_.text_file + ": it is ahead of the log: of index " +
                                       std::to_string(saved.value) + ", and the log ends at " +
                                       std::to_string(end.value));
            awaiting_ = {std::move(position), time()};
            reached >= saved ? load_text() : await_log(saved);
          },
          [this, generation = generation_](const caf::error&) {
            if (generation == generation_) started_ = false;
          });
}

void indexer_driver::load_text() {
  const auto generation = ++generation_;
  runner_.when_idle([this, generation, position = std::exchange(awaiting_, std::nullopt)->position] {
    if (generation != generation_) return;
    // Frees the former index. Pages of cursors use this empty one, and never one that is half read.
    make_engine(position.embedding);
    if (!engine_) return;
    if (!file_fits(options_.text_file))
      return refuse_saved_text(options_.text_file + ": it does not fit into the memory");
    loaded_.emplace(search::catalog::make({options_.scope, options_.text, std::nullopt}).value());
    loaded_->use(position.collections);
    const auto outcome = std::make_shared<result<std::vector<std::string>>>(error{});
    task_.start(
        [this, outcome](const search::pace& pacing) {
          *outcome = loaded_->load_text(*options_.files, options_.text_file, pacing);
        },
        [this, outcome] {
          if (!*outcome) return refuse_saved_text(outcome->error().detail);
          for (const auto& why : **outcome)
            spdlog::warn("indexer: rebuilding the text index: {}", why);
          open_view();
        });
    wake();
  });
}

void indexer_driver::drop_unconfirmed() {
  task_.start(
      [this](const search::pace& pacing) {
        const auto confirmed = engine_->drop_unconfirmed(pacing);
        spdlog::info("indexer: the saved text index had {} of {} values", confirmed,
                     engine_->size().documents);
      },
      [this] {
        want_merge();
        pull_changes();
      });
  wake();
}

bool indexer_driver::can_save_text() const {
  return saves_text() && ready_ && engine_->settled() && !task_.running();
}

std::uint64_t indexer_driver::unsaved_text_bytes() const {
  // The words of a collection that is kept out of the indexes have to leave the file, however few they are.
  const auto& table = engine_->table();
  const bool may_have_excluded =
      saved_collections_ && *saved_collections_ < table.version() &&
      std::ranges::any_of(table.rows(), [](auto& row) { return !row->settings.index; });
  return may_have_excluded ? UINT64_MAX : engine_->unsaved_text_bytes();
}

result<void> indexer_driver::make_room_for(const std::string& path, std::uint64_t bytes) const {
  return search::make_room_for_index_file(*options_.files, path, bytes,
                                          options_.log_room_bytes + options_.snapshot_bytes());
}

/// A full disk makes the log release its reserve, which is not for derived data.
void indexer_driver::yield_disk_space() {
  const bool has_text_file = saved_collections_ || task_.running();
  if (!ready_ || (!has_text_file && !has_vector_file_)) return;
  const auto free =
      options_.files->space(search::folder_of(has_text_file ? options_.text_file : options_.vector_file));
  if (!free || *free >= options_.log_room_bytes) return; // the log reports a disk that does not answer
  if (std::exchange(has_vector_file_, false)) {
    spdlog::warn("indexer: the disk is nearly full, so the saved vector graph is discarded");
    remove_file(options_.vector_file);
    remove_file(search::catalog::collections_path(options_.vector_file));
    unsaved_ = std::max(unsaved_, options_.save_after_changes);
  }
  if (!has_text_file) return;
  spdlog::warn("indexer: the disk is nearly full, so the saved text index is discarded");
  task_.cancel();
  remove_saved_text();
  text_saves_.ended(now_ms_, now_ms_, false);
}

void indexer_driver::save_text() {
  task_.start([this](const search::pace& pacing) {
    const auto began_ms = time();
    const search::saved_text_origin origin{options_.cluster(), applied_};
    const auto size = engine_->size();
    const auto collections = engine_->table().version();
    auto saved = make_room_for(options_.text_file, size.text_bytes + size.documents * saved_document_bytes);
    if (saved) saved = engine_->save_text(*options_.files, options_.text_file, origin, pacing);
    text_saves_.ended(began_ms, time(), saved.has_value());
    if (saved) saved_collections_ = collections;
    if (!saved) return spdlog::warn("indexer: the text index was not saved: {}", saved.error().detail);
    spdlog::info("indexer: the text index was saved index={} documents={} ms={}", origin.applied.value,
                 size.documents, time() - began_ms);
  });
}

void indexer_driver::tend_saved_text() {
  const auto patience_ms = pending_searches_.size() != 0 ? log_patience_of_search_ms : log_patience_ms;
  if (awaiting_ && now_ms_ >= awaiting_->since_ms + patience_ms) load_text();
  yield_disk_space();
  if (!can_save_text()) return;
  if (!text_saves_.is_due(now_ms_, unsaved_text_bytes(), engine_->size().text_bytes)) return;
  save_text();
  wake();
}

void indexer_driver::stop() {
  const auto finish_task = [this] {
    while (task_.running())
      task_.step();
  };
  if (!ready_) return task_.cancel();
  finish_task();
  if (can_save_text() && save_schedule::is_due_at_stop(unsaved_text_bytes(), engine_->size().text_bytes))
    save_text();
  finish_task();
}

} // namespace troupe
