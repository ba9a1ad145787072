#pragma once

// Gathers the items of an import or a restore into transactions of a bounded size.

#include "command/transaction.hpp"

#include <vector>

namespace troupe {

/// An item is the operations on one key. They stay in one transaction.
class bulk_builder {
public:
  static constexpr std::size_t usual_bytes_max = std::size_t{1} << 20;
  static constexpr std::size_t items_max = 10'000;

  explicit bulk_builder(std::size_t bytes_max = usual_bytes_max) : bytes_max_(bytes_max) {}

  /// An empty bulk takes an item of any size.
  bool has_room_for(const std::vector<operation>& item) const;
  /// `only_absent`: the transaction fails if the item puts a key that exists.
  void add(std::vector<operation> item, bool only_absent = false);
  /// Leaves the bulk empty.
  transaction take();

  std::size_t items() const { return items_; }

private:
  std::size_t bytes_max_;
  transaction bulk_;
  std::size_t items_ = 0;
  std::size_t bytes_ = 0;
};

/// Vectors that a write brought and the cluster did not store.
std::uint64_t count_refused_vectors(const std::vector<operation_result>& results);

} // namespace troupe
