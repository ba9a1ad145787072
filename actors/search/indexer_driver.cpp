// The part of the indexer that follows the key space.

#include "actors/search/indexer_driver.hpp"
#include "base/deliberate_bug.hpp"
#include "command/vectors.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>

namespace troupe {

indexer_driver::indexer_driver(indexer_pointer self, indexer_options options, storage_actor storage,
                               embed_worker_actor worker, caf::strong_actor_ptr raft)
    : self_(self), options_(std::move(options)), storage_(std::move(storage)), worker_(std::move(worker)),
      raft_(std::move(raft)), kept_results_(options_.seed), task_(options_.task_turn),
      runner_(options_.turns) {
  if (options_.text) options_.text->pacing = {&runner_};
  options_.graph.pacing = {&runner_};
}

std::optional<search::vector_settings> indexer_driver::graph_settings(const embedding_model& model) const {
  if (!options_.vectors || memory_.is_short() || model.provider == embedding_provider::none)
    return std::nullopt;
  auto settings = options_.graph;
  settings.dimension = model.dimension;
  settings.distance = model.metric;
  settings.seed = options_.seed;
  return settings;
}

bool indexer_driver::keeps_documents(const embedding_model& model) const {
  return (options_.text && !memory_.is_short()) || graph_settings(model);
}

void indexer_driver::make_engine(const storage::embedding_state& embedding) {
  embedding_ = embedding;
  auto made = search::catalog::make({options_.scope, text_settings(), graph_settings(embedding.model)});
  if (!made) {
    // The configuration was checked before the node started.
    spdlog::critical("indexer: {}", made.error().detail);
    self_->quit(caf::make_error(caf::sec::runtime_error, made.error().detail));
    return;
  }
  engine_.emplace(std::move(*made));
}

void indexer_driver::start() {
  started_ = true;
  ready_ = pulling_ = refreshing_ = false;
  rests_until_ms_.reset();
  ++generation_;
  task_.cancel();
  awaiting_.reset();
  loaded_.reset();
  publish_progress();
  start_from_saved_text();
}

void indexer_driver::open_view() {
  auto generation = generation_;
  self_->request(storage_, storage_timeout, open_read_view_request{})
      .then(
          [this, generation](const read_view_opened& view) {
            if (generation != generation_) return;
            if (view.number == 0) {
              started_ = false; // too many read views are open: the tick tries again
              return;
            }
            runner_.when_idle([this, generation, view] {
              if (generation == generation_) start_engine(view);
            });
          },
          [this, generation](const caf::error&) {
            if (generation == generation_) started_ = false;
          });
}

void indexer_driver::start_engine(const read_view_opened& view) {
  make_engine(view.embedding);
  if (!engine_) return;
  confirming_ = loaded_.has_value();
  if (loaded_) {
    engine_ = std::exchange(loaded_, std::nullopt);
    use_model(view.embedding);
  }
  engine_->use(view.collections);
  vector_revision_ = {};
  if (options_.files && graph_settings(embedding_.model) && file_fits(options_.vector_file)) {
    auto loaded = engine_->load_vectors(*options_.files, options_.vector_file);
    adopting_ = loaded || engine_->loaded_revision();
    has_vector_file_ = loaded || loaded.error().code != errc::not_found;
    if (loaded)
      spdlog::info("indexer: the vector graph of revision {} was loaded", engine_->loaded_revision().value);
    else if (loaded.error().code != errc::not_found)
      spdlog::warn("indexer: rebuilding the vector graph: {}", loaded.error().detail);
  }
  keeps_documents(embedding_.model) ? pull_items(view) : end_items(view);
}

void indexer_driver::pull_items(const read_view_opened& view) {
  auto generation = generation_;
  self_->request(storage_, storage_timeout, read_view_items_pull{view.number})
      .then(
          [this, generation, view](read_view_items& items) {
            if (generation != generation_) return;
            if (!items.ok) {
              started_ = false; // the read view has expired: the tick starts over
              return;
            }
            // Pages of a cursor are shown while the index is being built.
            runner_.when_idle([this, generation, view, arrived = std::move(items)]() mutable {
              if (generation != generation_) return;
              if (!put_all(arrived.items)) {
                self_->send(storage_, close_read_view{view.number});
                return give_up_indexes();
              }
              arrived.done ? end_items(view) : pull_items(view);
            });
          },
          [this, generation](const caf::error&) {
            if (generation == generation_) started_ = false;
          });
}

void indexer_driver::end_items(const read_view_opened& view) {
  self_->send(storage_, close_read_view{view.number});
  applied_ = view.meta.index;
  revision_ = view.revision;
  if (std::exchange(confirming_, false)) return drop_unconfirmed();
  want_merge();
  pull_changes();
}

void indexer_driver::pull_changes() {
  auto generation = generation_;
  pulling_ = true;
  rests_until_ms_.reset();
  bool keeps = keeps_documents(embedding_.model);
  // A rebuild may need values at any moment, so until it is done no request waits for a change.
  changes_request asked{applied_, embedding_.id, ready_ && keeps && engine_->settled() && !refreshing_,
                        keeps ? options_.pull_bytes : 0};
  const auto scan = engine_->next_scan();
  if (scan && keeps) asked.scan = {scan->prefix, scan->from};
  // No time-out: storage answers when something has changed.
  self_->request(storage_, caf::infinite, std::move(asked))
      .then(
          [this, generation, keeps, scan](storage::change_batch& batch) {
            runner_.when_idle([this, generation, keeps, scan, arrived = std::move(batch)]() mutable {
              if (generation == generation_) use_changes(arrived, keeps, scan);
            });
          },
          [this, generation](const caf::error&) {
            if (generation == generation_) started_ = false;
          });
}

void indexer_driver::use_changes(storage::change_batch& batch, bool keeps,
                                 const std::optional<search::scan_position>& scan) {
  pulling_ = refreshing_ = false;
  // Another model can decide whether there is anything to index.
  if (!batch.behind && keeps_documents(batch.embedding.model) != keeps) return start();
  if (batch.behind) {
    spdlog::warn("indexer: the changes after log index {} are no longer kept; rebuilding the index",
                 applied_.value);
    return start();
  }
  if (!follow(batch, scan)) return give_up_indexes();
  publish_progress();
  if (options_.memory->is_tight()) publish_size(engine_->size()); // for the message of a refusal
  answer_ready();
  // An index without documents does not follow each write: ask_position() asks when it is needed.
  if (!keeps && engine_->settled()) return;
  want_merge();
  if (!rest_after(batch)) pull_changes();
}

bool indexer_driver::rest_after(const storage::change_batch& batch) {
  constexpr std::int64_t idle_after_ms = 1'000;
  const bool is_searched =
      pending_searches_.size() != 0 || (searched_ms_ && time() < *searched_ms_ + idle_after_ms);
  if (options_.rest_ms == 0 || is_searched || !batch.complete || batch.items.empty() || !engine_->settled())
    return false;
  rests_until_ms_ = time() + options_.rest_ms;
  self_->delayed_send(self_, std::chrono::milliseconds(options_.rest_ms), tick{*rests_until_ms_});
  return true;
}

void indexer_driver::ask_position() {
  if (rests_until_ms_) refreshing_ = true;
  if (ready_ && !pulling_ && (refreshing_ || !keeps_documents(embedding_.model))) pull_changes();
}

bool indexer_driver::follow(storage::change_batch& batch, const std::optional<search::scan_position>& scan) {
  if (batch.access.version() > access_.version()) access_ = batch.access;
  if (batch.embedding.id != embedding_.id) use_model(batch.embedding);
  if (batch.collections.version() != engine_->table().version())
    task_.cancel(); // it saves the former engines
  engine_->use(batch.collections);
  if (!put_all(batch.items) || (batch.scanned && !put_all(batch.scanned->items))) return false;
  if (scan) engine_->scanned(*scan, batch.scanned ? batch.scanned->next : std::nullopt);
  applied_ = batch.upto;
  revision_ = batch.revision;
  unembedded_ = batch.pending;
  given_up_ = batch.failed;
  vector_revision_ = std::min(vector_revision_, batch.vector_revision); // values may wait again
  if (!batch.complete) return true;
  vector_revision_ = batch.vector_revision;
  drop_unadopted();
  if (std::exchange(ready_, true) || memory_.is_short()) return true;
  auto size = engine_->size();
  spdlog::info("indexer: ready revision={} documents={} terms={} vectors={}", revision_.value, size.documents,
               size.terms, size.vectors);
  report();
  return true;
}

/// Drops the vectors of the loaded graph that no change has adopted, once the index has reached the revision
/// of the file.
void indexer_driver::drop_unadopted() {
  if (!adopting_ || revision_ < engine_->loaded_revision()) return;
  adopting_ = false;
  engine_->drop_unadopted();
}

void indexer_driver::use_model(const storage::embedding_state& embedding) {
  embedding_ = embedding;
  vector_revision_ = {};
  next_report_ms_ = 0;
  if (auto done = engine_->reset_vectors(graph_settings(embedding.model)); !done)
    spdlog::error("indexer: no vectors of this model are kept: {}", done.error().detail);
}

bool indexer_driver::put_all(std::vector<storage::key_change>& changes) {
  for (auto& change : changes) {
    if (!memory_.may_index(change.cost())) return false;
    put(change);
  }
  return true;
}

void indexer_driver::put(storage::key_change& change) {
  if (!change.exists) {
    if (deliberately(bug::index_misses_deletes)) return;
    engine_->erase(change.key);
    ++unsaved_;
    return;
  }
  // A read view brings each key once.
  if (confirming_ || engine_->revision_of(change.key) != change.mod_revision) {
    engine_->put(change.key, std::move(change.value), change.type, change.mod_revision);
    if (change.key == options_.scope.synonyms_key) log_synonym_problems();
  }
  if (change.embedding && change.embedding->outcome == embedding_outcome::embedded) put_vectors(change);
}

void indexer_driver::log_synonym_problems() const {
  constexpr std::size_t lines_max = 10;
  const auto problems = engine_->synonym_problems();
  for (auto& p : problems.first(std::min(problems.size(), lines_max)))
    spdlog::warn("indexer: line {} of the synonyms is not used: {}", p.line, p.detail);
  if (problems.size() <= lines_max) return;
  std::string numbers; // at most search::synonym_lines_max
  for (auto& p : problems.subspan(lines_max))
    numbers += " " + std::to_string(p.line);
  spdlog::warn("indexer: {} further lines of the synonyms are not used:{}", problems.size() - lines_max,
               numbers);
}

void indexer_driver::put_vectors(const storage::key_change& change) {
  if (!graph_settings(embedding_.model)) return;
  // The state machine has checked the bytes, so an error is a bug; the value then has no vector in the index.
  auto decoded = decode_vectors(change.embedding->vectors.view(), embedding_.model.dimension);
  if (!decoded) return spdlog::error("indexer: vectors that cannot be read: {}", decoded.error().detail);
  if (auto done = engine_->put_embedding(change.key, change.mod_revision, std::move(decoded->passages),
                                         decoded->vectors, change.embedding->vectors);
      !done)
    return spdlog::warn("indexer: a value is found by words only: {}", done.error().detail);
  ++unsaved_;
}

void indexer_driver::want_merge() {
  needs_merge_ = true;
  wake();
}

void indexer_driver::wake() {
  if (std::exchange(merging_, true)) return;
  self_->send(self_, merge_index{});
}

void indexer_driver::merge() {
  merging_ = false;
  if (std::exchange(needs_merge_, false))
    runner_.when_idle([this] {
      if (engine_ && engine_->merge_some()) want_merge();
    });
  if (task_.running() && !std::exchange(stepping_, true)) {
    const auto step = [this] {
      stepping_ = false;
      task_.step();
      if (loaded_ && !memory_.may_grow()) give_up_indexes();
    };
    ready_ ? step() : runner_.when_idle(step); // saving changes nothing
  }
  runner_.step();
  answers_.flush(static_cast<indexer_actor::base*>(self_));
  if (runner_.busy() || task_.running()) wake();
}

} // namespace troupe
