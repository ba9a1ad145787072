#pragma once

// Refuses the vectors of clients that no search could find. All errors are errc::invalid_argument.

#include "command/collection_table.hpp"
#include "command/request.hpp"

namespace troupe {

/// Whether it stores or keeps a client's vector.
bool has_client_vectors(const transaction& write);

/// For loaders, which refuse a client's vector that its key would not take, unless they are told to drop it.
error would_drop_vector(std::string_view key);

/// All vectors pass unless clients make those of the model.
result<void> check_vectors(const put_embedding_operation& op, const embedding_model& model);
result<void> check_vectors(const put_operation& op, const embedding_model& model);
result<void> check_vectors(const transaction& write, checked_vectors which,
                           const collection_table& collections, const embedding_model& of_cluster);

} // namespace troupe
