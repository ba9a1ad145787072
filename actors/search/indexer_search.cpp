// The part of the indexer that answers searches.

#include "actors/search/indexer_driver.hpp"
#include "base/deliberate_bug.hpp"
#include "command/check_search.hpp"
#include "command/limits.hpp"
#include "command/several_searches.hpp"
#include "search/documents/selection.hpp"
#include "storage/state/permissions.hpp"

#include <chrono>

namespace troupe {

namespace {

/// Queries at the embedding worker at a time; more are refused as overload.
constexpr std::size_t embedding_queries_max = 256;

std::uint64_t microseconds(std::chrono::steady_clock::duration d) {
  return static_cast<std::uint64_t>(std::chrono::duration_cast<std::chrono::microseconds>(d).count());
}

std::size_t cost(const search_hit& h) {
  std::size_t bytes = 256 + h.key.size() + h.value.size();
  for (auto& s : h.highlights)
    bytes += s.field.size() + s.text.size() + s.marks.size() * 8;
  return bytes;
}

std::size_t cost(const search_result& r) {
  std::size_t bytes = 0;
  for (auto& hit : r.hits)
    bytes += cost(hit);
  for (auto& facet : r.facets)
    for (auto& one : facet.values)
      bytes += 16 + one.value.size();
  return bytes;
}

bool needs_vector(const search_request& r) {
  return r.mode != search_mode::text && r.vector.empty();
}

/// Whether the model would be given the same text for both.
bool embed_alike(const search_request& a, const search_request& b) {
  return a.query == b.query && a.syntax == b.syntax && a.typos == b.typos && a.as_you_type == b.as_you_type &&
         a.collection == b.collection && a.prefix == b.prefix;
}

/// The answer to a request of which one search has failed.
search_result failure_in(const search_request& asked, std::size_t number, search_result failed) {
  return asked.further.empty() ? failed : failure_of_search(number, std::move(failed));
}

} // namespace

void indexer_driver::accept(search_batch& batch) {
  if (options_.own_tick_ms != 0) now_ms_ = time(); // the last tick may be a second old
  searched_ms_ = now_ms_;
  if (batch.access.version() > access_.version()) access_ = batch.access;
  for (auto& s : batch.searches) {
    if (auto problem = s.listing ? std::nullopt : check_search(s.request))
      answer(s, std::move(*problem));
    else if (!s.request.cursor.empty())
      search_now(std::make_shared<running_search>(running_search{std::move(s)}));
    else if (pending_searches_.full())
      answers_.refuse(s.sink, s.id,
                      {refusal_kind::overloaded, 200, "too many searches are waiting for the index"});
    else
      pending_searches_.add(deliberately(bug::search_before_indexed) ? index_t{} : batch.index, std::move(s));
  }
  ask_position();
  answer_ready();
}

void indexer_driver::answer_ready() {
  if (!refreshing_)
    for (auto& s : pending_searches_.ready(progress()))
      run(std::move(s));
  answers_.flush(static_cast<indexer_actor::base*>(self_));
}

void indexer_driver::answer_overdue() {
  for (auto& s : pending_searches_.overdue(now_ms_))
    answer(s, not_yet(progress()));
  answers_.flush(static_cast<indexer_actor::base*>(self_));
}

void indexer_driver::answer(routed_search& s, search_result r) {
  if (s.listing) return answers_.refuse(s.sink, s.id, {refusal_kind::timed_out, 0, r.detail});
  if (r.code != search_outcome::ok) {
    r.indexed_revision = progress().indexed;
    r.vector_revision = progress().vectors;
  }
  answers_.add(s.sink, troupe::answer{s.id, std::move(r)});
}

const storage::access_rights* indexer_driver::rights_for(const routed_search& s) {
  auto why = authorize(access_, s.caller, s.request);
  if (!why) return access_.rights_of(s.caller);
  answers_.refuse(s.sink, s.id, *std::move(why));
  return nullptr;
}

bool indexer_driver::embeds_queries() const {
  return worker_ && options_.model == embedding_.model;
}

void indexer_driver::run(routed_search s) {
  // The client has given up; searching would only delay other searches.
  if (s.due.passed(time())) return answer(s, not_yet(progress()));
  if (s.listing) return list_collections(s);
  if (memory_.is_short()) return refuse_for_memory(s);
  if (waits_for_rebuild(s)) return pending_searches_.add(applied_, std::move(s));
  for (std::size_t i = 0; i < search_count(s.request); ++i) {
    auto& request = search_at(s.request, i);
    if (request.mode != search_mode::text && browses(request)) request.mode = search_mode::text;
    if (auto lacking = lacks_index_for(request))
      return answer(s, failure_in(s.request, i, *std::move(lacking)));
  }
  embed_and_run(std::make_shared<running_search>(running_search{std::move(s)}));
}

std::optional<search_result> indexer_driver::lacks_index_for(const search_request& request) const {
  const bool by_words = request.mode == search_mode::text;
  if ((request.mode != search_mode::semantic && !options_.text) || (!by_words && !options_.vectors))
    return failed_search(search_outcome::no_index,
                         "this index is disabled in [search] of this node's configuration file");
  if (!needs_vector(request)) return std::nullopt;
  if (!graph_settings(embedding_.model))
    return failed_search(search_outcome::no_index,
                         "this cluster has no embedding model ([embedding] provider)");
  if (embedding_.model.provider == embedding_provider::client)
    return bad_search("vector",
                      "this cluster's vectors come from its clients: pass the query vector as \"vector\"");
  return std::nullopt;
}

void indexer_driver::embed_and_run(const std::shared_ptr<running_search>& s) {
  auto& asked = s->asked;
  std::size_t number = 0;
  while (number < search_count(asked.request) && !needs_vector(search_at(asked.request, number)))
    ++number;
  if (number == search_count(asked.request)) return search_now(s);
  run_in_turns(s, [this, s, number] { embed_query(s, number); });
}

void indexer_driver::embed_query(const std::shared_ptr<running_search>& s, std::size_t number) {
  auto& asked = s->asked;
  const auto refuse = [this, s](std::string why, std::uint32_t retry_after_ms = 1'000) {
    answers_.refuse(s->asked.sink, s->asked.id, {refusal_kind::overloaded, retry_after_ms, std::move(why)});
  };
  if (!embeds_queries())
    return refuse("this node's embedding model is not (yet) the cluster's; pass a vector, or retry later");
  const auto* rights = rights_for(asked);
  if (!rights) return;
  if (embedding_queries_ >= embedding_queries_max)
    return refuse("too many queries wait for their vector", 200);
  const auto& request = search_at(asked.request, number);
  embed_texts texts{{request.query}, asked.due.end_ms(time())};
  texts.role = search::text_role::query;
  const auto readable = rights->read; // the table may be replaced while this is suspended
  // Other models are not asked what they know.
  if (embedding_.model.provider == embedding_provider::builtin)
    texts.mistyped = engine_->mistyped_words(request, &readable);
  ++embedding_queries_;
  if (!s->embedded_by) s->embedded_by = embedding_.id;
  self_->request(worker_, caf::infinite, std::move(texts))
      .then(
          [this, s, number, refuse](embedded_texts& made) {
            --embedding_queries_;
            const auto& attempt = made.attempts.front();
            if (s->embedded_by != embedding_.id)
              refuse("the cluster's embedding model has just changed");
            else if (attempt.result == attempt_result::unavailable)
              refuse("the query could not be embedded: " + attempt.why, made.retry_hint_ms());
            else
              use_embedding(s, number, made);
            answers_.flush(static_cast<indexer_actor::base*>(self_));
          },
          [this, refuse](const caf::error&) {
            --embedding_queries_;
            refuse("the embedding worker exited");
            answers_.flush(static_cast<indexer_actor::base*>(self_));
          });
}

void indexer_driver::use_embedding(const std::shared_ptr<running_search>& s, std::size_t number,
                                   embedded_texts& made) {
  auto& all = s->asked.request;
  auto& attempt = made.attempts.front();
  const auto fail = [&](std::string why) {
    answer(s->asked, failure_in(all, number, bad_search("q", std::move(why))));
  };
  if (attempt.result == attempt_result::failed)
    return fail("the embedding model refuses the query: " + attempt.why);
  if (attempt.result != attempt_result::embedded || attempt.made.vectors.size() < embedding_.model.dimension)
    return fail("the query contains nothing that can be embedded");
  // The first passage stands for a query that is longer than one.
  attempt.made.vectors.resize(embedding_.model.dimension);
  s->corrections.resize(search_count(all));
  for (auto i = number; i < search_count(all); ++i) {
    auto& request = search_at(all, i);
    if (!needs_vector(request) || !embed_alike(request, search_at(all, number))) continue;
    request.vector = attempt.made.vectors;
    s->corrections[i] = made.corrections;
  }
  embed_and_run(s);
}

void indexer_driver::search_now(const std::shared_ptr<running_search>& s) {
  run_in_turns(s, [this, s] { search_and_answer(*s); });
}

void indexer_driver::run_in_turns(const std::shared_ptr<running_search>& s, std::function<void()> work) {
  if (runner_.full())
    return answers_.refuse(s->asked.sink, s->asked.id,
                           {refusal_kind::overloaded, 200, "too many slow searches are queued"});
  const auto gives_up = [this, s] {
    if (!s->asked.due.passed(time())) return false;
    answers_.refuse(s->asked.sink, s->asked.id,
                    {refusal_kind::timed_out, 0, "the search took longer than its timeout"});
    return true;
  };
  runner_.start({std::move(work), gives_up});
  if (runner_.busy()) wake();
}

void indexer_driver::search_and_answer(running_search& s) {
  const auto* rights = rights_for(s.asked);
  if (!rights) return;
  if (memory_.is_short()) return refuse_for_memory(s.asked);
  if (!ready_ && s.asked.request.cursor.empty()) return answer(s.asked, not_yet(progress()));
  // The collections may have changed while the search has waited for its vector or its turn.
  if (s.asked.request.cursor.empty() && waits_for_rebuild(s.asked))
    return pending_searches_.full() ? answer(s.asked, not_yet(progress()))
                                    : pending_searches_.add(applied_, std::move(s.asked));
  if (s.embedded_by && s.embedded_by != embedding_.id)
    return answers_.refuse(
        s.asked.sink, s.asked.id,
        {refusal_kind::overloaded, 1'000, "the cluster's embedding model has just changed"});
  const auto own_rights = *rights; // the table may be replaced while the search is suspended
  auto found = find_all(s, own_rights);
  for (std::size_t i = 0; found.code == search_outcome::ok && i < search_count(s.asked.request); ++i)
    options_.observe(search_at(s.asked.request, i).mode,
                     static_cast<double>(search_at(found, i).took_us) / 1e6);
  answer(s.asked, std::move(found));
}

search_result indexer_driver::find_all(const running_search& s, const storage::access_rights& rights) {
  const auto& all = s.asked.request;
  search_result joined;
  std::size_t bytes = 0;
  for (std::size_t i = 0; i < search_count(all); ++i) {
    const auto& request = search_at(all, i);
    const auto began = runner_.time_used();
    auto r = !request.cursor.empty() ? next_page(request, rights)
             : request.paged         ? first_page(request, rights)
                                     : find(request, rights);
    r.took_us = microseconds(runner_.time_used() - began);
    if (r.code != search_outcome::ok) return failure_in(all, i, std::move(r));
    if (r.corrections.empty() && i < s.corrections.size()) r.corrections = s.corrections[i];
    bytes += cost(r);
    if (i > 0 && bytes > limits::search_answer_bytes_max)
      return failure_in(all, i,
                        bad_search("limit", "the results together have more than " +
                                                std::to_string(limits::search_answer_bytes_max) +
                                                " bytes; ask for fewer hits or fields"));
    (i == 0 ? joined : joined.further.emplace_back()) = std::move(r);
  }
  return joined;
}

search_result indexer_driver::find(const search_request& r, const storage::access_rights& rights) {
  auto out = engine_->search(r, &rights.read);
  out.indexed_revision = revision_;
  out.vector_revision = vector_revision_;
  std::size_t bytes = 0;
  for (std::size_t at = 0; at < out.hits.size(); ++at) {
    bytes += cost(out.hits[at]);
    if (bytes > limits::search_answer_bytes_max && at > 0) out.hits.resize(at);
  }
  return out;
}

search_result indexer_driver::first_page(const search_request& r, const storage::access_rights& rights) {
  if (r.explain)
    return bad_search("explain", "a paged search does not support explain; repeat it without \"paged\"");
  auto all = r;
  all.limit = limits::search_results_max;
  all.offset = 0;
  all.highlights = false;
  all.values = true;
  all.select.clear(); // highlights need the whole value
  all.fill = fill_of(r);
  auto found = engine_->search(all, &rights.read);
  if (found.code != search_outcome::ok) return found;
  search_result out;
  out.facets = std::move(found.facets);
  out.facet_stats = std::move(found.facet_stats);
  out.corrections = std::move(found.corrections);
  out.warnings = std::move(found.warnings);
  auto number = kept_results_.add(
      {r, std::move(found.hits), found.total, revision_, vector_revision_, rights.user, rights.read}, now_ms_,
      options_.memory->cache_room(kept_results::bytes_max));
  show_page(out, number, r.offset, r.limit);
  return out;
}

search_result indexer_driver::next_page(const search_request& r, const storage::access_rights& rights) {
  auto place = kept_results_.parse(r.cursor);
  auto* kept = place ? kept_results_.find(place->number, now_ms_) : nullptr;
  if (!kept || kept->user != rights.user || kept->readable != rights.read)
    return failed_search(search_outcome::cursor_gone, "this cursor has expired, or belongs to another node");
  search_result out;
  show_page(out, place->number, place->next, r.limit);
  return out;
}

void indexer_driver::show_page(search_result& out, std::uint64_t number, std::uint32_t first,
                               std::uint32_t limit) {
  // Copies, because other searches may push the entry out while this one is suspended.
  const auto& kept = *kept_results_.find(number, now_ms_);
  const auto request = kept.request;
  const auto readable = kept.readable;
  const auto count = kept.hits.size();
  std::vector<search_hit> page;
  for (std::size_t at = first; at < count && page.size() < limit; ++at)
    page.push_back(kept.hits[at]);
  out.total = kept.total;
  out.indexed_revision = kept.indexed;
  out.vector_revision = kept.vectors;

  std::size_t bytes = 0;
  std::size_t highlight_bytes = search::highlight_bytes_max;
  for (auto& hit : page) {
    if (request.highlights) engine_->add_highlights(request, hit, highlight_bytes, &readable);
    if (!request.values) hit.value = {};
    search::select_members(hit, request.select);
    bytes += cost(hit);
    if (bytes > limits::search_answer_bytes_max && !out.hits.empty()) break;
    out.hits.push_back(std::move(hit));
  }
  if (const auto next = first + out.hits.size(); next < count)
    out.cursor = kept_results_.cursor(number, static_cast<std::uint32_t>(next));
}

} // namespace troupe
