#include "search/engine/model_choice.hpp"

#include "search/engine/engine_indexes.hpp"

namespace troupe::search {

namespace {

std::string collection_phrase(const collection* one) {
  return one ? "the collection " + one->name : "the keys outside of collections";
}

} // namespace

model_choice choose_model(const search_request& request, std::span<const collection* const> searched,
                          const embedding_model& of_cluster, const embedding_model* of_like) {
  const bool by_text = !of_like && (request.vector.empty() || request.is_embedded);
  const auto fits = [&](const embedding_model& model) {
    return by_text   ? model.nodes_make_vectors()
           : of_like ? model == *of_like
                     : model.dimension == request.vector.size();
  };
  std::vector<const collection*> fitting, others;
  for (const auto* one : searched)
    if (const auto& model = model_of(one, of_cluster); model.dimension != 0 && policy_in(one).has_vectors())
      (fits(model) ? fitting : others).push_back(one);
  const auto* first = !fitting.empty()  ? fitting.front()
                      : !others.empty() ? others.front()
                                        : searched.front();
  model_choice out{&model_of(first, of_cluster)};
  const auto second =
      std::ranges::find_if(fitting, [&](auto* one) { return model_of(one, of_cluster) != *out.model; });
  if (second != fitting.end())
    out.refusal = bad_search(
        "collection",
        collection_phrase(first) + " and " + collection_phrase(*second) +
            " have different models, whose scores cannot be compared; name a collection or a prefix");
  else if (of_like && !fits(*out.model))
    out.refusal = bad_search("like", "this key has no vector of the model of " + collection_phrase(first));
  else if (!others.empty())
    out.warning = "the vectors of " + collection_phrase(others.front()) +
                  (others.size() > 1 ? " and of " + std::to_string(others.size() - 1) + " more" : "") +
                  " are not searched, because " +
                  (by_text ? "they come from clients, and the query is a text" : "they are of another model");
  return out;
}

void hide_other_vectors(std::span<search_source> sources, const embedding_model& chosen,
                        const embedding_model& of_cluster) {
  const auto has_it = [&](const search_source& one) {
    return model_of(one.index->indexes().of.get(), of_cluster) == chosen;
  };
  const auto first = std::ranges::find_if(sources, has_it);
  std::shared_ptr<const vector_index> empty;
  for (auto& one : sources) {
    if (has_it(one) || !first->index->indexes().vectors) continue;
    if (!empty) empty = std::make_shared<const vector_index>(first->index->indexes().vectors->settings());
    one.no_vectors = empty;
  }
}

} // namespace troupe::search
