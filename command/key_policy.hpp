#pragma once

// What a collection implies for its keys. Indexes, watches, embedders and restores all ask here, so that they
// agree.

#include "command/collection.hpp"

namespace troupe {

/// collection_table::policy_of() returns the policy of a key. It refers to the settings that it was made of.
class key_policy {
public:
  /// Makes the policy of the keys that are in no collection.
  key_policy() = default;
  explicit key_policy(const collection_settings& of_collection) : own_(&of_collection) {}

  /// Returns the settings by which the value's text is read: its language, and its searched, embedded and
  /// HTML fields.
  const collection_settings& analysis() const;
  bool is_indexed() const { return own_ == nullptr || own_->index; }
  bool has_vectors() const { return own_ == nullptr || own_->embeds(); }
  /// Returns the collection's own model, or else `of_cluster` itself.
  const embedding_model& model(const embedding_model& of_cluster) const {
    return own_ != nullptr && own_->model ? *own_->model : of_cluster;
  }
  /// Whether the text may be given to its model, which may be an endpoint outside of the node.
  bool text_may_leave() const {
    return has_vectors() && !(own_ != nullptr && own_->model && own_->model->clients_make_vectors());
  }
  /// Whether a text reaches an index or a model that it does not reach by the other policy. The cluster's
  /// model counts as an endpoint, because it may become one.
  bool exposes_more_than(const key_policy& other) const;

private:
  const collection_settings* own_ = nullptr;
};

/// Whether keys of a collection lose a protection if it gets this prefix.
bool is_exposed_by_move(const collection_settings& present, std::string_view prefix);

/// Returns `wanted` with those of the `present` settings that keep a text from an index or a model.
collection_settings with_protection_of(const collection_settings& present, collection_settings wanted);

} // namespace troupe
