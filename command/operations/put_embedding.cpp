#include "command/operations/put_embedding.hpp"

#include "command/key_ranges.hpp"
#include "command/vectors.hpp"

namespace troupe {

format_version put_embedding_operation::format() const {
  return passage_count(vectors.view()) > limits::few_passages_max ? command_format_version_level_25
                                                                  : command_format_version_embedding;
}

result<void> put_embedding_operation::validate(const command_bounds&) const {
  if (outcome != embedding_outcome::embedded) {
    if (vectors.empty()) return {};
    return error{errc::invalid_argument,
                 "the value of key " + quoted_key(key) + " was not embedded, so it has no vectors"};
  }
  if (vectors.size() > limits::vectors_bytes_max)
    return error{errc::too_large, "the vectors of key " + quoted_key(key) + " have " +
                                      std::to_string(vectors.size()) + " bytes, the limit is " +
                                      std::to_string(limits::vectors_bytes_max)};
  if (!valid_vectors(vectors.view(), dimension_of(vectors.view())))
    return error{errc::invalid_argument, "the vectors of key " + quoted_key(key) + " are not those of 1 to " +
                                             std::to_string(limits::passages_max) + " passages, of 1 to " +
                                             std::to_string(limits::vector_dimension_max) +
                                             " finite numbers each"};
  return {};
}

} // namespace troupe
