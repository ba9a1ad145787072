#include "net/etcd/translation/json_messages.hpp"

#include "base/assert.hpp"
#include "formats/json/json.hpp"
#include "formats/json/text.hpp"
#include "net/etcd/translation/message_parts.hpp"

#include <absl/strings/ascii.h>
#include <absl/strings/numbers.h>
#include <boost/json/parser.hpp>
#include <google/protobuf/util/json_util.h>
#include <google/protobuf/util/type_resolver_util.h>

#include <memory>

namespace troupe::net::etcd {

namespace {

using google::protobuf::FieldDescriptor;
using google::protobuf::Message;

/// Enough for the deepest transaction, which takes three levels for each of its own.
constexpr std::size_t json_levels_max = 128;

/// Thrown while one object is read.
struct bad_json {
  std::string text;
};

[[noreturn]] void wrong_type(const FieldDescriptor& field, std::string_view expected) {
  throw bad_json{"the field " + field.name() + " must be " + std::string{expected}};
}

/// Only the standard alphabet, with padding. Line breaks are skipped, since `base64` writes them.
std::string bytes_of(std::string text) {
  std::erase_if(text, [](char c) { return c == '\n' || c == '\r'; });
  const auto is_digit = [](char c) {
    return absl::ascii_isalnum(static_cast<unsigned char>(c)) || c == '+' || c == '/';
  };
  const auto digits = static_cast<std::size_t>(std::ranges::find_if_not(text, is_digit) - text.begin());
  const auto padding = std::string_view{text}.substr(digits);
  const bool complete = text.size() % 4 == 0 && (padding.empty() || padding == "=" || padding == "==");
  if (auto bytes = complete ? from_base64(text) : std::nullopt) return *std::move(bytes);
  throw bad_json{"illegal base64 data at input byte " +
                 std::to_string(padding.empty() ? digits / 4 * 4 : digits)};
}

std::string text_of(const boost::json::value& value, const FieldDescriptor& field) {
  if (!value.is_string())
    wrong_type(field, field.type() == FieldDescriptor::TYPE_BYTES ? "base64" : "a string");
  std::string text{value.get_string().data(), value.get_string().size()};
  return field.type() == FieldDescriptor::TYPE_BYTES ? bytes_of(std::move(text)) : text;
}

template <class Integer>
Integer integer_of(const boost::json::value& value, const FieldDescriptor& field) {
  Integer number = 0;
  if (const auto* text = value.if_string()) {
    if (absl::SimpleAtoi({text->data(), text->size()}, &number)) return number;
  } else {
    boost::json::error_code inexact;
    number = value.to_number<Integer>(inexact);
    if (!inexact) return number;
  }
  wrong_type(field, "a whole number of " + std::to_string(8 * sizeof(Integer)) + " bits");
}

int enum_of(const boost::json::value& value, const FieldDescriptor& field) {
  if (!value.is_string()) return integer_of<int>(value, field);
  const auto name = text_of(value, field);
  if (const auto* known = field.enum_type()->FindValueByName(name)) return known->number();
  throw bad_json{"unknown value \"" + name.substr(0, valid_utf8_prefix(name.substr(0, 64))) + "\" for enum " +
                 field.file()->package() + "." + field.enum_type()->containing_type()->name() + "_" +
                 field.enum_type()->name()};
}

void read_object(const boost::json::object& object, Message& into, std::size_t& parts);

/// Only messages and enums are repeated in requests.
void read_field(const boost::json::value& value, const FieldDescriptor& field, Message& into,
                std::size_t& parts) {
  const auto& set = *into.GetReflection();
  switch (field.cpp_type()) {
  case FieldDescriptor::CPPTYPE_MESSAGE:
    if (!value.is_object()) wrong_type(field, "an object");
    if (++parts > message_parts_max)
      throw bad_json{"a request may have " + std::to_string(message_parts_max) + " objects"};
    return read_object(
        value.get_object(),
        field.is_repeated() ? *set.AddMessage(&into, &field) : *set.MutableMessage(&into, &field), parts);
  case FieldDescriptor::CPPTYPE_ENUM:
    if (field.is_repeated()) return set.AddEnumValue(&into, &field, enum_of(value, field));
    return set.SetEnumValue(&into, &field, enum_of(value, field));
  case FieldDescriptor::CPPTYPE_STRING: return set.SetString(&into, &field, text_of(value, field));
  case FieldDescriptor::CPPTYPE_INT64:
    return set.SetInt64(&into, &field, integer_of<std::int64_t>(value, field));
  case FieldDescriptor::CPPTYPE_UINT64:
    return set.SetUInt64(&into, &field, integer_of<std::uint64_t>(value, field));
  case FieldDescriptor::CPPTYPE_BOOL:
    if (!value.is_bool()) wrong_type(field, "true or false");
    return set.SetBool(&into, &field, value.get_bool());
  default: TROUPE_ASSERT(false, "no request has a field of another type");
  }
}

void read_object(const boost::json::object& object, Message& into, std::size_t& parts) {
  const auto& type = *into.GetDescriptor();
  for (int i = 0; i < type.field_count(); ++i) {
    const auto& field = *type.field(i);
    const auto* value = object.if_contains(field.name());
    if (!value) value = object.if_contains(field.json_name());
    if (!value || value->is_null()) continue;
    if (!field.is_repeated()) {
      read_field(*value, field, into, parts);
      continue;
    }
    if (!value->is_array()) wrong_type(field, "an array");
    for (const auto& element : value->get_array())
      read_field(element, field, into, parts);
  }
}

/// Reads the object at `offset`, and moves that behind it.
std::string read_message(std::string_view body, std::size_t& offset, const Message& type) {
  boost::json::parse_options options;
  options.max_depth = json_levels_max;
  boost::json::parser parser{{}, options};
  boost::json::error_code failure;
  offset += parser.write_some(body.data() + offset, body.size() - offset, failure);
  if (failure == boost::json::error::incomplete) throw bad_json{"unexpected EOF"};
  if (failure == boost::json::error::too_deep || failure == boost::json::error::exponent_overflow)
    throw bad_json{"the JSON exceeds a limit at " + describe_position(body, offset) + ": " +
                   failure.message()};
  if (failure)
    throw bad_json{"not valid JSON at " + describe_position(body, offset) + ": " + failure.message()};
  const auto value = parser.release();
  const std::unique_ptr<Message> message{type.New()};
  std::size_t parts = 0;
  if (value.is_object())
    read_object(value.get_object(), *message, parts);
  else if (!value.is_null())
    throw bad_json{"a request must be a JSON object"};
  return message->SerializeAsString();
}

} // namespace

result<std::vector<std::string>> read_json_messages(std::string_view body, const Message& type) try {
  body = without_byte_order_mark(body);
  std::vector<std::string> messages;
  for (std::size_t offset = 0; body.find_first_not_of(" \t\r\n", offset) != std::string_view::npos;) {
    if (messages.size() == json_messages_max)
      return error{errc::too_large, "a body may have " + std::to_string(json_messages_max) + " requests"};
    messages.push_back(read_message(body, offset, type));
  }
  return messages;
} catch (bad_json& bad) {
  return error{errc::invalid_argument, std::move(bad.text)};
}

result<std::string> json_of_message(const std::string& encoded, const Message& type) {
  namespace util = google::protobuf::util;
  static const std::unique_ptr<util::TypeResolver> resolver{
      util::NewTypeResolverForDescriptorPool("etcd", google::protobuf::DescriptorPool::generated_pool())};
  util::JsonPrintOptions options;
  options.preserve_proto_field_names = true;
  std::string json;
  const auto done =
      util::BinaryToJsonString(resolver.get(), "etcd/" + type.GetTypeName(), encoded, &json, options);
  if (!done.ok()) return error{errc::invalid_argument, "the response has no JSON form: " + done.ToString()};
  return json;
}

} // namespace troupe::net::etcd
