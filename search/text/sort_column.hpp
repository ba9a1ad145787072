#pragma once

// What some documents are ordered by, for one sort key.

#include "base/json_number.hpp"
#include "search/documents/document.hpp"

#include <compare>
#include <cstdint>
#include <deque>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::search {

/// In either direction numbers come first, then booleans, strings, and documents without a value. Strings
/// are ordered by their bytes, times as if they were all written alike and in UTC. Of several values of a
/// document the one that comes first counts.
class sort_column {
public:
  /// `docs` are ascending. They and the strings must outlive the column.
  sort_column(std::span<const doc_id> docs, bool descending)
      : docs_(docs), descending_(descending), values_(docs.size()) {}

  // Precondition: `d` is among the documents.
  void add_number(doc_id d, json_number value) { add(d, {kind::number, value, {}}); }
  void add_boolean(doc_id d, bool value) { add(d, {kind::boolean, value ? 1.0 : 0.0, {}}); }
  void add_string(doc_id d, std::string_view value);

  /// Of two places in `docs`; less: the first one comes first.
  std::weak_ordering compare(std::size_t a, std::size_t b) const { return compare(values_[a], values_[b]); }

private:
  enum class kind : std::uint8_t { number, boolean, string, none };
  struct entry {
    kind tag = kind::none;
    json_number number;
    std::string_view text;
  };

  void add(doc_id d, const entry& value);
  std::weak_ordering compare(const entry& a, const entry& b) const;

  std::span<const doc_id> docs_;
  bool descending_;
  std::vector<entry> values_;
  std::deque<std::string> times_; ///< entries point into it
};

} // namespace troupe::search
