#pragma once

// The documents of an engine: keys, their document numbers and their values.

#include "base/blob.hpp"
#include "command/key_ranges.hpp"
#include "search/documents/doc_set.hpp"
#include "search/documents/document.hpp"
#include "search/documents/pace.hpp"
#include "search/documents/paged_array.hpp"
#include "search/documents/text_hash.hpp"
#include "search/engine/corpus_row.hpp"

#include <absl/container/btree_set.h>
#include <absl/container/flat_hash_set.h>

#include <algorithm>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::search {

class corpus {
public:
  /// Refers to the corpus; valid until its next change.
  struct entry {
    std::string_view key;
    const blob& value;
    media_type type;
    revision_t mod_revision;
  };

  corpus() = default;
  // key_order points to the rows.
  corpus(const corpus&) = delete;
  corpus& operator=(const corpus&) = delete;

  /// Inserts or replaces; a key keeps its number.
  doc_id put(std::string_view key, blob value, media_type type, revision_t mod_revision);
  /// The same for the number that reserve() has returned.
  void put(doc_id d, blob value, media_type type, revision_t mod_revision);
  /// The number of a key, reserved until put() or release(). A key that has a number keeps it.
  doc_id reserve(std::string_view key);
  /// Prepares for so many documents in all.
  void make_room(std::size_t documents);
  /// Frees the number, whether the document is present or its number only reserved.
  void release(doc_id d);

  /// The number of a document that is present.
  std::optional<doc_id> find(std::string_view key) const;
  /// The number of a key, present or reserved.
  std::optional<doc_id> place_of(std::string_view key) const;
  /// Precondition: present or reserved.
  entry at(doc_id d) const {
    const auto& row = rows_[d];
    return {row.key(), row.value(), row.type(), row.mod_revision()};
  }
  bool contains(doc_id d) const { return d < rows_.size() && rows_[d].present(); }
  std::size_t size() const { return present_; }
  /// Larger than every number in use.
  std::size_t limit() const { return rows_.size(); }

  /// The numbers below this one ascend with their keys, so ties among them are broken without reading a key.
  doc_id in_key_order() const { return in_key_order_; }
  /// A measure of what there is to index: the bytes of texts and JSON values, and some for each document.
  std::uint64_t content_bytes() const { return content_bytes_; }
  /// The most since the last shrink().
  std::uint64_t content_peak() const { return content_peak_; }
  /// For a loaded index, of which the documents may never be put.
  void raise_content_peak(std::uint64_t bytes) { content_peak_ = std::max(content_peak_, bytes); }
  /// Frees what it can of the room of released numbers.
  void shrink();
  /// Without the values, which are shared.
  std::uint64_t memory_bytes() const;

  /// Returns true only if every key has this prefix. It may miss that while erased keys are not yet released.
  bool is_within(std::string_view prefix) const {
    return by_key_.empty() || (rows_[*by_key_.begin()].key().starts_with(prefix) &&
                               rows_[*by_key_.rbegin()].key().starts_with(prefix));
  }
  doc_set with_keys(const key_ranges& keys, const pace& pacing = {}) const;
  /// The first `most` of them, in the order of the keys.
  std::vector<doc_id> first_with_keys(const key_ranges& keys, std::size_t most) const;
  /// Calls use(doc_id) for each document that is present, in the order of the keys.
  template <class Use>
  void each(Use use) const {
    for (auto d : by_key_)
      if (rows_[d].present()) use(d);
  }
  /// The same from this key on, until use() returns false.
  template <class Use>
  void each_from(std::string_view key, Use use) const {
    for (auto at = by_key_.lower_bound(key); at != by_key_.end(); ++at)
      if (rows_[*at].present() && !use(*at)) return;
  }
  /// The same for the documents in a range of keys that are `among` these. Its time grows
  /// with their number, however many others lie between them.
  void each_among(const doc_set& among, const key_ranges::range& keys, const pace& pacing,
                  const std::function<bool(doc_id)>& use) const;

  /// The callback by which the indexes order documents of equal score. `self` is a corpus.
  static std::string_view key_of(const void* self, doc_id d) {
    return static_cast<const corpus*>(self)->at(d).key;
  }

private:
  struct key_order {
    using is_transparent = void;
    const paged_array<corpus_row>* rows;

    std::string_view key(doc_id d) const { return (*rows)[d].key(); }
    bool operator()(doc_id a, doc_id b) const { return key(a) < key(b); }
    bool operator()(doc_id a, std::string_view b) const { return key(a) < b; }
    bool operator()(std::string_view a, doc_id b) const { return a < key(b); }
  };

  struct key_hash : key_order {
    std::size_t operator()(doc_id d) const { return (*this)(key_order::key(d)); }
    std::size_t operator()(std::string_view key) const { return hash_of_text(key); }
  };
  struct key_equal : key_order {
    bool operator()(doc_id a, doc_id b) const { return a == b; }
    bool operator()(doc_id a, std::string_view b) const { return key(a) == b; }
  };

  paged_array<corpus_row> rows_;
  /// The same documents twice: a write looks for its key only, a search for a prefix needs their order.
  absl::flat_hash_set<doc_id, key_hash, key_equal> by_hash_{0, key_hash{{&rows_}}, key_equal{{&rows_}}};
  absl::btree_set<doc_id, key_order> by_key_{key_order{&rows_}};
  std::vector<doc_id> free_;
  std::size_t present_ = 0;
  doc_id in_key_order_ = 0;
  std::uint64_t key_bytes_ = 0; ///< what the rows have allocated
  std::uint64_t content_bytes_ = 0;
  std::uint64_t content_peak_ = 0;
};

} // namespace troupe::search
