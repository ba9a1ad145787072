#pragma once

// Comparisons of the replicas, and hashes of the keys. Part of feature level 17.

#include "base/ids.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace troupe {

/// Has every node hash its state at one log index. Any node may be asked. Answered with a comparison.
struct verify_request {
  /// A comparison takes time in proportion to the data, and a repeated request begins another.
  static constexpr std::uint32_t timeout_ms_max = 3'600'000;

  friend bool operator==(const verify_request&, const verify_request&) = default;
};

enum class replica_state : std::uint8_t {
  agrees = 0,
  differs = 1,     ///< from the majority, or from some node if there is no majority
  quarantined = 2, ///< differed twice from a majority of the voters: it neither serves nor leads
  not_compared = 3,
};

/// "agrees", "differs", "quarantined", "not compared"
std::string_view to_string(replica_state state);

struct replica_result {
  node_id id;
  replica_state state = replica_state::not_compared;
  std::string hash = {};    ///< 32 hexadecimal digits; empty if it was not compared
  std::string why_not = {}; ///< if it was not compared

  friend bool operator==(const replica_result&, const replica_result&) = default;
};

struct comparison {
  index_t index;
  revision_t revision;
  std::int64_t unix_ms = 0; ///< when it ended
  std::vector<replica_result> nodes = {};

  friend bool operator==(const comparison&, const comparison&) = default;
};

/// Asks one node for a hash of its keys at a revision. Answered with a key_hash.
struct key_hash_request {
  std::optional<revision_t> revision; ///< none: the newest that the node has

  friend bool operator==(const key_hash_request&, const key_hash_request&) = default;
};

struct key_hash {
  revision_t revision; ///< the newest that the node has
  revision_t compacted;
  revision_t hashed; ///< the one that was asked for
  std::string hash;  ///< 32 hexadecimal digits; empty if `hashed` is compacted or does not exist yet

  friend bool operator==(const key_hash&, const key_hash&) = default;
};

} // namespace troupe
