#pragma once

// One version of a key, and the memory pool for versions.

#include "base/blob.hpp"
#include "base/ids.hpp"
#include "command/transaction.hpp"
#include "storage/state/end_mark.hpp"

#include <cstdint>
#include <memory>
#include <vector>

namespace troupe::storage {

/// A value of a key, or a tombstone for its deletion. The versions of a key form a list from newest to
/// oldest. The size of 40 bytes matters in a key space of millions of keys.
class version {
public:
  version* older = nullptr;
  revision_t mod_revision;
  /// When the key was created; unused in a tombstone.
  revision_t create_revision;
  /// The value. In a tombstone: the key, which compaction needs to find the tombstone's place in the map.
  blob value;

  bool tombstone() const { return (packed_ & tombstone_bit) != 0; }
  /// Of a tombstone: the key's end had come; nobody deleted it.
  bool expired() const { return (packed_ & expired_bit) != 0; }
  media_type type() const { return static_cast<media_type>(packed_ & type_mask); }
  /// 1 for the first value since create_revision. 56 bits: enough for a thousand years at a million writes a
  /// second.
  std::uint64_t number() const { return packed_ >> 8; }
  /// When this value's key ends by itself.
  end_mark end() const;

  void set_tombstone(bool expired) {
    packed_ = (packed_ & wide_bit) | tombstone_bit | (expired ? expired_bit : 0);
  }
  void set_value(media_type type, std::uint64_t number) {
    packed_ = (packed_ & wide_bit) | number << 8 | static_cast<std::uint64_t>(type);
  }

private:
  friend class ending_version;
  friend class version_pool;

  static constexpr std::uint64_t type_mask = 0x0f;
  static constexpr std::uint64_t expired_bit = 0x20;
  static constexpr std::uint64_t wide_bit = 0x40; ///< it is an ending_version
  static constexpr std::uint64_t tombstone_bit = 0x80;
  std::uint64_t packed_ = tombstone_bit;
};
static_assert(sizeof(version) == 40);

/// A version with room for an end. Most keys have none, and pay nothing for it.
class ending_version : public version {
public:
  ending_version() { packed_ |= wide_bit; }
  /// Null if the version has no room for an end.
  static ending_version* of(version* v) {
    return v->packed_ & wide_bit ? static_cast<ending_version*>(v) : nullptr;
  }
  end_mark end;
};

inline end_mark version::end() const {
  return packed_ & wide_bit && !tombstone() ? static_cast<const ending_version*>(this)->end : end_mark{};
}

/// The version that a read at revision `at` sees; null if the key did not exist.
inline const version* visible(const version* v, revision_t at) {
  while (v && v->mod_revision > at)
    v = v->older;
  return v && !v->tombstone() ? v : nullptr;
}

/// Whether a version is the tombstone of a key that its own transaction created. It is no event.
inline bool ends_nothing(const version& v) {
  return v.tombstone() && (!v.older || v.older->tombstone());
}

inline key_value as_key_value(std::string_view key, const version& v, bool with_value = true) {
  return {std::string(key), with_value ? v.value : blob{},
          v.type(),         v.create_revision,
          v.mod_revision,   v.number(),
          v.end().lease()};
}

/// Allocates objects in slabs, without an allocator header for each, and reuses the last freed first. Slabs
/// are kept until the pool is destroyed. The destructor frees the slabs only; the owner must destroy every
/// object.
template <class T>
class slab_pool {
public:
  T* make() {
    if (!free_) grow();
    auto* cell = free_;
    free_ = cell->next;
    return ::new (static_cast<void*>(cell)) T;
  }
  void destroy(T* v) {
    v->~T();
    free_ = ::new (static_cast<void*>(v)) cell{free_};
  }
  bool was_used() const { return !slabs_.empty(); }

private:
  struct cell {
    cell* next;
  };
  struct alignas(T) room {
    std::byte bytes[sizeof(T)];
  };
  static constexpr std::size_t slab_size = 1024;

  void grow() {
    auto& slab = slabs_.emplace_back(std::make_unique_for_overwrite<room[]>(slab_size));
    for (std::size_t i = slab_size; i-- > 0;)
      free_ = ::new (static_cast<void*>(&slab[i])) cell{free_};
  }

  std::vector<std::unique_ptr<room[]>> slabs_;
  cell* free_ = nullptr;
};

class version_pool {
public:
  version* make() { return versions_.make(); }
  ending_version* make_ending() { return ending_.make(); }
  bool has_made_ending() const { return ending_.was_used(); }
  void destroy(version* v) {
    if (auto* ending = ending_version::of(v))
      ending_.destroy(ending);
    else
      versions_.destroy(v);
  }

private:
  slab_pool<version> versions_;
  slab_pool<ending_version> ending_;
};

} // namespace troupe::storage
