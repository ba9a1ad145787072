#pragma once

// Packs UUIDs into 16 bytes, and gives access to the text of a keyword whether it is packed or not.

#include <array>
#include <compare>
#include <cstdint>
#include <optional>
#include <string_view>

namespace troupe::search {

struct packed_uuid {
  static constexpr std::size_t text_bytes = 36;

  std::array<std::uint8_t, 16> bytes{};
  bool is_upper_case = false;

  /// Packs the text of a UUID. Returns nothing unless it has the usual form with hyphens, and letters of one
  /// case.
  static std::optional<packed_uuid> of(std::string_view text);
  /// Writes the text from which it was packed.
  void write(std::array<char, text_bytes>& out) const;
};

/// Points to a text that is stored elsewhere, or holds the unpacked text of a UUID. So view() is valid only
/// as long as this object lives.
class keyword_text {
public:
  explicit keyword_text(std::string_view text) : size_(text.size()), elsewhere_(text.data()) {}
  explicit keyword_text(const packed_uuid& uuid) : size_(own_.size()) { uuid.write(own_); }

  std::string_view view() const { return {elsewhere_ != nullptr ? elsewhere_ : own_.data(), size_}; }

  friend bool operator==(const keyword_text& a, std::string_view b) { return a.view() == b; }
  friend std::strong_ordering operator<=>(const keyword_text& a, const keyword_text& b) {
    return a.view() <=> b.view();
  }

private:
  std::array<char, packed_uuid::text_bytes> own_{};
  std::size_t size_;
  const char* elsewhere_ = nullptr;
};

} // namespace troupe::search
