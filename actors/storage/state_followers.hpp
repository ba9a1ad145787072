#pragma once

// The requests of the indexer and the embedders, which wait in the storage actor until there is something
// new.

#include "actors/messages/storage_messages.hpp"

#include <caf/typed_response_promise.hpp>

#include <map>
#include <optional>

namespace troupe {

/// One request of the indexer waits at a time, and one of each embedder. A new one answers the one that
/// waits.
class state_followers {
public:
  using changes_promise = caf::typed_response_promise<storage::change_batch>;
  using pending_promise = caf::typed_response_promise<pending_values>;

  /// The machine has to live as long.
  explicit state_followers(const storage::state_machine& machine) : machine_(machine) {}

  void ask(changes_promise promise, const changes_request& what);
  void ask(pending_promise promise, const pending_request& what);
  /// Answers the requests for which there is something new.
  void applied();

private:
  storage::change_batch answer(const changes_request& what) const;
  pending_values answer(const pending_request& what) const;
  bool has_news(const changes_request& what) const;
  bool has_news(const pending_request& what) const;

  const storage::state_machine& machine_;
  std::optional<std::pair<changes_promise, changes_request>> indexer_;
  std::map<std::string, std::pair<pending_promise, pending_request>>
      embedders_; ///< by the alias of the model
};

} // namespace troupe
