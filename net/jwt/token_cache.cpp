#include "net/jwt/token_cache.hpp"

namespace troupe::net {

std::shared_ptr<const signed_token> signed_token_cache::find(std::string_view text, const token_hash& hash,
                                                             std::int64_t unix_ms) {
  const std::scoped_lock lock{mutex_};
  if (const auto known = newer_.find(hash.words); known != newer_.end()) return known->second;
  const auto former = older_.extract(hash.words);
  auto token = former ? former.mapped() : read_signed_token(text, check_, cluster_name_);
  if (!former) {
    const auto key = token->claims.problem_at(unix_ms).empty() ? key_of_(token->claims) : nullptr;
    if (!key || !token->verify(key)) return token;
  }
  constexpr std::size_t entry_bytes = 512;
  const auto bytes =
      entry_bytes + 3 * text.size() + token->claims.read.ranges().size() * sizeof(key_ranges::range);
  newer_bytes_ += bytes;
  if (newer_bytes_ > bytes_max_ / 2) {
    older_ = std::exchange(newer_, {});
    newer_bytes_ = bytes;
  }
  newer_.emplace(hash.words, token);
  return token;
}

} // namespace troupe::net
