#include "net/etcd/range_pieces.hpp"

#include "net/etcd/translation/key_value_field.hpp"

#include <utility>

namespace troupe::net::etcd {

namespace {

/// So that no string is moved whole when it grows, and memory is freed while the response is sent.
constexpr std::size_t piece_text_bytes = std::size_t{64} * 1024;

} // namespace

void range_pieces::add(const std::vector<key_value>& items) {
  key_value_field field;
  for (const auto& item : items) {
    if (pieces_.empty() || !pieces_.back().value.empty() || pieces_.back().text.size() >= piece_text_bytes)
      charge_ += pieces_.emplace_back().charge();
    auto& piece = pieces_.back();
    bytes_ -= piece.bytes();
    charge_ -= piece.charge();
    field.append_head(piece.text, etcdserverpb::RangeResponse::kKvsFieldNumber, item);
    const auto value = item.value.view();
    if (value.size() < shared_value_bytes_min)
      piece.text += value;
    else
      piece.value = item.value;
    bytes_ += piece.bytes();
    charge_ += piece.charge();
  }
}

std::vector<message_piece> range_pieces::take(std::string head) {
  pieces_.insert(pieces_.begin(), {std::move(head)});
  bytes_ = charge_ = 0;
  return std::exchange(pieces_, {});
}

} // namespace troupe::net::etcd
