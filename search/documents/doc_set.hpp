#pragma once

// A set of documents: the result of a filter, which restricts a search in either index. It grows as needed,
// and knows its size.

#include "search/documents/document.hpp"
#include "search/documents/number_set.hpp"

namespace troupe::search {

class doc_set {
public:
  doc_set() = default;
  /// Prepares for the documents below `end`, by which it tells whether it has few.
  explicit doc_set(std::size_t end) : docs_(static_cast<doc_id>(end)) {}

  void insert(doc_id d) {
    if (contains(d)) return;
    docs_.grow(d + 1);
    docs_.insert(d);
    ++count_;
  }
  void erase(doc_id d) {
    count_ -= contains(d) ? 1 : 0;
    docs_.erase(d);
  }
  bool contains(doc_id d) const { return docs_.contains(d); }
  std::size_t size() const { return count_; }
  bool empty() const { return count_ == 0; }

  void intersect(const doc_set& other) {
    docs_.intersect(other.docs_);
    count_ = docs_.count();
  }
  /// Returns those that the other set has too, or all if it is null. It copies only the smaller set.
  doc_set among(const doc_set* other) const {
    if (other == nullptr) return *this;
    const bool is_smaller = docs_.elements() <= other->docs_.elements();
    auto common = is_smaller ? *this : *other;
    common.intersect(is_smaller ? *other : *this);
    return common;
  }
  void unite(const doc_set& other) {
    docs_.grow(other.docs_.end());
    docs_.unite(other.docs_);
    count_ = docs_.count();
  }
  /// As number_set::compact().
  void compact() { docs_.compact(); }
  /// May be false for equal sets.
  bool is_copy_of(const doc_set& other) const { return docs_.is_copy_of(other.docs_); }
  std::uint64_t memory_bytes() const { return docs_.memory_bytes(); }

  /// Calls use(doc_id) in ascending order.
  template <class Use>
  void each(Use use) const {
    docs_.each(use);
  }

private:
  number_set docs_{0};
  std::size_t count_ = 0;
};

} // namespace troupe::search
