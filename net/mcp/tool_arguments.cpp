#include "net/mcp/tool_arguments.hpp"

#include "formats/json/json.hpp"
#include "formats/json/parts.hpp"
#include "formats/json/text.hpp"

namespace troupe::net {

namespace {

bool has_json_string(std::string_view array, std::string_view text) {
  bool found = false;
  each_json_part(array, [&](auto&, std::string_view one) { found = found || unescaped(one) == text; });
  return found;
}

/// What the value must be, if it is not.
std::string violation_of(std::string_view value, std::string_view schema) {
  if (const auto choices = json_member(schema, "anyOf"); !choices.empty()) {
    std::string all;
    bool fits = false;
    each_json_part(choices, [&](auto&, std::string_view choice) {
      const auto must = violation_of(value, choice);
      fits = fits || must.empty();
      all.append(all.empty() ? "" : " or ").append(must);
    });
    return fits ? std::string{} : all;
  }
  const auto type = json_string_member(schema, "type");
  if (type == "string" && !value.starts_with('"')) return "a string";
  if (type == "object" && !value.starts_with('{')) return "an object";
  if (type == "array" && !value.starts_with('[')) return "an array";
  if (type == "boolean" && value != "true" && value != "false") return "true or false";
  if (const auto choices = json_member(schema, "enum");
      !choices.empty() && !has_json_string(choices, unescaped(value)))
    return "one of " + std::string{choices};
  if (type != "integer") return {};
  const auto number = parse_u64(without_zero_fraction(value));
  const auto least = json_member(schema, "minimum");
  const auto most = json_member(schema, "maximum");
  if (number && number >= parse_u64(least) && number <= parse_u64(most).value_or(UINT64_MAX)) return {};
  return "a whole number from " + std::string{least} + (most.empty() ? " on" : " to " + std::string{most});
}

/// Some clients send every argument as a string, and others send a query of digits as a number. That is
/// unambiguous where the schema allows no string, or only strings.
std::string in_type_of(std::string_view schema, std::string_view value) {
  const auto type = json_string_member(schema, "type");
  if (type == "string" && is_json_number(value)) return '"' + std::string{value} + '"';
  if (type == "string" || !value.starts_with('"') || violation_of(value, schema).empty())
    return std::string{value};
  const auto inner = unescaped(value);
  return check_json(inner, json_depth_any) ? compact_json(inner) : std::string{value};
}

} // namespace

result<tool_arguments> tool_arguments::read(std::string_view written, std::string_view schema) {
  const auto given = in_type_of(schema, written);
  const auto properties = json_member(schema, "properties");
  const auto required = json_member(schema, "required");
  tool_arguments out;
  std::string wrong;
  if (!given.empty() && given != "null" && !given.starts_with('{')) wrong = "arguments must be an object";
  std::size_t count = 0;
  each_json_part(given, [&](const std::string& name, std::string_view sent) {
    if (!wrong.empty()) return;
    const auto property = json_member(properties, name);
    const auto value = in_type_of(property, sent);
    if (property.empty()) {
      wrong = "there is no argument \"" + std::string{cut_utf8(name, 100)} + "\"; the arguments are";
      each_json_part(properties, [&](const std::string& known, auto) {
        wrong.append(count++ == 0 ? " " : ", ").append(known);
      });
    } else if (out.values_.contains(name)) {
      wrong = name + " is given twice";
    } else if (!has_json_string(required, name) && (value == "null" || value == R"("")")) {
      out.values_[name];
    } else if (const auto must = violation_of(value, property); !must.empty()) {
      wrong = name + " must be " + must;
      if (const auto advice = json_string_member(property, "description")) wrong += ". " + *advice;
    } else {
      out.values_[name] = value;
    }
  });
  each_json_part(properties, [&](const std::string& name, std::string_view property) {
    auto& value = out.values_[name];
    if (value.empty()) value = json_member(property, "default");
    if (value.empty() && wrong.empty() && has_json_string(required, name)) wrong = name + " is required";
  });
  if (!wrong.empty()) return error{errc::invalid_argument, wrong};
  return out;
}

std::string_view tool_arguments::json(std::string_view name) const {
  const auto found = values_.find(name);
  return found == values_.end() ? std::string_view{} : found->second;
}

std::optional<std::string> tool_arguments::text(std::string_view name) const {
  const auto value = json(name);
  return value.empty() ? std::nullopt : std::optional{json_as_text(value)};
}

std::optional<std::uint64_t> tool_arguments::number(std::string_view name) const {
  return parse_u64(without_zero_fraction(json(name)));
}

} // namespace troupe::net
