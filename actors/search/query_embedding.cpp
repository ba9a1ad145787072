#include "actors/search/query_embedding.hpp"

#include "command/check_search.hpp"
#include "command/several_searches.hpp"
#include "search/engine/catalog_vectors.hpp"
#include "search/model/similarity_floor.hpp"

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

} // namespace

query_embedding::query_embedding(indexer_context& context, const storage::access_table& access,
                                 const search_answers& answers, embed_worker_actor embedder,
                                 queue_function queue)
    : context_(context), access_(access), answers_(answers), queue_(std::move(queue)),
      embedders_(context.options().named_models) {
  embedders_.push_back({context.options().model, std::move(embedder)});
}

void query_embedding::begin(const search_ptr& s) {
  auto& asked = s->asked;
  for (std::size_t i = 0; i < search_count(asked.request); ++i)
    if (auto lacking = choose_model(*s, i)) {
      if (answers_.rights_for(asked)) answers_.fail(asked, failure_in(asked.request, i, *std::move(lacking)));
      return;
    }
  embed_all(s);
}

bool query_embedding::refuse_if_model_changed(const running_search& s) const {
  const auto still_fits = [&](const auto& embedded) {
    const auto& [number, model] = embedded;
    const auto choice = model_for(s.asked, number);
    return *choice.model == model && (choice.meets_no_vector || !s.placeholders.contains(number));
  };
  if (std::ranges::all_of(s.embedded_by, still_fits)) return false;
  answers_.refuse_overload(s.asked, "the embedding model has just changed", 1'000);
  return true;
}

search::model_choice query_embedding::model_for(const routed_search& s, std::size_t number) const {
  const auto rights = access_.rights_of(s.caller);
  const auto readable = rights ? context_.readable_by(*rights) : granted_keys{}.merged();
  auto choice = search::model_for(context_.index(), search_at(s.request, number), readable.get());
  if (rights == nullptr) choice.meets_no_vector = false;
  return choice;
}

std::optional<search_result> query_embedding::choose_model(running_search& s, std::size_t number) const {
  auto& request = search_at(s.asked.request, number);
  if (request.mode != search_mode::text && browses(request)) request.mode = search_mode::text;
  if (s.asked.lacks_vectors && request.mode != search_mode::text) {
    request.mode = search_mode::text;
    s.fallbacks[number] = "the model has not made the vectors of all values in time";
  }
  const auto& options = context_.options();
  const bool by_words = request.mode == search_mode::text;
  if ((request.mode != search_mode::semantic && !options.text) || (!by_words && !options.vectors))
    return failed_search(search_outcome::no_index,
                         std::string{by_words || options.vectors
                                         ? "matching by words, by a filter or by * needs the text index"
                                         : "matching by meaning needs the vector index"} +
                             ", which is disabled in [search] of this node's configuration file");
  if (by_words) return std::nullopt;
  const auto choice = model_for(s.asked, number);
  const auto& model = *choice.model;
  if (request.auto_similarity) {
    request.min_similarity = search::calibrated_floor(model);
    request.auto_similarity = !request.min_similarity;
    if (request.min_similarity) s.calibrated.insert(number);
  }
  if (!needs_vector(request)) return std::nullopt;
  if (choice.refusal) return choice.refusal;
  if (model.provider == embedding_provider::none)
    return failed_search(search_outcome::no_index,
                         "this cluster has no embedding model ([embedding] provider)" + options.model_advice);
  if (model.clients_make_vectors())
    return bad_search("vector",
                      "the vectors of these keys come from clients: pass the query vector as \"vector\"");
  s.embedded_by[number] = model;
  if (choice.meets_no_vector) {
    // Every vector gives the same answer, so the model need not see the query.
    request.vector.assign(model.dimension, 1);
    s.placeholders.insert(number);
  }
  return std::nullopt;
}

void query_embedding::embed_all(const search_ptr& s) {
  const auto& all = s->asked.request;
  std::size_t number = 0;
  while (number < search_count(all) && !needs_vector(search_at(all, number)))
    ++number;
  if (number == search_count(all)) return queue_(s, std::nullopt);
  const auto& model = s->embedded_by.at(number);
  if (!worker_for(embedders_, model)) return without_model(s, number, model_is_missing(model), 1'000);
  // Other models are not asked what they know.
  if (model.provider == embedding_provider::builtin) return queue_(s, number);
  if (answers_.rights_for(s->asked)) embed(s, number, {});
}

void query_embedding::embed(const search_ptr& s, std::size_t number,
                            std::vector<search::mistyped_word> mistyped) {
  const auto worker = worker_for(embedders_, s->embedded_by.at(number));
  if (embedding_queries_[worker] >= embedding_queries_max)
    return without_model(s, number, "too many queries wait for their vector", 200);
  const auto& request = search_at(s->asked.request, number);
  embed_texts texts{{request.query}, s->asked.due.end_ms(context_.time())};
  if (request.text_fallback)
    texts.deadline_ms -= (texts.deadline_ms - context_.time()) / 2; // the rest is for words
  texts.role = search::text_role::query;
  texts.follow(s->embedded_by.at(number), feature_level_newest);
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

void query_embedding::without_model(const search_ptr& s, std::size_t number, std::string why,
                                    std::uint32_t retry_after_ms) {
  auto& request = search_at(s->asked.request, number);
  if (!request.text_fallback) return answers_.refuse_overload(s->asked, std::move(why), retry_after_ms);
  request.mode = search_mode::text;
  s->embedded_by.erase(number);
  s->fallbacks[number] = std::move(why);
  embed_all(s);
}

void query_embedding::use_embedding(const search_ptr& s, std::size_t number, embedded_texts& made) {
  auto& all = s->asked.request;
  auto& attempt = made.attempts.front();
  const auto dimension = s->embedded_by.at(number).dimension;
  const auto bad_query = [&](std::string why) {
    answers_.fail(s->asked, failure_in(all, number, bad_search("q", std::move(why))));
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
  embed_all(s);
}

} // namespace troupe
