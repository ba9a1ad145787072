#pragma once

// The requests of the indexer and the embedders, which wait in the storage actor until there is something
// new.

#include "actors/messages/storage_messages.hpp"

#include <caf/typed_response_promise.hpp>

#include <map>
#include <optional>

namespace troupe {

/// At most one request of the indexer waits, and one of each embedder.
class state_followers {
public:
  using changes_promise = caf::typed_response_promise<storage::change_batch>;
  using pending_promise = caf::typed_response_promise<pending_values>;

  /// The machine must outlive this object.
  explicit state_followers(const storage::state_machine& machine) : machine_(machine) {}

  /// Answers the indexer's request at once, unless it asks to wait and there is nothing new. An earlier
  /// request that still waits is answered with an empty batch.
  void ask(changes_promise promise, const changes_request& what);
  /// Answers an embedder's request at once, unless it asks to wait and there is nothing new. If it waits, it
  /// takes the place of an earlier request for the same model, which is answered now.
  void ask(pending_promise promise, const pending_request& what);
  /// Answers the waiting requests for which there is something new. Call it when the state has changed.
  void applied();

private:
  /// Returns the changes after the requested position, and the first values of the range to scan, if any.
  storage::change_batch answer(const changes_request& what) const;
  /// Returns the requested values that wait for their vectors, and the present state of the `overwritten`
  /// keys.
  pending_values answer(const pending_request& what) const;
  /// Returns whether the applied index or the model differs from what the indexer knows.
  bool has_news(const changes_request& what) const;
  /// Returns whether values wait for this embedder, or the model differs from the one that it knows.
  bool has_news(const pending_request& what) const;

  const storage::state_machine& machine_;
  std::optional<std::pair<changes_promise, changes_request>> indexer_;
  std::map<std::string, std::pair<pending_promise, pending_request>>
      embedders_; ///< by the alias of the model
};

} // namespace troupe
