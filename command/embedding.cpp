#include "command/embedding.hpp"

#include "base/excess.hpp"
#include "command/access.hpp"
#include "command/limits.hpp"

#include <algorithm>
#include <charconv>
#include <string_view>
#include <vector>

namespace troupe {

namespace {

std::vector<std::uint64_t> numbers_in(std::string_view version) {
  std::vector<std::uint64_t> out;
  const char* at = version.data();
  const char* const end = at + version.size();
  while (at < end) {
    std::uint64_t number = 0;
    const auto [behind, failed] = std::from_chars(at, end, number);
    if (failed != std::errc{}) return {};
    out.push_back(number);
    at = behind == end ? end : behind + 1;
  }
  return out;
}

} // namespace

embedding_model embedding_model::at_level(feature_level level) const {
  auto model = *this;
  if (level >= levels::whole_embeddings) return model;
  if (has_query_prompt) model.query_prefix.clear();
  if (has_document_prompt) model.document_prefix.clear();
  return model;
}

result<void> validate_model(const embedding_model& m) {
  if (m.name.size() > limits::model_name_bytes_max)
    return error{errc::too_large, "the name of the embedding model has " + std::to_string(m.name.size()) +
                                      " bytes, the limit is " + std::to_string(limits::model_name_bytes_max)};
  if (m.provider == embedding_provider::none && m.dimension != 0)
    return error{errc::invalid_argument, "without vectors the dimension is 0"};
  if (m.provider != embedding_provider::none &&
      (m.dimension == 0 || m.dimension > limits::vector_dimension_max))
    return error{errc::invalid_argument, "the dimension of an embedding model is 1 to " +
                                             std::to_string(limits::vector_dimension_max)};
  if (m.passage_bytes > limits::model_passage_bytes_max)
    return error{errc::too_large,
                 describe_excess("a passage", m.passage_bytes, limits::model_passage_bytes_max)};
  if (const auto size = std::max(m.query_prefix.size(), m.document_prefix.size());
      size > limits::model_prefix_bytes_max)
    return error{errc::too_large,
                 describe_excess("a prefix of the embedding model", size, limits::model_prefix_bytes_max)};
  if (m.alias.empty()) return {};
  if (m.clients_make_vectors())
    return error{errc::invalid_argument, "vectors come from a model or from clients, not both"};
  return validate_name(m.alias, "a model");
}

bool is_earlier_version(const embedding_model& a, const embedding_model& b) {
  if (a.provider != embedding_provider::builtin || b.provider != embedding_provider::builtin) return false;
  const auto place = a.name.find('@');
  if (place == std::string::npos || a.name.compare(0, place + 1, b.name, 0, place + 1) != 0) return false;
  const auto ours = numbers_in(std::string_view{a.name}.substr(place + 1));
  const auto theirs = numbers_in(std::string_view{b.name}.substr(place + 1));
  return !ours.empty() && !theirs.empty() && std::ranges::lexicographical_compare(ours, theirs);
}

} // namespace troupe
