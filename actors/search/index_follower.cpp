#include "actors/search/index_follower.hpp"

#include "base/deliberate_bug.hpp"
#include "search/engine/catalog_files.hpp"
#include "search/engine/catalog_selection.hpp"

#include <spdlog/spdlog.h>

namespace troupe {

namespace {

/// Without a leader the log is not applied. Going on from the snapshot loses what the file has beyond it, so
/// that is done early only for a search that waits: stale searches are answered like stale reads.
constexpr std::int64_t log_patience_ms = 300'000;
constexpr std::int64_t log_patience_of_search_ms = 3'000;
/// So long after a search, it does not rest.
constexpr std::int64_t searched_lately_ms = 1'000;

} // namespace

index_follower::index_follower(indexer_context& context, saved_indexes& saved, storage_actor storage,
                               std::function<void()> advanced)
    : context_(context), options_(context.options()), saved_(saved), storage_(std::move(storage)),
      advanced_(std::move(advanced)), memory_(options_.memory),
      updates_(context, {[this] { after_indexing(); }, [this] { give_up_indexes(); }}) {
  context_.on_settled = [this] {
    updates_.rebuild_changed();
    after_indexing();
  };
}

template <class... Arguments, class Callback>
auto index_follower::in_this_start(Callback callback) {
  return [this, start = starts_, callback = std::move(callback)](Arguments... arguments) mutable {
    if (start == starts_) callback(arguments...);
  };
}

template <class Answer, class Request, class Then>
void index_follower::ask(Request request, caf::duration timeout, Then then) {
  context_.self()
      ->request(storage_, timeout, std::move(request))
      .then(in_this_start<Answer&>([this, then](Answer& answer) {
              context_.change(in_this_start<search::catalog&>(
                  [this, then, arrived = std::move(answer)](search::catalog& index) mutable {
                    then(loader() ? loader()->unfinished() : index, arrived);
                  }));
            }),
            in_this_start<const caf::error&>([this](const caf::error&) { fail(); }));
}

bool index_follower::keeps_vectors(const embedding_model& model, const collection_table& collections) const {
  return options_.vectors && (model.provider != embedding_provider::none || collections.has_models());
}

bool index_follower::keeps_documents(const embedding_model& model,
                                     const collection_table& collections) const {
  return !memory_.is_short() && (options_.text || keeps_vectors(model, collections));
}

void index_follower::start() {
  ++starts_;
  fetched_ = {};
  marks_ = {};
  fail(); // until the next phase is chosen below
  // The configuration was checked before the node started.
  auto empty = search::catalog::make({.scope = options_.scope,
                                      .text = memory_.is_short() ? std::nullopt : options_.text,
                                      .vectors = {},
                                      .rule_words = options_.rule_words});
  context_.replace_index(std::make_shared<search::catalog>(std::move(empty).value()));
  updates_.reset({});
  publish_progress();
  const auto saved = memory_.is_short() ? std::nullopt : saved_.find_text();
  if (!saved && !options_.log_replayed) return open_view(nullptr);
  phase_ = awaiting_log{};
  await_log(saved, {});
}

void index_follower::await_log(std::optional<index_t> saved, changes_request next) {
  ask<storage::change_batch>(
      std::move(next), caf::infinite, [this, saved](auto&, storage::change_batch& position) mutable {
        if (const auto end = std::max(position.upto, options_.log_end); saved > end) {
          saved_.refuse_text(options_.text_file + ": it is ahead of the log: of index " +
                             std::to_string(saved->value) + ", and the log ends at " +
                             std::to_string(end.value));
          saved.reset();
        }
        if (position.upto >= std::max(saved.value_or(index_t{}), options_.log_replayed))
          return end_wait_for_log(saved.has_value(), position);
        await_log(saved, {{position.upto}, position.embedding.id, true});
        phase_ = awaiting_log{saved.has_value(), std::move(position), context_.time()};
      });
}

void index_follower::end_wait_for_log(bool has_file, const storage::change_batch& position) {
  ++starts_; // a request for the log may still be open
  has_file ? load_text(position) : open_view(nullptr);
}

void index_follower::load_text(const storage::change_batch& position) {
  embedding_ = position.embedding;
  auto collections = position.collections; // the position may belong to the phase
  phase_ = loading{};
  if (!saved_.fits_into_memory(search::index_kind::text))
    return scan_without_file(options_.text_file + ": it does not fit into the memory");
  saved_.load_text(
      std::move(collections), [this, start = starts_] { return start == starts_ && memory_.may_grow(); },
      in_this_start<saver_job_end&>([this](saver_job_end& end) {
        if (end.failure) return scan_without_file(end.failure->detail);
        if (!end.gave_up && memory_.may_grow()) return open_view(std::move(end.loaded));
        end.loaded.reset();
        give_up_indexes();
      }));
}

void index_follower::scan_without_file(const std::string& why) {
  saved_.refuse_text(why);
  open_view(nullptr);
}

search::catalog_loader* index_follower::loader() const {
  const auto* scan = std::get_if<scanning>(&phase_);
  return scan ? scan->loader.get() : nullptr;
}

void index_follower::open_view(std::shared_ptr<search::catalog_loader> from_file) {
  context_.loading = from_file ? &from_file->unfinished() : nullptr;
  phase_ = scanning{std::move(from_file)};
  ask<read_view_opened>(open_read_view_request{}, caf::duration{storage_timeout},
                        [this](search::catalog& index, const read_view_opened& view) {
                          if (view.number == 0) return fail(); // too many read views are open
                          use_model(index, view.embedding);
                          loader() ? loader()->use(view.collections) : index.use(view.collections);
                          if (index.has_vectors()) marks_.adopts_until = saved_.load_vectors(index);
                          position_ = {view.meta.index};
                          fetched_.applied = view.meta.index;
                          fetched_.indexed = view.revision;
                          if (keeps_documents()) return pull_items(view.number);
                          context_.self()->send(storage_, close_read_view{view.number});
                          end_scan();
                        });
}

void index_follower::pull_items(std::uint64_t view) {
  ask<read_view_items>(read_view_items_pull{view}, caf::duration{storage_timeout},
                       [this, view](search::catalog& index, read_view_items& arrived) {
                         if (!arrived.ok) return fail(); // the read view has expired
                         const bool fits = index_changes{index, meter_, loader()}.put_all(arrived.items);
                         if (fits && !arrived.done) return pull_items(view);
                         context_.self()->send(storage_, close_read_view{view});
                         fits ? end_scan() : give_up_indexes();
                       });
}

void index_follower::fail() {
  context_.loading = nullptr;
  phase_ = failed{};
}

void index_follower::end_scan() {
  if (auto* from_file = loader()) {
    auto finished = from_file->finish_some();
    if (!finished) return context_.later(in_this_start<>([this] { end_scan(); }));
    spdlog::info("indexer: the saved text index had {} of {} values", from_file->confirmed(),
                 finished->size().documents);
    context_.loading = nullptr;
    context_.replace_index(std::make_shared<search::catalog>(*std::move(finished)));
  }
  updates_.reset(fetched_);
  context_.want_merge();
  pull_changes(false);
}

void index_follower::pull_changes(bool refreshes) {
  const bool keeps = keeps_documents();
  const auto scan = updates_.next_scan();
  // A batch that was not complete is followed by one that is not empty.
  const bool waits = marks_.ready && keeps && !scan && !refreshes;
  phase_ = pulling{refreshes, waits};
  changes_request asked{position_, embedding_.id, waits, keeps ? options_.pull_changes : 0};
  if (scan && keeps) asked.scan = scan->keys;
  asked.scan_bytes_max = options_.scan_bytes;
  // Until the index is settled, a former engine may still have the keys that are no longer indexed.
  if (const auto& index = context_.index();
      index.settled() && index.table().policy_of(options_.scope.synonyms_key).is_indexed())
    asked.settled = index.table().version();
  // No time-out: storage answers when something has changed.
  context_.self()
      ->request(storage_, caf::infinite, std::move(asked))
      .then(in_this_start<storage::change_batch&>(
                [this, keeps, scan, pull = ++pulls_](storage::change_batch& batch) {
                  if (pull == pulls_) receive(batch, keeps, scan);
                }),
            in_this_start<const caf::error&>([this](const caf::error&) { fail(); }));
}

void index_follower::after_indexing() {
  progress_changed();
  const auto* pull = std::get_if<pulling>(&phase_);
  const bool is_quiet = (pull && pull->waits) || std::holds_alternative<resting>(phase_) ||
                        std::holds_alternative<idle>(phase_);
  if (is_quiet && updates_.next_scan()) pull_changes(false);
}

void index_follower::receive(storage::change_batch& batch, bool keeps,
                             const std::optional<planned_scan>& scan) {
  // Another model can decide whether there is anything to index.
  if (keeps_documents(batch.embedding.model, batch.collections) != keeps) return start();
  phase_ = pulling{};
  note_access(batch.access);
  if (updates_.must_wait(scan)) {
    context_.worker().when_idle(in_this_start<>(
        [this, keeps, scan, arrived = std::move(batch)]() mutable { receive(arrived, keeps, scan); }));
    return advanced_();
  }
  if (deliberately(bug::search_sees_half_a_batch)) {
    auto half = batch.items;
    half.resize(half.size() / 2);
    index_changes{const_cast<search::catalog&>(context_.index()), meter_}.put_all(half);
  }
  if (batch.embedding.id == embedding_.id &&
      batch.collections.version() == context_.index().table().version() && batch.dropped.empty())
    return follow(batch, keeps, scan);
  auto spares = [this, has_same_model = batch.embedding.id == embedding_.id,
                 next = batch.collections](const search::part_set& read) {
    return has_same_model && are_steady(context_.index(), read, next);
  };
  context_.rearrange(in_this_start<search::catalog&>(
                         [this, keeps, scan, arrived = std::move(batch)](search::catalog& index) mutable {
                           use_settings(index, arrived);
                           follow(arrived, keeps, scan);
                         }),
                     std::move(spares));
  advanced_(); // Stale searches do not wait while a slow one holds that change up.
}

void index_follower::use_settings(search::catalog& index, const storage::change_batch& batch) {
  name_turn([] { return "a change of the collections or of the model"; });
  const auto before = index.table();
  const bool has_new_model = batch.embedding.id != embedding_.id;
  if (has_new_model) use_model(index, batch.embedding);
  index.use(batch.collections);
  for (const auto& prefix : batch.dropped)
    index.drop_vectors(prefix);
  const key_ranges dropped{batch.dropped};
  updates_.settings_changed([&](std::string_view key) {
    return has_new_model || dropped.contains(key) ||
           before.embedded_since(key) != batch.collections.embedded_since(key);
  });
  context_.want_merge();
}

void index_follower::note_vectors(storage::change_batch& batch) {
  unembedded_ = batch.pending;
  given_up_ = batch.failed;
  if (std::exchange(retries_, batch.retries) != batch.retries) options_.on_embeddings_retry();
  context_.backlog.limit_vectors(batch.vector_revision, batch.by_model);
  if (!batch.complete) return;
  fetched_.vectors = batch.vector_revision;
  fetched_.by_model = std::move(batch.by_model);
  fetched_.other_vectors = batch.collections.has_models() ? batch.revision : revision_t{};
}

void index_follower::follow(storage::change_batch& batch, bool keeps,
                            const std::optional<planned_scan>& scan) {
  const bool had_items = !batch.items.empty();
  const auto start = starts_;
  position_ = {batch.upto, batch.changes_after_upto};
  if (batch.is_of_snapshot) marks_.snapshot = batch.upto;
  updates_.add(batch, scan);
  note_vectors(batch);
  if (batch.complete) {
    fetched_.applied = batch.upto;
    fetched_.indexed = batch.revision;
    fetched_.ready = true;
    if (!marks_.ready) marks_.ready = batch.upto;
    updates_.close(fetched_);
  }
  if (start != starts_) return; // The memory has run out.
  const auto now = context_.time();
  const bool is_searched = searched_ms_ && now < *searched_ms_ + searched_lately_ms;
  const bool scans = updates_.next_scan().has_value();
  if (!keeps && !scans) {
    phase_ = idle{};
  } else if (options_.rest_ms == 0 || is_searched || !batch.complete || !had_items || scans) {
    pull_changes(false);
  } else {
    phase_ = resting{now + options_.rest_ms};
    context_.self()->delayed_send(context_.self(), std::chrono::milliseconds(options_.rest_ms),
                                  tick{now + options_.rest_ms});
  }
  progress_changed();
  context_.run_gate();
}

void index_follower::progress_changed() {
  const bool was_ready = context_.progress.ready;
  publish_progress();
  // The message of a refusal names the size of the indexes.
  if (options_.memory->is_tight() && !context_.index().has_lent(search::part_set::all()))
    publish(context_.size());
  const auto& reached = context_.progress;
  if (reached.ready && marks_.adopts_until && reached.indexed >= *marks_.adopts_until) {
    marks_.adopts_until.reset();
    context_.change(in_this_start<search::catalog&>([this](search::catalog& index) {
      drop_unadopted(index);
      context_.want_merge();
    }));
  }
  if (reached.ready && !was_ready && !memory_.is_short())
    context_.worker().when_idle(in_this_start<>([this, revision = reached.indexed] {
      const auto size = context_.index().size();
      spdlog::info("indexer: ready revision={} documents={} terms={} vectors={}", revision.value,
                   size.documents, size.terms, size.vectors);
    }));
  advanced_();
}

void index_follower::use_model(search::catalog& index, const storage::embedding_state& embedding) {
  embedding_ = embedding;
  context_.backlog.limit_vectors({}, {});
  auto graph = options_.vectors && !memory_.is_short() ? std::optional{options_.graph} : std::nullopt;
  if (graph) graph->seed = options_.seed;
  if (auto done = index.use_model(embedding.model, graph); !done)
    spdlog::error("indexer: no vectors of this model are kept: {}", done.error().detail);
}

void index_follower::on_tick(bool searches_wait) {
  if (std::holds_alternative<failed>(phase_)) return start();
  const auto now = context_.now_ms();
  if (const auto* rest = std::get_if<resting>(&phase_); rest && now >= rest->until_ms) pull_changes(false);
  if (const auto* wait = std::get_if<awaiting_log>(&phase_);
      wait && wait->position &&
      now >= wait->since_ms + (searches_wait ? log_patience_of_search_ms : log_patience_ms))
    end_wait_for_log(wait->has_file, *wait->position);
  if (searches_wait) note_search();
}

void index_follower::note_search() {
  searched_ms_ = context_.now_ms();
  const bool rests = std::holds_alternative<resting>(phase_);
  if (rests || std::holds_alternative<idle>(phase_)) pull_changes(rests);
}

void index_follower::note_access(const storage::access_table& access) {
  if (access.version() > access_.version()) access_ = access;
}

bool index_follower::is_refreshing() const {
  const auto* pull = std::get_if<pulling>(&phase_);
  return pull && pull->refreshes;
}

void index_follower::tend() {
  if (std::holds_alternative<idle>(phase_)) pull_changes(false);
  if (options_.memory->snapshot_needs_room) return give_up_indexes();
  if (!context_.progress.ready || !memory_.try_again(index_settings())) return;
  spdlog::info("indexer: memory is available again, rebuilding the indexes");
  start();
}

void index_follower::give_up_indexes() {
  if (memory_.is_short() || !keeps_documents()) return;
  const bool for_snapshot = options_.memory->snapshot_needs_room;
  if (for_snapshot)
    spdlog::info("indexer: dropping the indexes to make room for the leader's snapshot");
  else
    spdlog::error("indexer: the indexes do not fit: {} MiB of [limits] memory_limit_bytes ({} MiB) are in "
                  "use. Keys are served without them",
                  options_.memory->resident() >> 20, options_.memory->limit() >> 20);
  // The saved text index may have many values that are gone.
  const bool from_file = std::holds_alternative<loading>(phase_) || loader() != nullptr;
  if (from_file && !for_snapshot) saved_.remove(search::index_kind::text);
  memory_.given_up(!context_.progress.ready && !from_file, index_settings());
  start();
  publish({});
}

void index_follower::publish_progress() {
  auto reached = context_.backlog.progress();
  const bool is_ready = marks_.ready && (context_.progress.ready || reached.applied >= *marks_.ready);
  const auto indexed = std::max(reached.applied, options_.log_end);
  context_.progress = is_ready ? std::move(reached) : index_progress{};
  memory_.publish(is_ready && !follows_snapshot(), keeps_documents() ? std::optional{indexed} : std::nullopt);
}

void index_follower::publish(const search::engine::sizes& size) const {
  options_.memory->text_index_bytes = size.text_bytes;
  options_.memory->vector_index_bytes = size.vector_bytes;
}

search_status index_follower::status() const {
  const auto& model = embedding_.model;
  search_status s;
  s.text_on = options_.text.has_value();
  s.vectors_on = keeps_vectors(model, context_.index().table());
  if (!memory_.is_short()) {
    s.ready = context_.progress.ready;
    s.indexed_revision = context_.progress.indexed;
    s.vector_revision = context_.progress.vectors;
  }
  s.pending = unembedded_;
  s.failed = given_up_;
  s.model = model.name;
  if (model.provider == embedding_provider::client) s.client_dimension = model.dimension;
  s.by_direction = model.metric == vector_metric::cosine;
  return s;
}

} // namespace troupe
