#pragma once

// One condition on the facts of one field, and the ways to find the slots that meet it. Which way is taken is
// decided in matching/filter_plan.hpp.

#include "search/text/columns/field_columns.hpp"

#include <absl/container/inlined_vector.h>

namespace troupe::search {

/// The columns, the table and the nodes must outlive it, and must not change meanwhile.
class fact_filter {
public:
  using nodes = absl::InlinedVector<const query_node*, 2>;
  enum class kind : std::uint8_t {
    exists,  ///< A slot has any fact. There are no nodes.
    compare, ///< It has one that satisfies all nodes. `!=` comes alone, and also demands that none is equal.
    list,    ///< It has one that equals any of the nodes.
  };
  enum class way : std::uint8_t {
    scan,   ///< reads all facts
    lookup, ///< reads the facts that the ordered indexes name, and those that they do not cover
    test,   ///< reads the facts of a list of slots
  };

  /// Asks the ordered indexes that there are.
  fact_filter(const field_columns& columns, const slot_table& table, pace pacing, field_number f, kind what,
              nodes parts = {});

  /// Returns how many facts can match at most, as far as the ordered indexes tell.
  std::uint64_t estimate() const;
  /// Returns about how many nanoseconds a way takes. `slots` is the size of the list for way::test.
  std::uint64_t cost(way how, std::uint64_t slots = 0) const;
  /// Returns the slots, live or not, that meet the condition, and that are in `among` unless it is null. For
  /// way::test it must be a list. It adds the ordered indexes that would have saved most of the work to
  /// `requests`, unless that is null.
  slot_set matches(way how, const slot_set* among, order_requests* requests) const;

private:
  /// What the condition needs of one column that can have an ordered index.
  struct column_use {
    std::size_t facts = 0;             ///< 0 if none of them can match
    std::uint64_t work_of_8_facts = 3; ///< for comparing them
    std::optional<order_name> order;   ///< none: no order would help
    std::size_t covered = 0;           ///< by that order; 0 if it does not exist
    struct found_range {
      value_order::key_range keys;
      std::span<const value_order::entry> entries;
    };
    std::vector<found_range> found;
    std::size_t candidates = 0; ///< the entries in `found`
  };
  class reading;

  bool is_inequality() const {
    return what_ == kind::compare && parts_[0]->op == query_node::comparison::not_equal;
  }
  /// Returns whether all facts of a key match, given that it is in a range of wanted_keys().
  bool is_certain(const order_name& name, value_order::key_range keys, value_order::key key) const;
  void plan_column(order_name::type of, std::size_t facts);
  /// Returns the keys that the matches can have in an order. Precondition: all or none of the nodes are
  /// times.
  std::optional<std::vector<value_order::key_range>> wanted_keys(const order_name& name) const;
  void insert_compared(reading& read, std::optional<query_node::comparison> instead) const;
  void insert_listed(reading& read) const;
  /// Inserts the live slots that have a long string which one of the nodes names.
  void insert_long_equals(reading& read) const;
  /// Inserts those that have a long string which fits.
  void insert_long(reading& read, const std::function<bool(std::string_view)>& fits) const;

  const field_columns& columns_;
  const slot_table& table_;
  pace pacing_;
  field_number field_;
  kind what_;
  nodes parts_;
  std::shared_ptr<const field_columns::column> column_; ///< null: the field has no facts
  std::array<column_use, 3> uses_;                      ///< by order_name::type
  std::size_t other_facts_ = 0;                         ///< booleans and long strings that can match
};

} // namespace troupe::search
