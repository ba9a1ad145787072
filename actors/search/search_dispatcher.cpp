#include "actors/search/search_dispatcher.hpp"

#include "actors/search/page_cursors.hpp"
#include "base/deliberate_bug.hpp"
#include "command/check_search.hpp"
#include "command/several_searches.hpp"
#include "search/engine/catalog_search.hpp"
#include "search/engine/catalog_selection.hpp"
#include "search/engine/catalog_vectors.hpp"
#include "storage/state/permissions.hpp"

namespace troupe {

search_dispatcher::search_dispatcher(indexer_context& context, index_follower& follower,
                                     storage_actor storage, embed_worker_actor embedder)
    : context_(context), options_(context.options()), follower_(follower),
      queries_(
          context, follower.access(), answers_, std::move(embedder),
          [this](const search_ptr& s, std::optional<std::size_t> mistyped_of) { queue(s, mistyped_of); }),
      workers_(context), kept_(options_.seed), history_(context, std::move(storage), kept_) {}

bool search_dispatcher::lacks_memory(const routed_search& s) const {
  if (!follower_.lacks_memory()) return false;
  answers_.send(
      s, refusal{refusal_kind::not_ready, 10'000,
                 "the search indexes do not fit into the memory of this node ([limits] memory_limit_bytes); "
                 "it serves keys, and builds them again when there is room"});
  return true;
}

bool search_dispatcher::is_overdue(routed_search& s) const {
  if (!s.due.passed(context_.time())) return false;
  answers_.send(s, refusal{refusal_kind::timed_out, 0, "the search took longer than its timeout"});
  return true;
}

std::int64_t search_dispatcher::unix_ms() const {
  return options_.unix_ms ? options_.unix_ms() : context_.time();
}

void search_dispatcher::accept(search_batch& batch) {
  if (options_.own_tick_ms != 0) context_.note_time(context_.time()); // the last tick may be a second old
  follower_.note_access(batch.access);
  const auto now_ms = unix_ms();
  for (auto& s : batch.searches) {
    for (std::size_t i = 0; i < search_count(s.request); ++i) {
      auto& one = search_at(s.request, i);
      if (one.now_ms == 0) one.now_ms = now_ms;
      one.token_filter = s.caller.filter();
    }
    if (s.listing) s.listing->token_filter = s.caller.filter();
    auto problem = resume_unless_kept(s.request);
    if (!problem && !s.listing) problem = check_search(s.request);
    if (problem)
      answers_.fail(s, std::move(*problem));
    else if (!s.request.cursor.empty())
      queue(std::make_shared<running_search>(running_search{std::move(s)}));
    else if (pending_.full() || context_.worker().readers() >= index_gate::waiting_max)
      answers_.refuse_overload(s, "too many searches are waiting for the index", 200);
    else
      pending_.add(deliberately(bug::search_before_indexed) ? index_t{} : batch.index, std::move(s));
  }
  follower_.note_search();
  run_ready();
  want_tick();
}

std::optional<search_result> search_dispatcher::resume_unless_kept(search_request& request) {
  if (request.cursor.empty() || check_search(request)) return {};
  const auto place = kept_.parse(kept_part(request.cursor));
  const auto* kept = place ? kept_.find(place->number, context_.now_ms()) : nullptr;
  auto resumed = kept != nullptr ? std::nullopt : resumed_search(request);
  if (kept == nullptr && !resumed) return {};
  // A gateway may have added these to confine its caller, who can send any cursor.
  if (const auto& first = kept != nullptr ? kept->request : *resumed;
      !first.prefix.starts_with(request.prefix) ||
      (!request.collection.empty() && first.collection != request.collection))
    return bad_search("cursor",
                      "it belongs to another search, which is not within this prefix and collection");
  if (resumed)
    request = *std::move(resumed);
  else
    request.cursor.resize(kept_part(request.cursor).size());
  return {};
}

void search_dispatcher::run_ready() {
  if (!searches_wait() || follower_.is_refreshing() || !context_.progress.ready) return;
  pending_searches::progress_function own_progress;
  if (!context_.backlog.empty())
    own_progress = [this](const routed_search& s) {
      // A node that compares its index with a snapshot is not ready, just as one that builds it.
      return s.is_probe && follower_.follows_snapshot() ? context_.progress : freshness_.progress_for(s);
    };
  auto ready =
      pending_.ready(context_.backlog.fetched(), context_.index().table(), follower_.access(), own_progress);
  const bool had_several = std::exchange(has_several_, has_several_ || ready.size() > 1);
  for (auto& s : ready)
    run(std::move(s));
  has_several_ = had_several;
}

void search_dispatcher::on_tick() {
  for (const auto& s : pending_.overdue(context_.now_ms()))
    answers_.fail(s, not_yet(context_.progress));
  run_ready();
  if (context_.progress.ready && !follower_.follows_snapshot())
    for (auto& s : pending_.lagging_probes(context_.now_ms()))
      run(std::move(s));
  context_.gate().expire();
  context_.run_gate();
  follower_.resume();
  want_tick();
  kept_.expire(context_.now_ms());
}

void search_dispatcher::want_tick() {
  if (options_.own_tick_ms == 0 || (!searches_wait() && context_.gate().waiting() == 0)) return;
  if (context_.time() < own_tick_due_ms_) return;
  own_tick_due_ms_ = context_.time() + options_.own_tick_ms;
  context_.self()->delayed_send(context_.self(), std::chrono::milliseconds(options_.own_tick_ms),
                                tick{own_tick_due_ms_});
}

void search_dispatcher::trim_caches() {
  const bool has_index = context_.progress.ready && !follower_.lacks_memory();
  workers_.trim_caches_to(has_index ? options_.memory->cache_room(UINT64_MAX) : 0);
}

void search_dispatcher::run(routed_search s) {
  // The client has given up; searching would only delay other searches.
  if (s.due.passed(context_.time())) return answers_.fail(s, not_yet(context_.progress));
  if (s.listing) return queue(std::make_shared<running_search>(running_search{std::move(s)}));
  if (lacks_memory(s)) return;
  if (s.is_probe) return answer_probe(s);
  const auto running = std::make_shared<running_search>(running_search{std::move(s)});
  running->waited_for = freshness_.progress_for(running->asked);
  running->keys_chosen_by = {follower_.access().version(), context_.index().table().version()};
  choose_models(running);
}

void search_dispatcher::choose_models(const search_ptr& running) {
  auto& asked = running->asked;
  if (!context_.worker().is_idle() && context_.index().has_lent(freshness_.parts_of(asked)))
    return context_.worker().when_idle([this, running] { choose_models(running); });
  if (context_.progress.ready && !waits_for_rebuild(asked)) return queries_.begin(running);
  // Other searches may have taken its place while it waited for the worker.
  if (pending_.full()) return answers_.fail(asked, not_yet(context_.progress));
  pending_.add(running->waited_for.applied, std::move(asked));
}

void search_dispatcher::answer_probe(const routed_search& s) const {
  answers_.send(s, with_progress({}, context_.backlog.fetched()));
}

bool search_dispatcher::waits_for_rebuild(const routed_search& s) const {
  const auto& index = context_.index();
  if (index.settled()) return false;
  const bool is_stale = s.request.freshness == consistency::stale && !s.request.min_revision;
  const auto rights = follower_.access().rights_of(s.caller);
  if (rights == nullptr) return false;
  const auto readable = context_.readable_by(*rights);
  for (std::size_t i = 0; i < search_count(s.request); ++i)
    if (const auto& one = search_at(s.request, i);
        changes_model_for(index, one, *readable) || (!is_stale && lacks_values_for(index, one, *readable)))
      return true;
  return false;
}

void search_dispatcher::send_listing(const routed_search& s, collection_listing listing) const {
  for (auto& one : listing.collections)
    if (const auto& model = one.settings.model;
        model && model->nodes_make_vectors() && !queries_.has_model(*model))
      one.warnings.push_back("model: " + model_is_missing(*model));
  answers_.send(s, std::move(listing));
}

void search_dispatcher::queue(const search_ptr& s, std::optional<std::size_t> mistyped_of) {
  const auto refuse = [this, s] {
    answers_.refuse_overload(s->asked, "too many slow searches are queued", 200);
  };
  const auto rights = follower_.access().rights_of(s->asked.caller);
  const auto party = rights ? rights->party() : party_id{};
  if (!context_.gate().make_room_for(party)) return refuse();
  const auto meeting = std::make_shared<index_backlog::meeting>();
  const auto begin_job = [this, s, mistyped_of, meeting](index_gate::reader reader, bool is_slow) {
    // Keys that were lost meanwhile seem to have gone back.
    auto reached = freshness_.progress_for(s->asked);
    if (reached.ready && reached.applied < s->waited_for.applied) reached = s->waited_for;
    if (std::exchange(*meeting, nullptr)) follower_.resume();
    if (!begin(s, {reader, is_slow, context_.shared_index(), std::move(reached), s, {}, {}, mistyped_of}))
      context_.gate().end(reader);
  };
  // The search lives as long as the first function does.
  auto* asked = &s->asked;
  context_.gate().add_search(
      {begin_job, [this, asked] { return !asked->due.passed(context_.time()); },
       [this, s] { is_overdue(s->asked); },
       [this, asked, kept = meeting.get()] { return freshness_.parts_if_whole(*asked, *kept); }, party,
       refuse});
  context_.run_gate();
  want_tick();
}

bool search_dispatcher::may_search(running_search& s) {
  auto& asked = s.asked;
  if (lacks_memory(asked)) return false;
  // It may read further keys by now, for whose changes it has not waited.
  const auto has_older_keys = [&] {
    return s.keys_chosen_by != std::pair{follower_.access().version(), context_.index().table().version()} &&
           freshness_.progress_for(asked).applied < s.waited_for.applied;
  };
  if (!asked.request.cursor.empty() ||
      (context_.progress.ready && !waits_for_rebuild(asked) && !has_older_keys()))
    return !queries_.refuse_if_model_changed(s);
  // Its queries are embedded again, because the model may change.
  for (const auto& one : s.embedded_by)
    search_at(asked.request, one.first).vector.clear();
  for (const auto number : s.calibrated) {
    auto& one = search_at(asked.request, number);
    one.min_similarity.reset();
    one.auto_similarity = true;
  }
  for (const auto& one : s.fallbacks)
    search_at(asked.request, one.first).mode = search_mode::hybrid;
  // The index was started over, or its collections have changed, while the search has waited.
  if (!context_.progress.ready || pending_.full())
    answers_.fail(asked, not_yet(context_.progress));
  else
    pending_.add(s.waited_for.applied, std::move(asked));
  return false;
}

bool search_dispatcher::prepare_listing(const routed_search& s, search_job& job) const {
  if (!context_.progress.ready) {
    answers_.fail(s, not_yet(context_.progress));
    return false;
  }
  if (auto why = authorize(follower_.access(), s.caller, *s.listing)) {
    answers_.send(s, *std::move(why));
    return false;
  }
  job.sees_all_collections = follower_.access().rights_of(s.caller)->has(permission::collections);
  return true;
}

bool search_dispatcher::prepare_search(running_search& s, search_job& job) {
  const auto rights = answers_.rights_for(s.asked);
  if (!rights || !may_search(s)) return false;
  if (s.asked.request.cursor.empty()) return true;
  job.page = page_of(s.asked, *rights);
  if (!job.page)
    answers_.fail(s.asked, failed_search(search_outcome::cursor_gone,
                                         "this cursor has expired, or belongs to another node"));
  else if (job.page->hits.empty())
    answers_.fail(s.asked,
                  bad_search("cursor", "there are more results, but this search goes no further than " +
                                           std::to_string(limits::search_results_max) + " hits; further " +
                                           std::string{resumable_needs}));
  return job.page && !job.page->hits.empty();
}

bool search_dispatcher::begin(const search_ptr& s, search_job job) {
  auto& asked = s->asked;
  if (is_overdue(asked) || !(asked.listing ? prepare_listing(asked, job) : prepare_search(*s, job)))
    return false;
  const auto rights = follower_.access().rights_of(asked.caller);
  job.readable = *context_.readable_by(*rights);
  job.collections = job.index->table();
  auto then = [this, s, reader = job.reader, mistyped_of = job.mistyped_of, party = rights->party(),
               readable = asked.request.paged ? job.readable : key_ranges{}](search_job_end& end) {
    if (end.gave_up && !is_overdue(s->asked)) {
      context_.gate().repeat(reader);
      context_.run_gate();
      return want_tick();
    }
    if (end.listing) send_listing(s->asked, *std::move(end.listing));
    if (end.page) check_page(s, party, readable, end);
    if (mistyped_of && !end.gave_up) queries_.embed(s, *mistyped_of, std::move(end.mistyped));
    context_.gate().end(reader);
    context_.run_gate();
  };
  const bool is_alone = !has_several_ && context_.gate().waiting() == 0 && context_.self()->mailbox().empty();
  workers_.run(std::move(job), is_alone, std::move(then));
  return true;
}

std::shared_ptr<const kept_results::entry> search_dispatcher::page_of(const routed_search& s,
                                                                      const storage::access_rights& rights) {
  const auto& request = s.request;
  const auto place = kept_.parse(request.cursor);
  auto* kept = place ? kept_.find(place->number, context_.now_ms()) : nullptr;
  if (!kept || kept->party != rights.party() || kept->readable != *context_.readable_by(rights) ||
      kept->reader.filter() != s.caller.filter())
    return nullptr;
  if (const auto& token = kept->reader.token;
      token && (token->claims.expires_ms <= unix_ms() || !follower_.access().rights_of(kept->reader)))
    return nullptr;
  kept->reader = s.caller;
  kept_results::entry page{kept->request, {}, kept->total, kept->indexed, kept->vectors};
  page.counts_cut = kept->counts_cut;
  page.text_fallback = kept->text_fallback;
  for (std::size_t at = place->next; at < kept->hits.size() && page.hits.size() < request.limit; ++at)
    page.hits.push_back(kept->hits[at]);
  // The offsets of passages refer to the fields that were embedded then.
  for (const auto& hit : page.hits)
    if (!hit.passages.empty() && context_.index().table().embedded_since(hit.key) > kept->collections)
      return nullptr;
  return std::make_shared<const kept_results::entry>(std::move(page));
}

std::string search_dispatcher::cursor_of_kept(const routed_search& s, party_id party, key_ranges readable,
                                              search_job_end& end) {
  const auto& page = *end.page;
  auto place = kept_.parse(s.request.cursor);
  if (!place)
    place = {kept_.add({s.request, std::move(end.all_hits), page.total, page.indexed_revision,
                        page.vector_revision, party, std::move(readable), page.counts_cut, page.text_fallback,
                        context_.index().table().version(), s.caller},
                       context_.now_ms(), options_.memory->cache_room(kept_results::bytes_max)),
             s.request.offset};
  const auto* kept = kept_.find(place->number, context_.now_ms());
  const auto next = place->next + static_cast<std::uint32_t>(page.hits.size());
  if (kept && next >= kept->hits.size() && !kept->is_cut()) return {};
  // Results that were pushed out meanwhile, or that cannot go on, still get a cursor that says so.
  if (!kept || page.hits.empty() || page.hits.back().position.empty())
    return kept_.cursor(place->number, next);
  return cursor_at(kept->request, {page.hits.back().position, kept_.name_of(place->number), next,
                                   kept->indexed, kept->total});
}

void search_dispatcher::check_page(const search_ptr& s, party_id party, key_ranges readable,
                                   search_job_end& end) {
  if (s->unchecked_page) return send_page(s->asked, party, std::move(readable), *s->unchecked_page);
  if (end.page->rewritten.empty()) return send_page(s->asked, party, std::move(readable), end);
  auto rewritten = std::exchange(end.page->rewritten, {});
  s->unchecked_page = std::make_shared<search_job_end>(std::move(end));
  history_.fetch(s->asked.request, party, std::move(rewritten), [this, s](version_history::versions all) {
    s->versions = std::move(all);
    if (s->versions) return queue(s);
    answers_.fail(s->asked,
                  failed_search(search_outcome::cursor_gone,
                                "matches were written since the last page, and the history no longer "
                                "tells whether that has moved them"));
  });
}

void search_dispatcher::send_page(const routed_search& s, party_id party, key_ranges readable,
                                  search_job_end& end) {
  auto& page = *end.page;
  if (!s.request.cursor.empty() || keeps_results(s.request)) {
    page.cursor = cursor_of_kept(s, party, std::move(readable), end);
  } else if (end.all_hits.size() > s.request.offset + page.hits.size()) {
    auto start = s.request.after.value_or(page_start{});
    start.position = page.hits.back().position;
    start.hits_before += static_cast<std::uint32_t>(page.hits.size());
    start.revision = page.indexed_revision;
    page.cursor = cursor_at(s.request, start);
  }
  if (page.cursor.size() > limits::search_cursor_bytes_max)
    return answers_.fail(s, bad_search("sort", "a cursor cannot hold the long values by which " +
                                                   quoted_key(page.hits.back().key) + " is sorted"));
  answers_.send(s, std::move(page));
}

} // namespace troupe
