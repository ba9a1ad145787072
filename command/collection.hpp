#pragma once

// Collections: key prefixes with search indexes and settings of their own (docs/guides/collections.md). Part
// of feature level 11.

#include "base/result.hpp"
#include "command/definition_tag.hpp"
#include "command/embedding.hpp"
#include "command/search.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace troupe {

/// Changes the hits of a query. Words are compared by their stems; "*" stands for a search without words.
struct query_rule {
  std::string query;
  bool contains = false;              ///< also applies to longer queries that have these words in a row
  std::vector<std::string> pin = {};  ///< keys that come first, in this order
  std::vector<std::string> hide = {}; ///< keys that are not found

  friend bool operator==(const query_rule&, const query_rule&) = default;
};

struct collection_settings {
  std::string prefix; ///< of its keys; it neither begins nor continues that of another collection
  bool index = true;  ///< false: its values reach no index and no embedder
  /// The JSON fields whose words are searched, each as read_weighted_field() takes it; empty: all texts.
  std::vector<std::string> fields = {};
  bool embed = true;                             ///< false: its values have no vectors
  std::vector<std::string> embedded_fields = {}; ///< empty: all texts
  std::string language = {};                     ///< empty: that of each node's configuration
  std::vector<std::string> synonyms = {};        ///< one rule each, as in docs/reference/queries.md
  std::optional<sort_key> tie_break = {};        ///< orders hits that are otherwise equal
  // The members below are part of feature level 16.
  std::vector<std::string> geo = {};    ///< the fields that have points
  std::vector<std::string> html = {};   ///< the fields whose markup is neither indexed nor embedded
  std::vector<std::string> infix = {};  ///< the fields in which parts of words are found
  std::vector<std::string> boosts = {}; ///< each as read_boost() takes it
  std::vector<query_rule> rules = {};
  std::string collation = {}; ///< a language tag, for sorting; empty: strings are ordered by their bytes
  bool html_text = false;     ///< whole text values are HTML. Part of feature level 21
  /// client_vectors() or named_model(); none: the cluster's model. In a collection_change, none keeps what
  /// the collection has, and embedding_model{} resets it. Part of feature level 22.
  std::optional<embedding_model> model = {};

  bool embeds() const { return index && embed; }
  friend bool operator==(const collection_settings&, const collection_settings&) = default;
};

/// Some of the members of collection_settings, one bit for each; see setting_named(). The model has none.
using setting_set = std::uint32_t;
inline constexpr setting_set all_settings = (1U << 14) - 1;
/// In collection_change::kept: vectors from clients keep their metric. Part of feature level 31.
inline constexpr setting_set metric_setting = all_settings + 1;

/// Returns the setting with this name in JSON, such as "tie_break"; 0 if there is none. "embed" stands for
/// both `embed` and `embedded_fields`.
setting_set setting_named(std::string_view name);
/// Returns the names of all settings.
std::vector<std::string> setting_names();

/// Creates a collection, changes its settings, or removes it. Keys and values stay as they are.
struct collection_change {
  std::string name;
  std::optional<collection_settings> settings; ///< none: remove it
  /// Confirms that keys may lose the vectors that clients gave them. Part of feature level 22.
  bool drop_vectors = false;
  // The members below are part of feature level 25.
  /// If the collection exists, it keeps these settings as they are when the change is applied.
  setting_set kept = 0;
  /// Confirms that keys which leave the collection may reach an index or a model that it kept them from.
  bool expose_keys = false;
  std::optional<definition_tag> if_tag = {}; ///< The collection must have it. Part of feature level 27.

  friend bool operator==(const collection_change&, const collection_change&) = default;
};

/// Checks names, the language and the limits of command/limits.hpp; errc::invalid_argument.
result<void> validate(const collection_change& change);
definition_tag tag_of(const collection_settings& settings, feature_level level);
bool needs_level_16(const collection_settings& settings);
/// Replaces the settings that the change keeps by those of `present`, unless that is null, and clears `kept`.
void fill_kept_settings(collection_change& change, const collection_settings* present);
/// For the audit log: one line.
std::string describe(const collection_change& change);
/// What the settings count for in limits::collections_bytes_max.
std::size_t charge_of(const collection_settings& settings);

/// Reads "popularity:desc" and the other spellings of one sort key; errc::invalid_argument.
result<sort_key> read_tie_break(std::string_view text);
/// A text from which read_tie_break() reads this key.
std::string tie_break_text(const sort_key& key);

/// Asks a node for the collections of which the caller may read a key; for all, if it may change them.
/// Linearizable; answered by a collection_listing.
struct collections_request {
  std::string name = {};         ///< only this one; empty: all
  bool filter_fields = false;    ///< for the node's own routes. Never encoded, nor is what it asks for
  std::string token_filter = {}; ///< as in search_request
  feature_level level = feature_level_newest; ///< in force, for the tags. The node sets it. Never encoded

  friend bool operator==(const collections_request&, const collections_request&) = default;
};

/// The types that values have in a field. `text` is a string that is too long to be compared.
struct field_types {
  bool number = false;
  bool boolean = false;
  bool string = false;
  bool text = false;

  friend bool operator==(const field_types&, const field_types&) = default;
};
using typed_fields = std::map<std::string, field_types>;
inline constexpr std::size_t listed_fields_max = 100;

/// A collection in the index of one node. The numbers tell nothing of keys that the caller may not read.
struct collection_status {
  std::string name;
  collection_settings settings;
  std::uint64_t documents = 0; ///< readable values that searches find
  std::uint64_t vectors = 0;   ///< those of them that have a vector
  bool ready = true;           ///< false: the index is being built, and the former one answers
  // These two are 0 unless the caller may read all keys of the collection.
  std::uint64_t built = 0; ///< values in the index that is being built
  std::uint64_t memory_bytes = 0;
  std::vector<std::string> warnings = {}; ///< of settings that do not work as they were meant to
  model_id model = {}; ///< what an embedding by its named model has to name. Part of feature level 22
  std::optional<typed_fields> filter_fields = {};
  /// It is tag_of_absent if a part of the settings is withheld. Part of feature level 31.
  definition_tag tag = tag_of_absent;

  /// From 0 to 1; 1 only if ready.
  double progress() const;
  friend bool operator==(const collection_status&, const collection_status&) = default;
};

struct collection_listing {
  std::vector<collection_status> collections; ///< by name
  /// With filter_fields: those and the counts of the keys that are in no collection.
  std::optional<collection_status> other_keys = {};

  friend bool operator==(const collection_listing&, const collection_listing&) = default;
};

} // namespace troupe
