#include "search/model/similarity_floor.hpp"

#include "search/model/bert_model.hpp"

namespace troupe::search {

std::optional<double> calibrated_floor(const embedding_model& model) {
  return unrelated_is_zero(model) ? std::optional{0.35} : std::nullopt;
}

bool unrelated_is_zero(const embedding_model& model) {
  return model.provider == embedding_provider::builtin && model.name.starts_with(minilm_name) &&
         model.query_prefix.empty() && model.document_prefix.empty();
}

} // namespace troupe::search
