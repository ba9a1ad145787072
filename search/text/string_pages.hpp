#pragma once

// An append-only store for short strings, which lie one after the other in pages, each preceded by its
// length.

#include "base/assert.hpp"
#include "search/documents/allocation.hpp"
#include "search/documents/varint.hpp"

#include <string_view>

namespace troupe::search {

class string_pages {
public:
  static constexpr std::size_t string_bytes_max = 4'096;

  /// Position 0 has an empty string, and add() never returns it.
  string_pages() : pages_(1) { add({}); }

  /// Copies the text and returns its position, for at(). Preconditions: it has at most string_bytes_max
  /// bytes, and the store stays below 4 GiB.
  std::uint32_t add(std::string_view text) {
    const auto needed = text.size() + length_bytes_max;
    if (pages_.back().size() + needed > page_bytes) pages_.emplace_back();
    TROUPE_ASSERT(text.size() <= string_bytes_max && pages_.size() <= UINT32_MAX / page_bytes,
                  "there are at most 4 GiB of strings of at most 4 KiB");
    auto& page = pages_.back();
    const auto position = (pages_.size() - 1) * page_bytes + page.size();
    make_room(page, page.size() + needed, page_bytes);
    append_varint(page, text.size());
    page.insert(page.end(), text.begin(), text.end());
    text_bytes_ += text.size();
    return static_cast<std::uint32_t>(position);
  }
  /// Returns the string at this position, which is valid until the next add().
  std::string_view at(std::uint32_t position) const {
    const auto* bytes = pages_[position / page_bytes].data() + position % page_bytes;
    const auto size = *bytes < 0x80 ? *bytes++ : read_varint(bytes);
    return {reinterpret_cast<const char*>(bytes), size};
  }

  std::size_t text_bytes() const { return text_bytes_; }
  std::size_t memory_bytes() const {
    return capacity_bytes(pages_) + (pages_.size() - 1) * page_bytes + pages_.back().capacity();
  }

private:
  static constexpr std::size_t page_bytes = 8'192;
  static constexpr std::size_t length_bytes_max = 2;

  std::vector<std::vector<std::uint8_t>> pages_;
  std::size_t text_bytes_ = 0;
};

} // namespace troupe::search
