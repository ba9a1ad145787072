#include "search/text/columns/keyword_text.hpp"

namespace troupe::search {

namespace {

/// Says where the two digits of each byte are in the text.
constexpr std::array<std::uint8_t, 16> uuid_digits_at{0,  2,  4,  6,  9,  11, 14, 16,
                                                      19, 21, 24, 26, 28, 30, 32, 34};

} // namespace

std::optional<packed_uuid> packed_uuid::of(std::string_view text) {
  if (text.size() != text_bytes || text[8] != '-') return std::nullopt;
  const auto digit = [&](std::size_t at) {
    const auto c = static_cast<unsigned char>(text[at]);
    return (c + (c > '9' ? 9U : 0U)) % 16;
  };
  packed_uuid packed;
  for (std::size_t i = 0; i < packed.bytes.size(); ++i)
    packed.bytes[i] =
        static_cast<std::uint8_t>(digit(uuid_digits_at[i]) * 16 + digit(uuid_digits_at[i] + 1U));
  // Any other text comes back changed.
  for (const bool is_upper_case : {false, true}) {
    packed.is_upper_case = is_upper_case;
    if (keyword_text{packed} == text) return packed;
  }
  return std::nullopt;
}

void packed_uuid::write(std::array<char, text_bytes>& out) const {
  const std::string_view digits = is_upper_case ? "0123456789ABCDEF" : "0123456789abcdef";
  out.fill('-');
  for (std::size_t i = 0; i < bytes.size(); ++i) {
    out[uuid_digits_at[i]] = digits[bytes[i] / 16];
    out[uuid_digits_at[i] + 1U] = digits[bytes[i] % 16];
  }
}

} // namespace troupe::search
