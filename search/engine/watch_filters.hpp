#pragma once

#include "command/collection_table.hpp"
#include "search/engine/value_filter.hpp"

#include <map>

namespace troupe::search {

/// Matches single values with the analysis of their collections, so that a watch agrees with a search. It has
/// a value_filter for each language that it has met, and is not thread-safe.
class watch_filters {
public:
  struct filter {
    std::string text;
    /// The text is parsed once for each language. The empty name stands for that of the node.
    std::map<std::string, query_node> by_language = {};
  };

  /// The settings are those of the keys outside of collections.
  explicit watch_filters(text_settings settings) : settings_(std::move(settings)) {}

  /// Switches to this table of collections if it is newer than the current one, and returns whether it is.
  bool use(const collection_table& collections);
  /// Parses a filter in the node's language. Fails as value_filter::parse() does.
  result<filter> parse(std::string text);
  /// Fails as parse() does, or for words in a field that is not searched (unsearched_fields.hpp).
  result<void> check_fields(std::string_view text, const key_ranges::range& keys);
  /// Returns whether the value passes the filter, with the language and fields of its collection. Parses the
  /// filter for that language on first use, and stores the tree in `wanted`. If that fails, the tree for the
  /// node's language is used. The analysis of a recent value is reused for one with the same key and mod
  /// revision, whatever its bytes are. Precondition: parse() of this object has made `wanted`.
  bool matches(filter& wanted, const key_value& value);
  /// Returns how many values it has analysed so far.
  std::uint64_t analysed() const;

private:
  /// Returns the matcher for this language, and makes it on first use. The empty name is the node's language.
  value_filter& in_language(const std::string& language);

  text_settings settings_;
  collection_table collections_;
  std::map<std::string, value_filter> by_language_;
};

} // namespace troupe::search
