#include "search/model/safetensors.hpp"

#include "search/model/model_json.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>

namespace troupe::search {

namespace {

/// 0 for types other than floats.
std::size_t float_bytes(std::string_view type) {
  return type == "F32" ? 4 : type == "F16" || type == "BF16" ? 2 : 0;
}

constexpr std::uint32_t float_exponent_bits = 0x7f800000;

/// Has no branch, so that a loop of it is vectorised.
std::uint32_t widen_half(std::uint16_t half) {
  const std::uint32_t exponent = half >> 10U & 0x1fU;
  // A subnormal number is read with the exponent 1, and the leading bit that this implies is subtracted.
  const std::uint32_t subnormal = exponent == 0 ? ~0U : 0U;
  const std::uint32_t bits = ((half & 0x7fffU) << 13U) + (112U << 23U) + (subnormal & 1U << 23U);
  const float size = std::bit_cast<float>(bits) - std::bit_cast<float>(subnormal & 113U << 23U);
  return std::bit_cast<std::uint32_t>(size) | (exponent == 0x1f ? float_exponent_bits : 0U) |
         (half & 0x8000U) << 16U;
}

/// In blocks of a fixed size, which the compiler vectorises.
template <class Stored, class Widen>
bool read_floats(const char* from, std::span<float> out, Widen widen) {
  constexpr std::size_t block = 64;
  std::uint32_t largest = 0;
  const auto convert = [&](std::size_t at, std::size_t count) {
    std::array<Stored, block> stored{};
    std::array<std::uint32_t, block> bits{};
    std::memcpy(stored.data(), from + at * sizeof(Stored), count * sizeof(Stored));
    for (std::size_t i = 0; i < block; ++i) {
      bits[i] = widen(stored[i]);
      largest = std::max(largest, bits[i] & float_exponent_bits);
    }
    std::memcpy(out.data() + at, bits.data(), count * sizeof(float));
  };
  std::size_t at = 0;
  for (; at + block <= out.size(); at += block)
    convert(at, block);
  if (at < out.size()) convert(at, out.size() - at);
  return largest != float_exponent_bits;
}

std::optional<std::vector<std::uint64_t>> counts_in(const boost::json::value& list) {
  if (!list.is_array()) return std::nullopt;
  std::vector<std::uint64_t> counts;
  for (const auto& item : list.get_array()) {
    const auto count = json_count(item);
    if (!count) return std::nullopt;
    counts.push_back(*count);
  }
  return counts;
}

result<stored_tensor> parse_stored_tensor(const boost::json::value& entry, std::string_view data) {
  const auto type = json_text(json_at(entry, {"dtype"}));
  auto shape = counts_in(json_at(entry, {"shape"}));
  const auto offsets = counts_in(json_at(entry, {"data_offsets"}));
  if (type.empty() || !shape || !offsets || offsets->size() != 2 || offsets->front() > offsets->back())
    return error{errc::corrupt, "has no valid dtype, shape and data_offsets"};
  if (offsets->back() > data.size())
    return error{errc::corrupt, "ends after the end of the file, which is incomplete"};
  const auto bytes = data.substr(offsets->front(), offsets->back() - offsets->front());
  if (std::uint64_t size = float_bytes(type); size != 0) {
    bool overflows = false;
    for (const auto extent : *shape)
      overflows = __builtin_mul_overflow(size, extent, &size) || overflows;
    if (overflows || size != bytes.size())
      return error{errc::corrupt, "has another size than its shape says"};
  }
  return stored_tensor{std::string{type}, std::move(*shape), bytes};
}

} // namespace

bool stored_tensor::has_floats() const {
  return float_bytes(type) != 0;
}

bool stored_tensor::read(std::size_t first, std::span<float> out) const {
  const char* from = bytes.data() + first * float_bytes(type);
  if (type == "F32") return read_floats<std::uint32_t>(from, out, [](std::uint32_t bits) { return bits; });
  if (type == "F16")
    return read_floats<std::uint16_t>(from, out, [](std::uint16_t h) { return widen_half(h); });
  return read_floats<std::uint16_t>(from, out, [](std::uint16_t high) { return std::uint32_t{high} << 16U; });
}

result<stored_tensors> parse_safetensors(std::string_view bytes) {
  if (auto whole = check_not_lfs_pointer(bytes); !whole) return whole.error();
  std::uint64_t header_bytes = 0;
  if (bytes.size() <= sizeof header_bytes || bytes[sizeof header_bytes] != '{')
    return error{errc::corrupt, "is not in the safetensors format"};
  std::memcpy(&header_bytes, bytes.data(), sizeof header_bytes);
  bytes.remove_prefix(sizeof header_bytes);
  if (header_bytes > bytes.size()) return error{errc::corrupt, "is incomplete: it ends within its header"};
  const auto header = parse_model_json(bytes.substr(0, header_bytes));
  if (!header) return error{header.error().code, "its header " + header.error().detail};
  stored_tensors tensors;
  std::uint64_t taken = header_bytes;
  for (const auto& entry : header->as_object()) {
    if (entry.key() == "__metadata__") continue;
    auto tensor = parse_stored_tensor(entry.value(), bytes.substr(header_bytes));
    if (!tensor)
      return error{errc::corrupt, "the tensor " + json_shown(entry.key()) + " " + tensor.error().detail};
    taken += tensor->bytes.size();
    tensors.emplace(std::string{entry.key()}, std::move(*tensor));
  }
  // This also bounds the memory for a model by the size of its file.
  if (taken != bytes.size())
    return error{errc::corrupt, "is damaged: its tensors overlap, or do not fill it"};
  return tensors;
}

} // namespace troupe::search
