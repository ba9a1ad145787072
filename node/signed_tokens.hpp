#pragma once

#include "messages/known_cluster.hpp"
#include "net/jwt/token_cache.hpp"

namespace troupe {

/// Makes the cache that verifies signed tokens with the keys of this cluster, and checks their filters.
std::shared_ptr<net::signed_token_cache> make_signed_token_cache(std::shared_ptr<const known_cluster> cluster,
                                                                 std::string cluster_name);

} // namespace troupe
