#pragma once

#include "command/access.hpp"
#include "net/jwt/tokens.hpp"

#include <map>
#include <mutex>

namespace troupe::net {

/// Reads and verifies signed tokens, and keeps those that were valid, so that a signature is checked once. It
/// decides nothing: the node judges each request by the keys that it has then. Any thread may use it.
class signed_token_cache {
public:
  /// When the tokens that were used lately take half of this, those that were not are dropped.
  static constexpr std::size_t default_bytes_max = std::size_t{64} << 20;
  /// Returns the key that the claims name, or null if the node knows none.
  using key_lookup = std::function<shared_signing_key(const token_claims&)>;

  /// The functions are called by one thread at a time.
  signed_token_cache(key_lookup key_of, token_filter_check check, std::string cluster_name,
                     std::size_t bytes_max = default_bytes_max)
      : key_of_(std::move(key_of)), check_(std::move(check)), cluster_name_(std::move(cluster_name)),
        bytes_max_(bytes_max) {}

  /// `hash` is that of the text, and `unix_ms` the present time. Precondition: looks_signed().
  std::shared_ptr<const signed_token> find(std::string_view text, const token_hash& hash,
                                           std::int64_t unix_ms);

private:
  using generation = std::map<decltype(token_hash::words), std::shared_ptr<const signed_token>>;

  key_lookup key_of_;
  token_filter_check check_;
  std::string cluster_name_;
  std::size_t bytes_max_;
  std::mutex mutex_;
  generation newer_;
  generation older_;
  std::size_t newer_bytes_ = 0;
};

} // namespace troupe::net
