#pragma once

// UUIDs as 16 bytes, and the text of a keyword, which may have been kept that way.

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

  /// Returns nothing unless the text has the usual form with hyphens, and letters of one case.
  static std::optional<packed_uuid> of(std::string_view text);
  void write(std::array<char, text_bytes>& out) const;
};

/// Refers to a text, or holds that of a UUID. So view() is valid only as long as this object.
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
