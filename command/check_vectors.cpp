#include "command/check_vectors.hpp"

#include "base/floats.hpp"
#include "command/key_ranges.hpp"
#include "command/limits.hpp"
#include "command/vectors.hpp"

namespace troupe {

namespace {

error wrong_vector(std::string_view key, const std::string& why) {
  return {errc::invalid_argument, "key " + quoted_key(key) + ": " + why};
}

error takes_no_vector(std::string_view key) {
  return wrong_vector(key, "this cluster does not accept vectors from clients for it; that needs a "
                           "collection with client_vectors");
}

} // namespace

bool has_client_vectors(const transaction& write) {
  return any_operation(write, []<class Op>(const Op& op) {
    if constexpr (std::same_as<Op, put_operation>) return op.keep_vector;
    return std::same_as<Op, put_embedding_operation>;
  });
}

error would_drop_vector(std::string_view key) {
  auto why = takes_no_vector(key);
  why.detail += ". To write the values without their vectors, add vector=drop (--drop-vector)";
  return why;
}

result<void> check_vectors(const put_embedding_operation& op, const embedding_model& model) {
  if (!model.clients_make_vectors() || op.outcome != embedding_outcome::embedded) return {};
  if (const auto size = dimension_of(op.vectors.view()); size != model.dimension)
    return wrong_vector(op.key, "\"vector\" has " + std::to_string(size) + " numbers, and the vectors of " +
                                    (model.name.empty() ? "its collection" : "this cluster") + " have " +
                                    std::to_string(model.dimension));
  const auto decoded = decode_vectors(op.vectors.view(), model.dimension);
  if (!decoded) return wrong_vector(op.key, decoded.error().detail);
  const auto least = model.metric == vector_metric::cosine ? 1e-15F : 0;
  for (std::span rest{decoded->vectors}; !rest.empty(); rest = rest.subspan(model.dimension)) {
    if (const auto largest = largest_magnitude(rest.first(model.dimension));
        largest > limits::vector_float_max || largest < least)
      return wrong_vector(op.key,
                          "\"vector\" has a number beyond 1e16, or only zeros where directions are compared");
  }
  return {};
}

result<void> check_vectors(const put_operation& op, const embedding_model& model) {
  return op.keep_vector && !model.clients_make_vectors() ? takes_no_vector(op.key) : result<void>{};
}

result<void> check_vectors(const transaction& write, checked_vectors which,
                           const collection_table& collections, const embedding_model& of_cluster) {
  result<void> fits;
  any_operation(write, [&]<class Op>(const Op& op) {
    if constexpr (std::same_as<Op, put_operation>) {
      fits = check_vectors(op, collections.model_of(op.key, of_cluster));
    } else if constexpr (std::same_as<Op, put_embedding_operation>) {
      auto model = collections.model_of(op.key, of_cluster);
      // Zeros pass then, because a backup may have them from a former metric.
      if (which != checked_vectors::all) model.metric = vector_metric::l2;
      fits = which == checked_vectors::all && !model.clients_make_vectors() ? takes_no_vector(op.key)
                                                                            : check_vectors(op, model);
    }
    return !fits;
  });
  return fits;
}

} // namespace troupe
