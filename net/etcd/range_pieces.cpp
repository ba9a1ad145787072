#include "net/etcd/range_pieces.hpp"

#include "net/etcd/translation/values.hpp"

#include <google/protobuf/io/coded_stream.h>

#include <array>
#include <utility>

namespace troupe::net::etcd {

namespace {

using coded_output = google::protobuf::io::CodedOutputStream;

/// So that no string is moved whole when it grows, and memory is freed while the response is sent.
constexpr std::size_t piece_text_bytes = std::size_t{64} * 1024;

/// What precedes the bytes of a field whose number is below 16.
std::string field_head(int number, std::size_t bytes) {
  constexpr int length_delimited = 2;
  std::array<std::uint8_t, 11> head{static_cast<std::uint8_t>(number << 3 | length_delimited)};
  return {head.data(), coded_output::WriteVarint64ToArray(bytes, head.data() + 1)};
}

} // namespace

void range_pieces::add(const std::vector<key_value>& items) {
  pb::KeyValue without_value;
  for (const auto& item : items) {
    if (pieces_.empty() || !pieces_.back().value.empty() || pieces_.back().text.size() >= piece_text_bytes)
      charge_ += pieces_.emplace_back().charge();
    auto& piece = pieces_.back();
    bytes_ -= piece.bytes();
    charge_ -= piece.charge();
    fill(without_value, item, false);
    const auto value = item.value.view();
    const auto value_head = value.empty() ? "" : field_head(pb::KeyValue::kValueFieldNumber, value.size());
    piece.text += field_head(pb::RangeResponse::kKvsFieldNumber,
                             without_value.ByteSizeLong() + value_head.size() + value.size());
    without_value.AppendToString(&piece.text);
    piece.text += value_head;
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
