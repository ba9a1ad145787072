#pragma once

// Hashes of a state, computed in steps from a read view: XXH3 with 128 bits over little-endian encodings, so
// all architectures agree. They detect mistakes, not manipulation.

#include "storage/snapshots/read_view.hpp"

#include <memory>
#include <optional>
#include <string>

namespace troupe::storage {

/// Hashes of different versions are not compared. It rises when equal states get another hash.
inline constexpr std::uint32_t state_hash_version = 1;

/// Belongs to the thread of its state machine, like the view.
class state_hasher {
public:
  /// The whole replicated state except the stored embeddings, of which a view may show later ones.
  /// Precondition: nothing was read from the view.
  static state_hasher of_state(read_view view);
  /// Keys, values, versions and revisions at a revision. Precondition: the view can read it.
  static state_hasher of_keys(read_view view, revision_t at);
  state_hasher(state_hasher&&) noexcept;
  state_hasher& operator=(state_hasher&&) noexcept;
  ~state_hasher();

  /// Hashes about `bytes` more. Returns 32 hexadecimal digits when it is done; do not call it again then.
  std::optional<std::string> step(std::size_t bytes);

private:
  struct impl;
  explicit state_hasher(std::unique_ptr<impl> parts);
  std::unique_ptr<impl> impl_;
};

/// As state_hasher::of_state(), at once. Precondition: a read view can be opened.
std::string hash_of_state(state_machine& machine);

/// 32 hexadecimal digits over the whole logical state with its stored embeddings: equal for equal histories,
/// whatever was compacted, expired or restored in between. Takes time proportional to the state.
std::string digest_of(const state_machine& machine);

} // namespace troupe::storage
