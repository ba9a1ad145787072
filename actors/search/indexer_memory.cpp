// The part of the indexer that keeps within the node's memory limit. Without its indexes it follows the key
// space as if they were turned off, so collections are still listed.

#include "actors/search/indexer_driver.hpp"

#include <spdlog/spdlog.h>

namespace troupe {

std::optional<search::text_settings> indexer_driver::text_settings() const {
  return memory_.is_short() ? std::nullopt : options_.text;
}

index_memory::settings indexer_driver::index_settings() const {
  return {engine_ ? engine_->table().version() : index_t{}, embedding_.id};
}

void indexer_driver::publish_progress() {
  const auto indexed = std::max(applied_, options_.log_end);
  memory_.publish(ready_, keeps_documents(embedding_.model) ? std::optional{indexed} : std::nullopt);
}

void indexer_driver::publish_size(const search::engine::sizes& size) const {
  options_.memory->text_index_bytes = size.text_bytes;
  options_.memory->vector_index_bytes = size.vector_bytes;
}

bool indexer_driver::file_fits(const std::string& path) {
  const auto file = options_.files->open(path, open_mode::read);
  const auto bytes = file ? (*file)->size() : file.error();
  return !bytes || options_.memory->fits(*bytes); // whoever reads the file reports its errors
}

void indexer_driver::give_up_indexes() {
  if (memory_.is_short() || !keeps_documents(embedding_.model)) return;
  const bool for_snapshot = options_.memory->snapshot_needs_room;
  if (for_snapshot)
    spdlog::info("indexer: dropping the indexes to make room for the leader's snapshot");
  else
    spdlog::error("indexer: the indexes do not fit: {} MiB of [limits] memory_limit_bytes ({} MiB) are in "
                  "use. Keys are served without them",
                  options_.memory->resident() >> 20, options_.memory->limit() >> 20);
  // The saved text index may have many values that are gone.
  const bool from_file = loaded_ || confirming_;
  if (from_file && !for_snapshot) remove_saved_text();
  memory_.given_up(!ready_ && !from_file, index_settings());
  start();
  // Now, because storage answers nothing while it waits for a snapshot.
  runner_.when_idle([this] {
    if (memory_.is_short()) make_engine(embedding_);
    publish_size({});
  });
}

void indexer_driver::tend_memory() {
  if (options_.memory->snapshot_needs_room) return give_up_indexes();
  if (!ready_ || !memory_.try_again(index_settings())) return;
  spdlog::info("indexer: memory is available again, rebuilding the indexes");
  start();
}

void indexer_driver::refuse_for_memory(const routed_search& s) {
  answers_.refuse(
      s.sink, s.id,
      {refusal_kind::not_ready, 10'000,
       "the search indexes do not fit into the memory of this node ([limits] memory_limit_bytes); "
       "it serves keys, and builds them again when there is room"});
}

} // namespace troupe
