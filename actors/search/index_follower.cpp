#include "actors/search/index_follower.hpp"

#include "base/deliberate_bug.hpp"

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
      advanced_(std::move(advanced)), memory_(options_.memory) {}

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
              if constexpr (std::is_same_v<Answer, storage::change_batch>)
                if (deliberately(bug::search_sees_half_a_batch))
                  put_all(const_cast<search::catalog&>(context_.index()),
                          std::span{answer.items}.first(answer.items.size() / 2));
              context_.change(in_this_start<search::catalog&>(
                  [then, arrived = std::move(answer)](search::catalog& index) mutable {
                    then(index, arrived);
                  }));
            }),
            in_this_start<const caf::error&>([this](const caf::error&) { phase_ = failed{}; }));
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
  reached_.ready = false;
  adopts_until_.reset();
  // The configuration was checked before the node started.
  auto empty = search::catalog::make({.scope = options_.scope,
                                      .text = memory_.is_short() ? std::nullopt : options_.text,
                                      .vectors = {},
                                      .rule_words = options_.rule_words});
  context_.replace_index(std::make_shared<search::catalog>(std::move(empty).value()));
  publish_progress();
  const auto saved = memory_.is_short() ? std::nullopt : saved_.find_text();
  if (!saved) return open_view(nullptr);
  phase_ = awaiting_log{};
  await_log(*saved, {});
}

void index_follower::await_log(index_t saved, changes_request next) {
  ask<storage::change_batch>(
      std::move(next), caf::infinite, [this, saved](auto&, storage::change_batch& position) {
        if (const auto end = std::max(position.upto, options_.log_end); saved > end)
          return scan_without_file(options_.text_file + ": it is ahead of the log: of index " +
                                   std::to_string(saved.value) + ", and the log ends at " +
                                   std::to_string(end.value));
        if (position.upto >= saved) return load_text(position);
        await_log(saved, {position.upto, position.embedding.id, true});
        phase_ = awaiting_log{std::move(position), context_.time()};
      });
}

void index_follower::load_text(const storage::change_batch& position) {
  ++starts_; // a request for the log may still be open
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

void index_follower::open_view(std::shared_ptr<search::catalog> loaded) {
  phase_ = scanning{loaded != nullptr};
  if (loaded) context_.replace_index(std::move(loaded));
  ask<read_view_opened>(open_read_view_request{}, caf::duration{storage_timeout},
                        [this](search::catalog& index, const read_view_opened& view) {
                          if (view.number == 0) {
                            phase_ = failed{}; // too many read views are open
                            return;
                          }
                          use_model(index, view.embedding);
                          index.use(view.collections);
                          if (index.has_vectors()) adopts_until_ = saved_.load_vectors(index);
                          reached_.applied = view.meta.index;
                          reached_.indexed = view.revision;
                          if (keeps_documents()) return pull_items(view.number);
                          context_.self()->send(storage_, close_read_view{view.number});
                          end_scan(index);
                        });
}

void index_follower::pull_items(std::uint64_t view) {
  ask<read_view_items>(read_view_items_pull{view}, caf::duration{storage_timeout},
                       [this, view](search::catalog& index, read_view_items& arrived) {
                         if (!arrived.ok) {
                           phase_ = failed{}; // the read view has expired
                           return;
                         }
                         const bool fits = put_all(index, arrived.items);
                         if (fits && !arrived.done) return pull_items(view);
                         context_.self()->send(storage_, close_read_view{view});
                         fits ? end_scan(index) : give_up_indexes();
                       });
}

void index_follower::end_scan(search::catalog& index) {
  if (std::get<scanning>(phase_).from_file) {
    if (index.drop_some_unconfirmed())
      return context_.change_later(
          in_this_start<search::catalog&>([this](search::catalog& same) { end_scan(same); }));
    spdlog::info("indexer: the saved text index had {} of {} values", index.confirmed(),
                 index.size().documents);
  }
  context_.want_merge();
  pull_changes(false);
}

void index_follower::pull_changes(bool refreshes) {
  phase_ = pulling{refreshes};
  const bool keeps = keeps_documents();
  const auto& index = context_.index();
  // A rebuild may need values at any moment, so until it is done no request waits for a change.
  changes_request asked{reached_.applied, embedding_.id,
                        reached_.ready && keeps && index.settled() && !refreshes,
                        keeps ? options_.pull_bytes : 0};
  const auto scan = index.next_scan();
  if (scan && keeps) asked.scan = {scan->prefix, scan->from};
  // No time-out: storage answers when something has changed.
  ask<storage::change_batch>(std::move(asked), caf::infinite,
                             [this, keeps, scan](search::catalog& changed, storage::change_batch& batch) {
                               use_changes(changed, batch, keeps, scan);
                             });
}

/// `keeps` and `scan`: what the request for this batch has asked for.
void index_follower::use_changes(search::catalog& index, storage::change_batch& batch, bool keeps,
                                 const std::optional<search::scan_position>& scan) {
  if (batch.behind)
    spdlog::warn("indexer: the changes after log index {} are no longer kept; rebuilding the index",
                 reached_.applied.value);
  // Another model can decide whether there is anything to index.
  if (batch.behind || keeps_documents(batch.embedding.model, batch.collections) != keeps) return start();
  if (!follow(index, batch, scan)) return give_up_indexes();
  publish_progress();
  if (options_.memory->is_tight()) publish(context_.size()); // for the message of a refusal
  const auto now = context_.time();
  const bool is_searched = searched_ms_ && now < *searched_ms_ + searched_lately_ms;
  if (keeps || !index.settled()) context_.want_merge();
  if (!keeps && index.settled()) {
    phase_ = idle{};
  } else if (options_.rest_ms == 0 || is_searched || !batch.complete || batch.items.empty() ||
             !index.settled()) {
    pull_changes(false);
  } else {
    phase_ = resting{now + options_.rest_ms};
    context_.self()->delayed_send(context_.self(), std::chrono::milliseconds(options_.rest_ms),
                                  tick{now + options_.rest_ms});
  }
  advanced_();
}

/// False: the memory has run out midway.
bool index_follower::follow(search::catalog& index, storage::change_batch& batch,
                            const std::optional<search::scan_position>& scan) {
  note_access(batch.access);
  if (batch.embedding.id != embedding_.id) use_model(index, batch.embedding);
  index.use(batch.collections);
  for (const auto& prefix : batch.dropped)
    index.drop_vectors(prefix);
  if (!put_all(index, batch.items) || (batch.scanned && !put_all(index, batch.scanned->items))) return false;
  if (scan) index.scanned(*scan, batch.scanned ? batch.scanned->next : std::nullopt);
  reached_.applied = batch.upto;
  reached_.indexed = batch.revision;
  unembedded_ = batch.pending;
  given_up_ = batch.failed;
  if (std::exchange(retries_, batch.retries) != batch.retries) options_.on_embeddings_retry();
  reached_.vectors = std::min(reached_.vectors, batch.vector_revision); // values may wait again
  for (const auto& [alias, revision] : batch.by_model) {
    auto& known = reached_.by_model.try_emplace(alias, revision).first->second;
    known = std::min(known, revision);
  }
  if (!batch.complete) return true;
  reached_.vectors = batch.vector_revision;
  reached_.by_model = std::move(batch.by_model);
  reached_.other_vectors = batch.collections.has_models() ? batch.revision : revision_t{};
  if (adopts_until_ && reached_.indexed >= *adopts_until_) {
    adopts_until_.reset();
    index.drop_unadopted();
  }
  if (std::exchange(reached_.ready, true) || memory_.is_short()) return true;
  const auto size = index.size();
  spdlog::info("indexer: ready revision={} documents={} terms={} vectors={}", reached_.indexed.value,
               size.documents, size.terms, size.vectors);
  return true;
}

void index_follower::use_model(search::catalog& index, const storage::embedding_state& embedding) {
  embedding_ = embedding;
  reached_.vectors = reached_.other_vectors = {};
  auto graph = options_.vectors && !memory_.is_short() ? std::optional{options_.graph} : std::nullopt;
  if (graph) graph->seed = options_.seed;
  if (auto done = index.use_model(embedding.model, graph); !done)
    spdlog::error("indexer: no vectors of this model are kept: {}", done.error().detail);
}

bool index_follower::put_all(search::catalog& index, std::span<storage::key_change> changes) {
  const auto* scan = std::get_if<scanning>(&phase_);
  return index_changes{index, memory_, options_.scope.synonyms_key, scan && scan->from_file}.put_all(changes);
}

void index_follower::on_tick(bool searches_wait) {
  if (std::holds_alternative<failed>(phase_)) return start();
  const auto now = context_.now_ms();
  if (const auto* rest = std::get_if<resting>(&phase_); rest && now >= rest->until_ms) pull_changes(false);
  if (const auto* wait = std::get_if<awaiting_log>(&phase_);
      wait && wait->position &&
      now >= wait->since_ms + (searches_wait ? log_patience_of_search_ms : log_patience_ms))
    load_text(*wait->position);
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
  if (!reached_.ready || !memory_.try_again(index_settings())) return;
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
  const auto* scan = std::get_if<scanning>(&phase_);
  const bool from_file = std::holds_alternative<loading>(phase_) || (scan && scan->from_file);
  if (from_file && !for_snapshot) saved_.remove(search::index_kind::text);
  memory_.given_up(!reached_.ready && !from_file, index_settings());
  start();
  publish({});
}

void index_follower::publish_progress() {
  context_.progress = reached_.ready ? reached_ : index_progress{};
  const auto indexed = std::max(reached_.applied, options_.log_end);
  memory_.publish(reached_.ready, keeps_documents() ? std::optional{indexed} : std::nullopt);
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
