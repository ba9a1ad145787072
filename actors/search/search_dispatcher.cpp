#include "actors/search/search_dispatcher.hpp"

#include "base/deliberate_bug.hpp"
#include "command/check_search.hpp"
#include "command/several_searches.hpp"
#include "search/engine/catalog_search.hpp"
#include "search/engine/catalog_selection.hpp"
#include "search/engine/catalog_vectors.hpp"
#include "search/model/similarity_floor.hpp"
#include "storage/state/permissions.hpp"

namespace troupe {

namespace {

/// Queries at one embedding worker at a time; more are refused as overload.
constexpr std::size_t embedding_queries_max = 256;

bool needs_vector(const search_request& r) {
  return r.mode != search_mode::text && r.vector.empty() && !r.like;
}

/// Whether the model would be given the same text for both.
bool embed_alike(const search_request& a, const search_request& b) {
  return a.query == b.query && a.syntax == b.syntax && a.typos == b.typos && a.as_you_type == b.as_you_type &&
         a.collection == b.collection && a.prefix == b.prefix;
}

/// A change by filter needs what deleting its whole range does, so that it is not refused midway. The search
/// refuses a collection that the caller cannot see, without telling its prefix.
std::optional<refusal> authorize_change(const storage::access_table& access, const search::catalog& index,
                                        const routed_search& s) {
  if (!keys_of(index, s.request, &access.rights_of(s.caller)->read)) return std::nullopt;
  const auto keys = keys_of(index, s.request, nullptr).value();
  transaction whole;
  for (const auto& [start, end] : keys.ranges())
    whole.success.emplace_back(delete_range_operation{start, end});
  return authorize(access, s.caller, whole);
}

} // namespace

search_dispatcher::search_dispatcher(indexer_context& context, index_follower& follower,
                                     embed_worker_actor embedder)
    : context_(context), options_(context.options()), follower_(follower), embedders_(options_.named_models),
      workers_(context), kept_(options_.seed) {
  embedders_.push_back({options_.model, std::move(embedder)});
}

void search_dispatcher::send(const routed_search& s, decltype(answer::body) body) const {
  answer_batch one;
  one.answers.push_back({s.id, std::move(body)});
  context_.self()->send(s.sink, std::move(one));
}

void search_dispatcher::fail(const routed_search& s, search_result why) const {
  if (s.listing) return send(s, refusal{refusal_kind::timed_out, 0, std::move(why.detail)});
  send(s, with_progress(std::move(why), freshness_.progress_for(s)));
}

void search_dispatcher::refuse_overload(const routed_search& s, std::string why,
                                        std::uint32_t retry_after_ms) const {
  send(s, refusal{refusal_kind::overloaded, retry_after_ms, std::move(why)});
}

const storage::access_rights* search_dispatcher::rights_for(const routed_search& s) const {
  auto why = authorize(follower_.access(), s.caller, s.request);
  if (!why && s.request.matches_from) why = authorize_change(follower_.access(), context_.index(), s);
  if (!why) return follower_.access().rights_of(s.caller);
  send(s, *std::move(why));
  return nullptr;
}

bool search_dispatcher::lacks_memory(const routed_search& s) const {
  if (!follower_.lacks_memory()) return false;
  send(s, refusal{refusal_kind::not_ready, 10'000,
                  "the search indexes do not fit into the memory of this node ([limits] memory_limit_bytes); "
                  "it serves keys, and builds them again when there is room"});
  return true;
}

bool search_dispatcher::model_has_changed(const running_search& s) const {
  if (std::ranges::all_of(s.embedded_by,
                          [&](auto& one) { return *model_for(s.asked, one.first).model == one.second; }) &&
      std::ranges::all_of(s.placeholders, [&](auto number) { return meets_no_vector(s.asked, number); }))
    return false;
  refuse_overload(s.asked, "the embedding model has just changed", 1'000);
  return true;
}

bool search_dispatcher::is_overdue(routed_search& s) const {
  if (!s.due.passed(context_.time())) return false;
  send(s, refusal{refusal_kind::timed_out, 0, "the search took longer than its timeout"});
  return true;
}

void search_dispatcher::accept(search_batch& batch) {
  if (options_.own_tick_ms != 0) context_.note_time(context_.time()); // the last tick may be a second old
  follower_.note_access(batch.access);
  const auto unix_ms = options_.unix_ms ? options_.unix_ms() : context_.time();
  for (auto& s : batch.searches) {
    for (std::size_t i = 0; i < search_count(s.request); ++i)
      if (auto& now_ms = search_at(s.request, i).now_ms; now_ms == 0) now_ms = unix_ms;
    if (auto problem = s.listing ? std::nullopt : check_search(s.request))
      fail(s, std::move(*problem));
    else if (!s.request.cursor.empty())
      queue(std::make_shared<running_search>(running_search{std::move(s)}));
    else if (pending_.full() || context_.worker().readers() >= index_gate::waiting_max)
      refuse_overload(s, "too many searches are waiting for the index", 200);
    else
      pending_.add(deliberately(bug::search_before_indexed) ? index_t{} : batch.index, std::move(s));
  }
  follower_.note_search();
  run_ready();
  want_tick();
}

void search_dispatcher::run_ready() {
  if (!searches_wait() || follower_.is_refreshing() || !context_.progress.ready) return;
  pending_searches::progress_function own_progress;
  if (!context_.backlog.empty())
    own_progress = [this](const routed_search& s) {
      // A node that compares its index with a snapshot is not ready, just as one that builds it.
      return s.is_probe && follower_.follows_snapshot() ? context_.progress : freshness_.progress_for(s);
    };
  for (auto& s :
       pending_.ready(context_.backlog.fetched(), context_.index().table(), follower_.access(), own_progress))
    run(std::move(s));
}

void search_dispatcher::on_tick() {
  for (const auto& s : pending_.overdue(context_.now_ms()))
    fail(s, not_yet(context_.progress));
  run_ready();
  context_.gate().expire();
  follower_.resume();
  want_tick();
  kept_.expire(context_.now_ms());
}

/// Asks for an early tick, because a deadline may pass before the ticker's next one.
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
  if (s.due.passed(context_.time())) return fail(s, not_yet(context_.progress));
  if (s.listing) return queue(std::make_shared<running_search>(running_search{std::move(s)}));
  if (lacks_memory(s)) return;
  if (s.is_probe) return answer_probe(s);
  const auto running = std::make_shared<running_search>(running_search{std::move(s)});
  running->waited_for = freshness_.progress_for(running->asked);
  running->keys_chosen_by = {follower_.access().version(), context_.index().table().version()};
  choose_models(running);
}

/// This reads the engines of the search, so it waits while the index worker has one of them.
void search_dispatcher::choose_models(const search_ptr& running) {
  auto& asked = running->asked;
  if (!context_.worker().is_idle() && context_.index().has_lent(freshness_.parts_of(asked)))
    return context_.worker().when_idle([this, running] { choose_models(running); });
  if (!context_.progress.ready || waits_for_rebuild(asked))
    return pending_.add(running->waited_for.applied, std::move(asked));
  for (std::size_t i = 0; i < search_count(asked.request); ++i)
    if (auto lacking = choose_model(*running, i)) {
      if (rights_for(asked)) fail(asked, failure_in(asked.request, i, *std::move(lacking)));
      return;
    }
  embed_and_run(running);
}

/// A probe reads no part, so that it neither waits for a collection nor holds one up.
void search_dispatcher::answer_probe(const routed_search& s) const {
  send(s, with_progress({}, context_.backlog.fetched()));
}

bool search_dispatcher::waits_for_rebuild(const routed_search& s) const {
  const auto& index = context_.index();
  if (index.settled()) return false;
  const bool is_stale = s.request.freshness == consistency::stale && !s.request.min_revision;
  const auto* rights = follower_.access().rights_of(s.caller);
  for (std::size_t i = 0; rights && i < search_count(s.request); ++i)
    if (const auto& one = search_at(s.request, i); changes_model_for(index, one, rights->read) ||
                                                   (!is_stale && lacks_values_for(index, one, rights->read)))
      return true;
  return false;
}

void search_dispatcher::send_listing(const routed_search& s, collection_listing listing) const {
  for (auto& one : listing.collections)
    if (const auto& model = one.settings.model;
        model && model->nodes_make_vectors() && !worker_for(embedders_, *model))
      one.warnings.push_back("model: " + model_is_missing(*model));
  send(s, std::move(listing));
}

search::model_choice search_dispatcher::model_for(const routed_search& s, std::size_t number) const {
  const key_ranges none;
  const auto* rights = follower_.access().rights_of(s.caller);
  return search::model_for(context_.index(), search_at(s.request, number), rights ? &rights->read : &none);
}

bool search_dispatcher::meets_no_vector(const routed_search& s, std::size_t number) const {
  const auto* rights = follower_.access().rights_of(s.caller);
  return rights && search::meets_no_vector(context_.index(), search_at(s.request, number), &rights->read);
}

std::optional<search_result> search_dispatcher::choose_model(running_search& s, std::size_t number) const {
  auto& request = search_at(s.asked.request, number);
  if (request.mode != search_mode::text && browses(request)) request.mode = search_mode::text;
  if (s.asked.lacks_vectors && request.mode != search_mode::text) {
    request.mode = search_mode::text;
    s.fallbacks[number] = "the model has not made the vectors of all values in time";
  }
  const bool by_words = request.mode == search_mode::text;
  if ((request.mode != search_mode::semantic && !options_.text) || (!by_words && !options_.vectors))
    return failed_search(search_outcome::no_index,
                         std::string{by_words || options_.vectors
                                         ? "matching by words, by a filter or by * needs the text index"
                                         : "matching by meaning needs the vector index"} +
                             ", which is disabled in [search] of this node's configuration file");
  if (by_words) return std::nullopt;
  const auto choice = model_for(s.asked, number);
  const auto& model = *choice.model;
  if (request.auto_similarity) {
    request.min_similarity = search::calibrated_floor(model);
    request.auto_similarity = !request.min_similarity;
  }
  if (!needs_vector(request)) return std::nullopt;
  if (choice.refusal) return choice.refusal;
  if (model.provider == embedding_provider::none)
    return failed_search(search_outcome::no_index,
                         "this cluster has no embedding model ([embedding] provider)" +
                             options_.model_advice);
  if (model.clients_make_vectors())
    return bad_search("vector",
                      "the vectors of these keys come from clients: pass the query vector as \"vector\"");
  s.embedded_by[number] = model;
  if (meets_no_vector(s.asked, number)) {
    // Every vector gives the same answer, so the model need not see the query.
    request.vector.assign(model.dimension, 1);
    s.placeholders.insert(number);
  }
  return std::nullopt;
}

void search_dispatcher::embed_and_run(const search_ptr& s) {
  const auto& all = s->asked.request;
  std::size_t number = 0;
  while (number < search_count(all) && !needs_vector(search_at(all, number)))
    ++number;
  if (number == search_count(all)) return queue(s);
  const auto& model = s->embedded_by.at(number);
  if (!worker_for(embedders_, model)) return without_model(s, number, model_is_missing(model), 1'000);
  // Other models are not asked what they know.
  if (model.provider == embedding_provider::builtin) return queue(s, number);
  if (rights_for(s->asked)) embed(s, number, {});
}

void search_dispatcher::embed(const search_ptr& s, std::size_t number,
                              std::vector<search::mistyped_word> mistyped) {
  const auto worker = worker_for(embedders_, s->embedded_by.at(number));
  if (embedding_queries_[worker] >= embedding_queries_max)
    return without_model(s, number, "too many queries wait for their vector", 200);
  const auto& request = search_at(s->asked.request, number);
  embed_texts texts{{request.query}, s->asked.due.end_ms(context_.time())};
  if (request.text_fallback)
    texts.deadline_ms -= (texts.deadline_ms - context_.time()) / 2; // the rest is for words
  texts.role = search::text_role::query;
  texts.mistyped = std::move(mistyped);
  ++embedding_queries_[worker];
  const auto timeout = texts.timeout(context_.time());
  context_.self()
      ->request(worker, timeout, std::move(texts))
      .then(
          [=, this](embedded_texts& made) {
            --embedding_queries_[worker];
            use_embedding(s, number, made);
          },
          [=, this](const caf::error& why) {
            --embedding_queries_[worker];
            without_model(s, number, "the query could not be embedded: " + embedding_failure(why), 1'000);
          });
}

void search_dispatcher::without_model(const search_ptr& s, std::size_t number, std::string why,
                                      std::uint32_t retry_after_ms) {
  auto& request = search_at(s->asked.request, number);
  if (!request.text_fallback) return refuse_overload(s->asked, std::move(why), retry_after_ms);
  request.mode = search_mode::text;
  s->embedded_by.erase(number);
  s->fallbacks[number] = std::move(why);
  embed_and_run(s);
}

void search_dispatcher::use_embedding(const search_ptr& s, std::size_t number, embedded_texts& made) {
  auto& all = s->asked.request;
  auto& attempt = made.attempts.front();
  const auto dimension = s->embedded_by.at(number).dimension;
  const auto bad_query = [&](std::string why) {
    fail(s->asked, failure_in(all, number, bad_search("q", std::move(why))));
  };
  if (attempt.result == attempt_result::unavailable)
    return without_model(s, number, "the query could not be embedded: " + attempt.why, made.retry_hint_ms());
  if (attempt.result == attempt_result::failed)
    return bad_query("the embedding model refuses the query: " + attempt.why);
  if (attempt.result != attempt_result::embedded || attempt.made.vectors.size() < dimension)
    return bad_query("the query contains nothing that can be embedded");
  // The first passage stands for a query that is longer than one.
  attempt.made.vectors.resize(dimension);
  s->corrections.resize(search_count(all));
  for (auto i = number; i < search_count(all); ++i) {
    auto& request = search_at(all, i);
    if (!needs_vector(request) || s->embedded_by.at(i) != s->embedded_by.at(number) ||
        !embed_alike(request, search_at(all, number)))
      continue;
    request.vector = attempt.made.vectors;
    request.is_embedded = true;
    s->corrections[i] = made.corrections;
  }
  embed_and_run(s);
}

void search_dispatcher::queue(const search_ptr& s, std::optional<std::size_t> mistyped_of) {
  if (context_.gate().full()) return refuse_overload(s->asked, "too many slow searches are queued", 200);
  const auto meeting = std::make_shared<index_backlog::meeting>();
  const auto begin_job = [this, s, mistyped_of, meeting](index_gate::reader reader, bool is_slow) {
    // Keys that were lost meanwhile seem to have gone back.
    auto reached = freshness_.progress_for(s->asked);
    if (reached.ready && reached.applied < s->waited_for.applied) reached = s->waited_for;
    if (std::exchange(*meeting, nullptr)) follower_.resume();
    return begin(s, {reader, is_slow, context_.shared_index(), std::move(reached), s, {}, {}, mistyped_of});
  };
  // The search lives as long as the first function does.
  auto* asked = &s->asked;
  context_.gate().add_search(
      {begin_job, [this, asked] { return !asked->due.passed(context_.time()); },
       [this, asked] { is_overdue(*asked); },
       [this, asked, kept = meeting.get()] { return freshness_.parts_if_whole(*asked, *kept); }});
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
    return !model_has_changed(s);
  // Its queries are embedded again, because the model may change.
  for (const auto& one : s.embedded_by)
    search_at(asked.request, one.first).vector.clear();
  for (const auto& one : s.fallbacks)
    search_at(asked.request, one.first).mode = search_mode::hybrid;
  // The index was started over, or its collections have changed, while the search has waited.
  if (!context_.progress.ready || pending_.full())
    fail(asked, not_yet(context_.progress));
  else
    pending_.add(s.waited_for.applied, std::move(asked));
  return false;
}

bool search_dispatcher::prepare_listing(const routed_search& s, search_job& job) const {
  if (!context_.progress.ready) {
    fail(s, not_yet(context_.progress));
    return false;
  }
  if (auto why = authorize(follower_.access(), s.caller, *s.listing)) {
    send(s, *std::move(why));
    return false;
  }
  job.sees_all_collections = follower_.access().rights_of(s.caller)->has(permission::collections);
  return true;
}

bool search_dispatcher::prepare_search(running_search& s, search_job& job) {
  const auto* rights = rights_for(s.asked);
  if (!rights || !may_search(s)) return false;
  if (s.asked.request.cursor.empty()) return true;
  job.page = page_of(s.asked.request, *rights);
  if (!job.page)
    fail(s.asked,
         failed_search(search_outcome::cursor_gone, "this cursor has expired, or belongs to another node"));
  return job.page != nullptr;
}

bool search_dispatcher::begin(const search_ptr& s, search_job job) {
  auto& asked = s->asked;
  if (is_overdue(asked) || !(asked.listing ? prepare_listing(asked, job) : prepare_search(*s, job)))
    return false;
  const auto& rights = *follower_.access().rights_of(asked.caller);
  job.readable = rights.read;
  auto then = [this, s, reader = job.reader, mistyped_of = job.mistyped_of, user = rights.user,
               readable = asked.request.paged ? rights.read : key_ranges{}](search_job_end& end) {
    if (end.gave_up && !is_overdue(s->asked)) {
      context_.gate().repeat(reader);
      return want_tick();
    }
    if (end.listing) send_listing(s->asked, *std::move(end.listing));
    if (end.page) send_page(s->asked, user, readable, end);
    if (mistyped_of && !end.gave_up) embed(s, *mistyped_of, std::move(end.mistyped));
    context_.gate().end(reader);
  };
  workers_.run(std::move(job), std::move(then));
  return true;
}

/// Null: the cursor is not known, or not to a caller with these permissions.
std::shared_ptr<const kept_results::entry> search_dispatcher::page_of(const search_request& request,
                                                                      const storage::access_rights& rights) {
  const auto place = kept_.parse(request.cursor);
  const auto* kept = place ? kept_.find(place->number, context_.now_ms()) : nullptr;
  if (!kept || kept->user != rights.user || kept->readable != rights.read) return nullptr;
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

void search_dispatcher::send_page(const routed_search& s, user_id user, key_ranges readable,
                                  search_job_end& end) {
  auto& page = *end.page;
  auto place = kept_.parse(s.request.cursor);
  if (!place)
    place = {kept_.add({s.request, std::move(end.all_hits), page.total, page.indexed_revision,
                        page.vector_revision, user, std::move(readable), page.counts_cut, page.text_fallback,
                        context_.index().table().version()},
                       context_.now_ms(), options_.memory->cache_room(kept_results::bytes_max)),
             s.request.offset};
  // Results that were pushed out meanwhile still get a cursor, which then says so.
  const auto* kept = kept_.find(place->number, context_.now_ms());
  if (const auto next = place->next + page.hits.size(); !kept || next < kept->hits.size())
    page.cursor = kept_.cursor(place->number, static_cast<std::uint32_t>(next));
  send(s, std::move(page));
}

} // namespace troupe
