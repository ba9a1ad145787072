#include "node/signed_tokens.hpp"

#include "search/engine/value_filter.hpp"

namespace troupe {

std::shared_ptr<net::signed_token_cache> make_signed_token_cache(std::shared_ptr<const known_cluster> cluster,
                                                                 std::string cluster_name) {
  return std::make_shared<net::signed_token_cache>(
      [cluster = std::move(cluster)](const token_claims& claims) {
        return cluster->access().signing_key_of(claims.user, claims.key_id);
      },
      [filters = std::make_shared<search::value_filter>(search::value_filter::for_tokens())](
          std::string_view text) {
        const auto parsed = filters->parse(text);
        return parsed ? std::string{} : parsed.error().detail;
      },
      std::move(cluster_name));
}

} // namespace troupe
