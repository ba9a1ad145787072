#include "net/etcd/translation/key_value_field.hpp"

#include "net/etcd/translation/values.hpp"

#include <google/protobuf/io/coded_stream.h>

#include <array>

namespace troupe::net::etcd {

void append_field_head(std::string& out, int number, std::size_t bytes) {
  constexpr int length_delimited = 2;
  std::array<std::uint8_t, 11> head{static_cast<std::uint8_t>(number << 3 | length_delimited)};
  const auto* end = google::protobuf::io::CodedOutputStream::WriteVarint64ToArray(bytes, head.data() + 1);
  out.append(reinterpret_cast<const char*>(head.data()), static_cast<std::size_t>(end - head.data()));
}

void key_value_field::append_head(std::string& out, int number, const key_value& item) {
  fill(without_value_, item, false);
  value_head_.clear();
  if (!item.value.empty()) append_field_head(value_head_, pb::KeyValue::kValueFieldNumber, item.value.size());
  append_field_head(out, number, without_value_.ByteSizeLong() + value_head_.size() + item.value.size());
  without_value_.AppendToString(&out);
  out += value_head_;
}

} // namespace troupe::net::etcd
