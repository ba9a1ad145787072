#pragma once

// The filters of searches for single values: the same language, read and matched by the same code.

#include "base/result.hpp"
#include "command/collection.hpp"
#include "command/transaction.hpp"
#include "search/text/text_index.hpp"

#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace troupe::search {

/// Serves any number of filters, with about 1 MB from the first one on. Not thread-safe.
class value_filter {
public:
  explicit value_filter(text_settings settings) : settings_(std::move(settings)) {}
  /// Makes one for the filters of signed tokens, which need no words. parse() is then parse_token_filter().
  static value_filter for_tokens();

  /// errc::invalid_argument: the text is no filter (docs/reference/queries.md), or the settings name an
  /// unknown language.
  result<query_node> parse(std::string_view filter);
  /// `filter` is from parse(). The last two values are recognised by key and mod_revision, and not read
  /// again: the old and the new one of a change.
  bool matches(const query_node& filter, const key_value& value, const collection_settings& fields = {});
  /// Call when the fields of a key have changed.
  void forget_values() { documents_ = {}; }
  /// How many values it has analysed so far.
  std::uint64_t analysed() const { return analysed_; }

private:
  doc_id document_of(const key_value& value, const collection_settings& fields);

  text_settings settings_;
  bool is_for_tokens_ = false;
  std::optional<text_index> index_;
  std::array<std::pair<revision_t, std::string>, 2> documents_; ///< what the index has, by doc_id
  doc_id newest_ = 0;
  std::size_t bytes_ = 0; ///< that were put since the index was made
  std::uint64_t analysed_ = 0;
};

} // namespace troupe::search
