#pragma once

// Maps the names of JSON fields to numbers, with a reference count for each name.

#include "search/text/postings/term_dictionary.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace troupe::search {

using field_number = std::uint32_t;

class field_names {
public:
  field_names() { acquire(""); }

  /// Returns the number of a name and adds one reference. The empty name always has number 0.
  field_number acquire(std::string_view name) {
    const auto n = names_.intern(name);
    references_.grow_to(names_.limit());
    acquire(n);
    return n;
  }
  void acquire(field_number n) { ++references_[n]; }
  /// Drops one reference. After the last one the name is not found.
  void release(field_number n) { --references_[n]; }
  /// Frees the names without references if they are many. Their numbers are reused.
  void remove_unused() {
    names_.remove(names_.removable([&](field_number n) { return references_[n] == 0; }));
  }

  std::optional<field_number> find(std::string_view name) const {
    const auto n = names_.find(name);
    if (n == term_dictionary::none || references_[n] == 0) return std::nullopt;
    return n;
  }
  /// Calls use(number) for this field and for each field inside it: "author", "author.name".
  template <class Use>
  void each_of(const std::string& name, Use use) const {
    if (auto own = find(name)) use(*own);
    names_.each_with_prefix(name + '.', [&](field_number n) {
      if (references_[n] > 0) use(n);
    });
  }
  /// Calls use(name, number) for each field, in no particular order.
  template <class Use>
  void each(Use use) const {
    for (field_number n = 0; n < limit(); ++n)
      if (references_[n] > 0) use(names_.text(n), n);
  }
  std::uint64_t memory_bytes() const { return names_.memory_bytes() + references_.memory_bytes(); }

  // saved_dictionaries.cpp. After read(), acquire the references.
  void write(index_writer& out) const;
  void read(index_reader& in);
  std::size_t limit() const { return names_.limit(); }
  bool is_named(field_number n) const { return names_.has(n); }

private:
  term_dictionary names_;
  paged_array<std::uint32_t> references_; ///< by number
};

} // namespace troupe::search
