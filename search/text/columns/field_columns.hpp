#pragma once

// Column store of document fields (numbers, booleans and keywords of JSON values) for filters, facets and
// sorting: for each field and type one column of slots and one of values, in ascending order of slots.
// Filters read them through fact_filter.hpp. Longer strings are not copied: a column of their slots tells who
// has one, and they are read from the stored values when they are needed. A field with few facts has them
// packed, and gets its columns only while they are read.

#include "search/documents/times.hpp"
#include "search/text/columns/column_orders.hpp"
#include "search/text/columns/column_scan.hpp"
#include "search/text/columns/keyword_table.hpp"
#include "search/text/columns/packed_facts.hpp"
#include "search/text/field_names.hpp"
#include "search/text/text_index.hpp"
#include "search/words/query_tree.hpp"

#include <absl/container/flat_hash_map.h>

#include <functional>
#include <memory>

namespace troupe::search {

/// Returns the stored value of a document.
using value_finder = std::function<const blob&(doc_id)>;

/// What the owner of an index knows about its documents.
struct column_source {
  value_finder value_of = {}; ///< where long strings and elements are read; empty: nowhere
  /// Whether the words of all fields are searched. A word of digits then also finds a whole number that is
  /// too large to be indexed as a word. In chosen fields, all whole numbers are words.
  bool searches_all_fields = true;
  std::size_t ordered_facts_min = SIZE_MAX; ///< A smaller column gets no ordered index.
  /// Returns what the index takes from a value. Conditions on elements ask it for parts of values.
  std::function<extracted(const document&)> content_of = [](const document& d) { return extract(d); };
};

class field_columns {
public:
  struct no_value {};
  /// The facts of one field, those of deleted documents among them.
  struct column {
    column_of<double> numbers;
    column_of<json_number> large_numbers; ///< whole numbers that no double holds
    column_of<term_id> keywords;
    column_of<std::uint8_t> booleans;
    column_of<no_value> long_strings;
    time_units units; ///< of both kinds of numbers

    template <class Use>
    void each(Use use) const {
      use(numbers);
      use(large_numbers);
      use(keywords);
      use(booleans);
      use(long_strings);
    }
    void add(const packed_fact& fact);
    /// Returns whether a document may have several facts in the field.
    bool may_repeat() const;
    std::size_t size() const;
    std::uint64_t memory_bytes() const;
  };

  void set_source(column_source source) { source_ = std::move(source); }
  const column_source& source() const { return source_; }
  /// Returns the different long strings that a live slot has in a field, in ascending order.
  std::vector<std::string> long_strings_of(const slot_table& slots, pace pacing, slot_t s,
                                           std::string_view field) const;

  /// Adds a fact of the newest slot. The facts of one field may come in any order, each once, except that a
  /// number may be repeated in a row.
  void add(const slot_table& slots, slot_t s, field_number f, const field_fact& fact, const blob& value,
           const blob& replaced);
  /// Copies the facts of slot `from` in this field to slot `to`, which is the newest one.
  void copy(const slot_table& slots, field_number f, slot_t from, slot_t to);

  /// If the facts of the field are packed, inserts their slots, live or not, and returns true.
  bool insert_if_packed(const slot_table& slots, pace pacing, field_number f, slot_set& out) const;
  /// Null: the field has no facts. Valid until the next reclaim(); may lack facts that are added later.
  std::shared_ptr<const column> find(std::optional<field_number> f) const;
  /// Some time before add(), so that its cache misses overlap with other work.
  void prefetch(std::string_view keyword) const { keywords_.prefetch(keyword); }
  const keyword_table& keywords() const { return keywords_; }
  keyword_text keyword(term_id id) const { return keywords_.text(id); }
  /// Returns term_dictionary::none if no field has this string.
  term_id find_keyword(std::string_view text) const { return keywords_.find(text); }
  /// Whether one of these slots, which are live, has a fact of this field.
  bool has_any(const slot_table& slots, field_number f, const slot_set& among) const;

  const column_orders& orders() const { return orders_; }
  void add_order(const order_name& name) { orders_.add(name); }
  /// As column_orders::advance().
  bool order_some(std::size_t work) { return !awaits_values() && orders_.advance(*this, work); }

  /// Removes the facts of deleted documents from a column; returns how many facts were examined.
  std::size_t reclaim(const slot_table& slots, field_number f);
  /// Call after all columns were reclaimed.
  void shrink() { keywords_.shrink(); }
  std::size_t limit() const { return packed_.size(); }
  std::uint64_t memory_bytes() const;

  // saved_columns.cpp: the slots in front of `end`.
  void write(index_writer& out, const slot_table& slots, slot_t end, const value_finder& value_of) const;
  void read(index_reader& in, const slot_table& slots, slot_t end);
  /// Of a keyword that refers to its document's value, only the place is saved. When the values are there
  /// again, call this for `most` keywords at a time, and neither filter nor reclaim() while
  /// awaits_values().
  void read_keywords_in_values(const slot_table& slots, const value_finder& value_of, std::size_t most);
  bool awaits_values() const { return !in_values_.empty(); }

private:
  struct keyword_in_value {
    field_number field;
    std::uint32_t fact; ///< its place in the column
    std::uint16_t offset;
    std::uint16_t size;
  };

  /// About half of what five empty columns take. Each use of packed facts reads them all.
  static constexpr std::size_t packed_bytes_max = 256;

  // field_storage.cpp
  /// Null: the facts are packed.
  column* unpacked(field_number f) const;
  /// Removes the facts of a field, and returns them.
  column take(field_number f);
  /// For a field without facts.
  void store(field_number f, column facts);
  void append(field_number f, const packed_fact& fact);
  slot_t slot_of(const keyword_in_value& keyword) const;
  /// Returns the former one.
  term_id replace(const keyword_in_value& keyword, term_id id);

  term_id read_keyword(index_reader& in, field_number f, std::size_t fact, std::vector<term_id>& by_code);

  paged_array<packed_facts> packed_; ///< by field number; empty for those in unpacked_
  absl::flat_hash_map<field_number, std::unique_ptr<column>> unpacked_;
  std::uint64_t fact_bytes_ = 0; ///< what the elements of both have allocated
  keyword_table keywords_;
  column_orders orders_;
  column_source source_;
  std::vector<keyword_in_value> in_values_;
};

} // namespace troupe::search
