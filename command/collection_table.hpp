#pragma once

// The collections of a cluster: a part of the replicated state that indexer and embedder need too.

#include "base/ids.hpp"
#include "command/collection.hpp"
#include "command/key_policy.hpp"
#include "command/key_ranges.hpp"
#include "command/outcome.hpp"

#include <memory>
#include <span>
#include <string_view>
#include <vector>

namespace troupe {

struct collection {
  std::string name;
  collection_settings settings;
  /// Vectors that were made before this entry of the log may be of other fields of its values.
  index_t embedded_since;
};

/// Returns the policy of the keys of a collection, or for null that of all other keys.
inline key_policy policy_in(const collection* in) {
  return in != nullptr ? key_policy{in->settings} : key_policy{};
}

/// A value that is cheap to copy: copies share their content, which never changes, so they may go to other
/// threads. Pointers that the functions return are valid until this copy is changed or destroyed.
class collection_table {
public:
  using row = std::shared_ptr<const collection>;

  /// The entry of the last change; 0: there was none.
  index_t version() const { return version_; }
  bool empty() const { return !content_; }
  /// Ascending by prefix.
  std::span<const row> rows() const;
  /// Null: there is none.
  const collection* named(std::string_view name) const;
  const collection* of_key(std::string_view key) const;
  /// Returns the collections that have some of these keys, ascending by prefix.
  std::vector<const collection*> overlapping(const key_ranges& keys) const;
  key_policy policy_of(std::string_view key) const { return policy_in(of_key(key)); }

  /// Whether a collection has a model of its own.
  bool has_models() const { return content_ && content_->models > 0; }
  /// That of the key's collection, or else `of_cluster` itself.
  const embedding_model& model_of(std::string_view key, const embedding_model& of_cluster) const {
    return has_models() ? policy_of(key).model(of_cluster) : of_cluster;
  }
  /// Whether the value of this key may be shown to an embedder, and have vectors.
  bool embeds(std::string_view key) const { return policy_of(key).has_vectors(); }
  /// Whether both tables have the same texts of its value embedded, by the same model.
  bool embeds_like(const collection_table& other, std::string_view key) const;
  /// As collection::embedded_since, for any key.
  index_t embedded_since(std::string_view key) const;
  /// That of the keys outside of collections.
  index_t others_embedded_since() const { return others_since_; }

  /// Whether the collection has the tag that the change requires, if it requires one.
  bool has_tag_for(const collection_change& change, feature_level level) const {
    const auto* row = named(change.name);
    return !change.if_tag ||
           tag_holds(change.if_tag, row != nullptr ? tag_of(row->settings, level) : tag_of_absent);
  }
  /// Fills in the settings that a change keeps, and judges it: the code of the result is `applied`,
  /// `settings_conflict` or `exposes_keys`. It does not matter whether the collection has keys, since a
  /// program may write one at any time.
  command_result complete(collection_change& change, const embedding_model& of_cluster) const;

  /// Changes nothing unless the outcome is `applied`. Adds to `embed_anew` the prefixes of the values of
  /// which other texts are embedded from now on, or by another model. Precondition: validate() accepts the
  /// change, and its model is complete or none.
  outcome apply(const collection_change& change, index_t entry, std::vector<std::string>& embed_anew);

  /// `rows` as rows() has them. errc::corrupt for what no table has.
  static result<collection_table> load(index_t version, index_t others_since, std::vector<collection> rows);
  /// As a client knows it: without a version.
  static collection_table of_listing(const collection_listing& listed);

private:
  struct content {
    std::vector<row> by_prefix;
    std::vector<const collection*> by_name;
    std::size_t bytes = 0;
    std::size_t models = 0;

    void erase(const collection& gone);
    outcome insert(collection added);
  };

  std::shared_ptr<const content> content_; ///< null: there are no collections
  index_t version_;
  index_t others_since_;
};

} // namespace troupe
