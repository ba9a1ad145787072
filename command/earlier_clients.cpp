#include "command/earlier_clients.hpp"

#include "command/vectors.hpp"

namespace troupe {

namespace {

void cut_passages(blob& encoded) {
  if (passage_count(encoded.view()) <= limits::few_passages_max) return;
  const auto dimension = dimension_of(encoded.view());
  auto all = decode_vectors(encoded.view(), dimension).value();
  all.passages.resize(limits::few_passages_max);
  all.vectors.resize(std::size_t{limits::few_passages_max} * dimension);
  encoded = encode_vectors(all);
}

void cut_passages(std::vector<search_hit>& hits) {
  for (auto& hit : hits) {
    cut_passages(hit.vectors);
    cut_passages(hit.group_hits);
  }
}

} // namespace

void fit_to_level_24(answer& a) {
  if (auto* read = std::get_if<query_result>(&a.body))
    for (auto& one : read->vectors)
      cut_passages(one.vectors);
  if (auto* found = std::get_if<search_result>(&a.body)) {
    cut_passages(found->hits);
    for (auto& one : found->further)
      cut_passages(one.hits);
  }
  if (const auto* written = std::get_if<command_result>(&a.body);
      written && written->code > outcome::drops_vectors)
    a.body = refusal{refusal_kind::not_possible, 0, refusal_text(*written)};
}

} // namespace troupe
