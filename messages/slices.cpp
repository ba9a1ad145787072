#include "messages/slices.hpp"

#include <utility>

namespace troupe {

namespace {

constexpr char slice_mark = '\xff';
constexpr std::size_t slice_number_bytes = 4;
constexpr std::size_t slice_header_bytes = 1 + 2 * slice_number_bytes;

void append_slice_number(std::string& out, std::size_t number) {
  for (std::size_t i = 0; i < slice_number_bytes; ++i)
    out.push_back(static_cast<char>((number >> (8 * i)) & 0xffU));
}

std::size_t slice_number_at(std::string_view bytes, std::size_t offset) {
  std::size_t number = 0;
  for (std::size_t i = 0; i < slice_number_bytes; ++i)
    number |= std::size_t{static_cast<unsigned char>(bytes[offset + i])} << (8 * i);
  return number;
}

} // namespace

std::string encode_slice(std::string_view whole, std::size_t offset, std::size_t bytes) {
  std::string out;
  out.reserve(slice_header_bytes + bytes);
  out.push_back(slice_mark);
  append_slice_number(out, whole.size());
  append_slice_number(out, offset);
  out.append(whole.substr(offset, bytes));
  return out;
}

bool is_slice(std::string_view payload) {
  return payload.starts_with(slice_mark);
}

result<std::optional<std::string>> slice_joiner::add(std::string_view payload, std::size_t bytes_max) {
  if (!is_slice(payload) || payload.size() <= slice_header_bytes)
    return error{errc::corrupt, "a slice without content"};
  const auto total = slice_number_at(payload, 1);
  const auto offset = slice_number_at(payload, 1 + slice_number_bytes);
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
