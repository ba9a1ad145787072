#include "net/etcd/translation/message_parts.hpp"

#include <google/protobuf/io/coded_stream.h>

namespace troupe::net::etcd {

namespace {

using google::protobuf::Descriptor;
using google::protobuf::FieldDescriptor;
using google::protobuf::io::CodedInputStream;

enum class wire_type : std::uint8_t { varint = 0, fixed64 = 1, with_length = 2, fixed32 = 5 };

/// False: the counting is over.
bool count_fields(CodedInputStream& in, const Descriptor& type, std::size_t& parts) {
  while (const auto tag = in.ReadTag()) {
    const auto* field = type.FindFieldByNumber(static_cast<int>(tag >> 3));
    const auto wire = static_cast<wire_type>(tag & 7);
    // A known field of another wire type is kept as an unknown one.
    const bool is_text = field && field->cpp_type() == FieldDescriptor::CPPTYPE_STRING;
    const auto* nested = field ? field->message_type() : nullptr;
    const bool is_plain = field && !nested && wire == (is_text ? wire_type::with_length : wire_type::varint);
    if (!is_plain && ++parts > message_parts_max) return false;
    std::uint64_t number = 0;
    if ((wire == wire_type::varint || wire == wire_type::with_length) && !in.ReadVarint64(&number))
      return false;
    if (wire == wire_type::fixed64 && !in.Skip(8)) return false;
    if (wire == wire_type::fixed32 && !in.Skip(4)) return false;
    if (wire != wire_type::with_length) continue;
    if (number > INT32_MAX) return false;
    if (!nested) {
      if (!in.Skip(static_cast<int>(number))) return false;
      continue;
    }
    const auto [outer, depth_left] = in.IncrementRecursionDepthAndPushLimit(static_cast<int>(number));
    if (depth_left < 0 || !count_fields(in, *nested, parts) || !in.DecrementRecursionDepthAndPopLimit(outer))
      return false;
  }
  return true;
}

} // namespace

std::size_t count_parts(std::string_view bytes, const Descriptor& type) {
  CodedInputStream in{reinterpret_cast<const std::uint8_t*>(bytes.data()), static_cast<int>(bytes.size())};
  std::size_t parts = 0;
  count_fields(in, type, parts);
  return parts;
}

} // namespace troupe::net::etcd
