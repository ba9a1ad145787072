// The part of the indexer that answers searches.

#include "actors/search/indexer_driver.hpp"
#include "base/deliberate_bug.hpp"
#include "command/check_search.hpp"
#include "command/limits.hpp"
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

} // namespace

void indexer_driver::accept(search_batch& batch) {
  if (batch.access.version() > access_.version()) access_ = batch.access;
  for (auto& s : batch.searches) {
    if (auto problem = check_search(s.request))
      answer(s, std::move(*problem));
    else if (!s.request.cursor.empty())
      search_now(s);
    else if (pending_searches_.full())
      answers_.refuse(s.sink, s.id, {refusal_kind::overloaded, 200, "too many searches wait for the index"});
    else
      pending_searches_.add(deliberately(bug::search_before_indexed) ? index_t{} : batch.index, std::move(s));
  }
  ask_position();
  answer_ready();
}

void indexer_driver::answer_ready() {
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
  auto& request = s.request;
  if (request.mode != search_mode::text && browses(request)) request.mode = search_mode::text;
  bool by_words = request.mode == search_mode::text;
  bool off = (request.mode != search_mode::semantic && !options_.text) || (!by_words && !options_.vectors);
  if (off)
    return answer(s, failed_search(search_outcome::no_index,
                                   "[search] of this node's cluster file turns this index off"));
  if (by_words || !request.vector.empty()) return search_now(s);
  if (!graph_settings(embedding_.model))
    return answer(s, failed_search(search_outcome::no_index,
                                   "this cluster has no embedding model ([embedding] provider)"));
  if (embedding_.model.provider == embedding_provider::client)
    return answer(
        s,
        bad_search("vector", "this cluster's vectors come from its clients: give the query's as \"vector\""));
  if (!embeds_queries())
    return answers_.refuse(
        s.sink, s.id,
        {refusal_kind::overloaded, 1'000,
         "this node's embedding model is not (yet) the cluster's; give a vector or ask later"});
  embed_and_run(std::move(s));
}

void indexer_driver::embed_and_run(routed_search s) {
  const auto* rights = rights_for(s);
  if (!rights) return;
  if (embedding_queries_ >= embedding_queries_max)
    return answers_.refuse(s.sink, s.id,
                           {refusal_kind::overloaded, 200, "too many queries wait for their vector"});
  ++embedding_queries_;
  auto shared = std::make_shared<routed_search>(std::move(s));
  embed_texts asked{{shared->request.query}, shared->due.end_ms(time())};
  asked.role = search::text_role::query;
  // Other models are not asked what they know.
  if (embedding_.model.provider == embedding_provider::builtin)
    asked.mistyped = engine_->mistyped_words(shared->request, &rights->read);
  auto refuse = [this, shared](std::string why, std::uint32_t retry_after_ms = 1'000) {
    --embedding_queries_;
    answers_.refuse(shared->sink, shared->id, {refusal_kind::overloaded, retry_after_ms, std::move(why)});
    answers_.flush(static_cast<indexer_actor::base*>(self_));
  };
  auto model = embedding_.id;
  self_->request(worker_, caf::infinite, std::move(asked))
      .then(
          [this, shared, refuse, model](embedded_texts& made) {
            auto& attempt = made.attempts.front();
            if (model != embedding_.id) return refuse("the cluster's embedding model has just changed");
            if (attempt.result == attempt_result::unavailable)
              return refuse("the query could not be embedded: " + attempt.why, made.retry_hint_ms());
            --embedding_queries_;
            auto dimension = embedding_.model.dimension;
            if (attempt.result == attempt_result::failed) {
              answer(*shared, bad_search("q", "the embedding model refuses the query: " + attempt.why));
            } else if (attempt.result != attempt_result::embedded ||
                       attempt.made.vectors.size() < dimension) {
              answer(*shared, bad_search("q", "the query holds nothing that can be embedded"));
            } else {
              // The first passage stands for a query that is longer than one.
              attempt.made.vectors.resize(dimension);
              shared->request.vector = std::move(attempt.made.vectors);
              search_now(*shared, std::move(made.corrections));
            }
            answers_.flush(static_cast<indexer_actor::base*>(self_));
          },
          [refuse](const caf::error&) { refuse("the embedding worker ended"); });
}

void indexer_driver::search_now(routed_search& s, std::vector<search_correction> corrections) {
  const auto* rights = rights_for(s);
  if (!rights) return;
  auto began = std::chrono::steady_clock::now();
  search_result r = !ready_ && s.request.cursor.empty() ? not_yet(progress())
                    : !s.request.cursor.empty()         ? next_page(s.request, *rights)
                    : s.request.paged                   ? first_page(s.request, *rights)
                                                        : find(s.request, *rights);
  auto took = std::chrono::steady_clock::now() - began;
  r.took_us = microseconds(took);
  if (r.corrections.empty()) r.corrections = std::move(corrections);
  if (r.code == search_outcome::ok)
    options_.observe(s.request.mode, std::chrono::duration<double>(took).count());
  answer(s, std::move(r));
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
    return bad_search("explain", "a search that is paged explains nothing; ask without \"paged\"");
  auto all = r;
  all.limit = limits::search_results_max;
  all.offset = 0;
  all.highlights = false;
  all.values = true;
  auto found = engine_->search(all, &rights.read);
  if (found.code != search_outcome::ok) return found;
  search_result out;
  out.facets = std::move(found.facets);
  out.corrections = std::move(found.corrections);
  out.warnings = std::move(found.warnings);
  auto number = kept_results_.add(
      {r, std::move(found.hits), found.total, revision_, vector_revision_, rights.user, rights.read},
      now_ms_);
  show_page(out, *kept_results_.find(number, now_ms_), number, r.offset, r.limit);
  return out;
}

search_result indexer_driver::next_page(const search_request& r, const storage::access_rights& rights) {
  auto place = kept_results_.parse(r.cursor);
  auto* kept = place ? kept_results_.find(place->number, now_ms_) : nullptr;
  if (!kept || kept->user != rights.user || kept->readable != rights.read)
    return failed_search(search_outcome::cursor_gone,
                         "the results of this cursor are not kept any longer, or were another node's");
  search_result out;
  show_page(out, *kept, place->number, place->next, r.limit);
  return out;
}

void indexer_driver::show_page(search_result& out, kept_results::entry& from, std::uint64_t number,
                               std::uint32_t first, std::uint32_t limit) {
  out.total = from.total;
  out.indexed_revision = from.indexed;
  out.vector_revision = from.vectors;
  std::size_t bytes = 0;
  std::size_t highlight_bytes = search::highlight_bytes_max;
  std::size_t at = first;
  for (; at < from.hits.size() && out.hits.size() < limit; ++at) {
    auto hit = from.hits[at];
    if (from.request.highlights) engine_->add_highlights(from.request, hit, highlight_bytes, &from.readable);
    if (!from.request.values) hit.value = {};
    bytes += cost(hit);
    if (bytes > limits::search_answer_bytes_max && !out.hits.empty()) break;
    out.hits.push_back(std::move(hit));
  }
  if (at < from.hits.size()) out.cursor = kept_results_.cursor(number, static_cast<std::uint32_t>(at));
}

} // namespace troupe
