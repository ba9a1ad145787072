#include "search/engine/passage_review.hpp"

#include "command/key_ranges.hpp"
#include "search/engine/chosen_fields.hpp"

namespace troupe::search {

std::optional<value_warning> passage_review::warning_about(const put_operation& put) {
  const embedding_model of_cluster;
  const auto& model = collections_.model_of(put.key, of_cluster);
  if (&model == &of_cluster ? !cluster_has_model_ : !model.nodes_make_vectors()) return std::nullopt;
  const auto known = models_->find(model.alias);
  if (known == models_->end() || put.value.size() <= known->second.fitting_bytes) return std::nullopt;
  const auto text = text_to_embed(*scope_, collections_, put.key, put.value.view(), put.type);
  if (!text || text->size() <= known->second.fitting_bytes) return std::nullopt;
  const auto embedded = embedded_bytes(model.alias, *text);
  if (embedded >= text->size()) return std::nullopt;
  return value_warning{warning_cause::size,
                       "the value of " + quoted_key(put.key) + " is searched by meaning only in its first " +
                           std::to_string(known->second.passages_max) + " passages, which are about " +
                           std::to_string(std::max<std::size_t>(1, 100 * embedded / text->size())) +
                           " % of its text; split it into several values, or let its collection embed " +
                           "fewer fields"};
}

std::size_t passage_review::embedded_bytes(const std::string& alias, std::string_view text) {
  auto& so_far = split_[alias];
  const auto most = models_->at(alias).passages_max;
  if (!so_far.is_enough) {
    const auto passages = models_->at(alias).split(text, most + 1, split_bytes_max);
    if (passages.empty()) return text.size();
    so_far.bytes += passages.back().end;
    so_far.passages += passages.size();
    so_far.is_enough = so_far.bytes >= split_bytes_max;
    if (passages.size() > most) return passages.back().begin;
    if (text.find_first_not_of(" \t\r\n", passages.back().end) == std::string_view::npos) return text.size();
    so_far.is_enough = true;
  }
  return most * so_far.bytes / so_far.passages;
}

} // namespace troupe::search
