#pragma once

// The encoding of transactions and their results (command/command_archive.hpp). Both are trees, so loading
// bounds the depth, and the elements of all levels together, before it allocates memory.

#include "base/archive.hpp"
#include "command/transaction.hpp"

#include <algorithm>
#include <array>

namespace troupe {

/// What a tree that is being loaded may still have.
struct tree_budget {
  std::size_t elements;
  feature_level level = feature_level_first; ///< of the encoding
  std::size_t depth = limits::transaction_depth_max - 1;

  /// Reads the count of a vector.
  std::size_t take(input_archive& ar) {
    std::uint32_t count{};
    ar& count;
    if (count > elements) throw archive_error("too many elements");
    elements -= count;
    return count;
  }
};

template <class T, class... Ts>
constexpr std::size_t alternative_of(const std::variant<Ts...>*) {
  constexpr std::array same{std::is_same_v<T, Ts>...};
  return static_cast<std::size_t>(std::ranges::find(same, true) - same.begin());
}

/// Whether the variant that comes next holds a T. Does not advance the archive.
template <class T, class Variant>
bool next_holds(input_archive ahead) {
  std::uint8_t alternative{};
  ahead& alternative;
  constexpr auto wanted = alternative_of<T>(static_cast<const Variant*>(nullptr));
  return alternative == wanted;
}

/// Appends one element to a vector of variants, of which `Nested` has such vectors again.
template <class Nested, class Variant>
void load_element(input_archive& ar, std::vector<Variant>& branch, tree_budget& left) {
  if (!next_holds<Nested, Variant>(ar)) {
    ar& branch.emplace_back();
    return;
  }
  std::uint8_t alternative{};
  ar& alternative;
  if (left.depth == 0) throw archive_error("transactions nested too deeply");
  --left.depth;
  load_tree(ar, std::get<Nested>(branch.emplace_back(std::in_place_type<Nested>)), left);
  ++left.depth;
}

template <class Nested, class Variant>
void load_branch(input_archive& ar, std::vector<Variant>& branch, tree_budget& left) {
  auto count = left.take(ar);
  branch.clear();
  branch.reserve(count);
  for (; count > 0; --count)
    load_element<Nested>(ar, branch, left);
}

inline void load_tree(input_archive& ar, transaction& v, tree_budget& left) {
  v.compares.resize(left.take(ar));
  for (auto& c : v.compares)
    ar& c;
  load_branch<transaction>(ar, v.success, left);
  load_branch<transaction>(ar, v.failure, left);
  if (left.level >= levels::rich_transactions) ar& v.keep_order;
}

inline void load_tree(input_archive& ar, transaction_result& v, tree_budget& left) {
  ar& v.succeeded;
  load_branch<transaction_result>(ar, v.results, left);
}

template <class Archive>
void serialize(Archive& ar, transaction& v, unsigned level) {
  if constexpr (Archive::is_loading::value) {
    constexpr std::size_t shortest_operation = 6;
    tree_budget left{std::min(limits::operations_max, ar.remaining() / shortest_operation), level};
    load_tree(ar, v, left);
  } else {
    ar& v.compares;
    ar& v.success;
    ar& v.failure;
    if (level >= levels::rich_transactions) ar& v.keep_order;
  }
}

template <class Archive>
void serialize_results(Archive& ar, std::vector<operation_result>& results) {
  if constexpr (Archive::is_loading::value) {
    constexpr std::size_t shortest_result = 2;
    tree_budget left{std::min(limits::operations_max, ar.remaining() / shortest_result)};
    load_branch<transaction_result>(ar, results, left);
  } else {
    ar& results;
  }
}

template <class Archive>
void serialize(Archive& ar, transaction_result& v, unsigned) {
  ar& v.succeeded;
  serialize_results(ar, v.results);
}
template <class Archive>
void serialize(Archive& ar, hidden_result& v, unsigned) {
  ar& v.written;
}
template <class Archive>
void serialize(Archive& ar, lease_result& v, unsigned) {
  ar& v.id;
  ar& v.keys;
}

} // namespace troupe
