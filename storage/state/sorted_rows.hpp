#pragma once

#include <algorithm>
#include <memory>
#include <type_traits>
#include <vector>

namespace troupe::storage {

/// Rows in the order of the keys that `KeyOf` gives them. A copy shares the rows.
template <class Row, class KeyOf>
struct sorted_rows {
  using key_type = std::invoke_result_t<KeyOf, const Row&>;
  std::vector<std::shared_ptr<const Row>> rows;

  auto place_of(key_type key) const {
    return std::ranges::lower_bound(rows, key, {}, [](auto& row) { return KeyOf{}(*row); });
  }
  const Row* find(key_type key) const {
    const auto place = place_of(key);
    return place != rows.end() && KeyOf{}(**place) == key ? place->get() : nullptr;
  }
  void put(Row row) {
    erase(KeyOf{}(row));
    const auto place = place_of(KeyOf{}(row));
    rows.insert(place, std::make_shared<const Row>(std::move(row)));
  }
  bool erase(key_type key) {
    if (!find(key)) return false;
    rows.erase(place_of(key));
    return true;
  }
  void erase_if(auto is_it) {
    std::erase_if(rows, [&](auto& row) { return is_it(*row); });
  }
  std::size_t count_if(auto is_it) const {
    return static_cast<std::size_t>(std::ranges::count_if(rows, [&](auto& row) { return is_it(*row); }));
  }
  bool follows_all(key_type key) const { return place_of(key) == rows.end(); }
};

} // namespace troupe::storage
