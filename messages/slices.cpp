#include "messages/slices.hpp"

#include "base/archive.hpp"

#include <cstdint>
#include <utility>

namespace troupe {

namespace {

constexpr char slice_mark = '\xff';
constexpr std::size_t slice_header_bytes = 1 + 2 * sizeof(std::uint32_t);

} // namespace

std::string encode_slice(std::string_view whole, std::size_t offset, std::size_t bytes) {
  std::string out;
  out.reserve(slice_header_bytes + bytes);
  out.push_back(slice_mark);
  encode_to(out, static_cast<std::uint32_t>(whole.size()));
  encode_to(out, static_cast<std::uint32_t>(offset));
  out.append(whole.substr(offset, bytes));
  return out;
}

bool is_slice(std::string_view payload) {
  return payload.starts_with(slice_mark);
}

result<std::optional<std::string>> slice_joiner::add(std::string_view payload, std::size_t bytes_max) {
  if (!is_slice(payload) || payload.size() <= slice_header_bytes)
    return error{errc::corrupt, "a slice without content"};
  std::uint32_t total = 0;
  std::uint32_t offset = 0;
  input_archive{payload.substr(1)} >> total >> offset;
  const auto slice = payload.substr(slice_header_bytes);
  if (total > bytes_max)
    return error{errc::corrupt, "a slice of a message of " + std::to_string(total) + " bytes; the limit is " +
                                    std::to_string(bytes_max)};
  if (offset + slice.size() > total) return error{errc::corrupt, "a slice beyond the end of its message"};
  if (offset == 0) {
    joined_.clear();
    joined_.reserve(total);
    total_ = total;
  } else if (offset != joined_.size() || total != total_) {
    *this = {};
    return std::optional<std::string>{};
  }
  joined_.append(slice);
  if (joined_.size() < total_) return std::optional<std::string>{};
  return std::optional<std::string>{std::exchange(joined_, {})};
}

} // namespace troupe
