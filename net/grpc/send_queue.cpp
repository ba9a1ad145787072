#include "net/grpc/send_queue.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace troupe::net {

void grpc_send_queue::push(part&& next) {
  bytes_ += next.bytes();
  memory_.used += next.charge();
  parts_.push_back(std::move(next));
}

void grpc_send_queue::push_message(std::vector<message_piece>&& pieces, std::uint32_t bytes) {
  std::optional begins{bytes};
  for (auto& piece : std::vector{std::move(pieces)})
    if (begins || piece.bytes() > 0) push({std::move(piece), nullptr, std::exchange(begins, std::nullopt)});
}

void grpc_send_queue::take(std::size_t count, std::string& out) {
  bytes_ -= count;
  while (count > 0) {
    const auto& next = parts_[first_];
    const auto size = next.begins.value_or(0);
    const std::array prefix{'\0', static_cast<char>(size >> 24), static_cast<char>(size >> 16),
                            static_cast<char>(size >> 8), static_cast<char>(size)};
    const std::array<std::string_view, 4> pieces{
        std::string_view{prefix.data(), next.begins ? prefix.size() : 0}, next.start.text,
        next.start.value.view(), next.rest ? std::string_view{*next.rest} : std::string_view{}};
    auto skipped = offset_;
    for (const auto piece : pieces) {
      const auto from = std::min(skipped, piece.size());
      const auto taken = piece.substr(from, count);
      skipped -= from;
      out += taken;
      count -= taken.size();
      offset_ += taken.size();
    }
    if (offset_ == next.bytes()) pop();
  }
}

void grpc_send_queue::pop() {
  // Assigning an empty string would keep the memory.
  const auto sent = std::move(parts_[first_++]);
  memory_.used -= sent.charge();
  offset_ = 0;
  if (2 * first_ < parts_.size()) return;
  parts_.erase(parts_.begin(), parts_.begin() + static_cast<std::ptrdiff_t>(std::exchange(first_, 0)));
  if (parts_.empty() && parts_.capacity() > 16) parts_.shrink_to_fit();
}

void grpc_send_queue::clear() {
  while (first_ < parts_.size())
    pop();
  bytes_ = 0;
}

} // namespace troupe::net
