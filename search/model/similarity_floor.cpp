#include "search/model/similarity_floor.hpp"

#include "search/model/bert_model.hpp"
#include "search/model/use_model.hpp"

namespace troupe::search {

std::optional<double> calibrated_floor(const embedding_model& model) {
  // Prefixes make all texts more alike.
  if (model.provider != embedding_provider::builtin || !model.query_prefix.empty() ||
      !model.document_prefix.empty())
    return std::nullopt;
  if (model.name.starts_with(minilm_name)) return 0.35;
  if (model.name == use_model_name) return 0.55;
  return std::nullopt;
}

bool unrelated_is_zero(const embedding_model& model) {
  return calibrated_floor(model) && model.name.starts_with(minilm_name);
}

} // namespace troupe::search
