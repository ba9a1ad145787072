#pragma once

// The ordered indexes of the columns of one text index. A search requests one when it has read a large
// column for few matches, and the background work of the index then builds it and keeps it up to date.

#include "search/text/columns/value_order.hpp"
#include "search/text/field_names.hpp"
#include "search/text/slot_table.hpp"

#include <map>
#include <set>

namespace troupe::search {

class field_columns;

struct order_name {
  enum class type : std::uint8_t { numbers, large_numbers, keywords };

  field_number field = 0;
  type of = type::numbers;
  /// The keys are those of the times that the values stand for. Otherwise numbers have their own order, and
  /// the key of a keyword is its number.
  bool by_time = false;

  friend auto operator<=>(const order_name&, const order_name&) = default; // NOLINT(modernize-use-nullptr)
};

/// Searches change nothing in an index, so each worker collects its own requests.
using order_requests = std::set<order_name>;

class column_orders {
public:
  /// Null: there is none.
  const value_order* find(const order_name& name) const;
  /// Adds an order that covers nothing yet, unless it exists.
  void add(const order_name& name) { orders_.try_emplace(name); }

  /// Takes one step for one order, with the effort of sorting `work` facts. Returns false if none needs any.
  bool advance(const field_columns& columns, std::size_t work);
  /// Call it just before the columns of the field drop the facts of the slots that are not live.
  void keep_live(const field_columns& columns, field_number f, const slot_table& slots);

  std::uint64_t memory_bytes() const;

private:
  std::map<order_name, value_order> orders_;
};

} // namespace troupe::search
