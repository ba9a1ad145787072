#pragma once

// Reads query_members and document_members of [embedding]. A header, so that toml++ is compiled only once.

#include "config/config.hpp"
#include "config/toml.hpp"
#include "config/toml_text.hpp"

#include <charconv>
#include <cmath>

namespace troupe::config {

/// A value on one line, with `sign` after each name. False: JSON has no such value, or it is too deep.
inline bool append_inline(std::string& out, const toml::node& node, std::string_view sign,
                          std::size_t depth = 0) {
  bool fits = true;
  const auto add = [&, first = out.size() + 1](const std::string& name, const toml::node& inner) {
    out += (out.size() == first ? "" : ", ") + name;
    fits = fits && depth < request_members::depth_max && append_inline(out, inner, sign, depth + 1);
  };
  if (const auto* table = node.as_table()) {
    out += '{';
    for (const auto& [name, inner] : *table)
      add(toml_text(name.str()).append(sign), inner);
    out += '}';
  } else if (const auto* list = node.as_array()) {
    out += '[';
    for (const auto& inner : *list)
      add("", inner);
    out += ']';
  } else if (const auto* real = node.as_floating_point(); real && std::isfinite(real->get())) {
    char digits[32];
    out.append(digits,
               std::to_chars(digits, std::end(digits), real->get(), std::chars_format::scientific).ptr);
  } else if (const auto* whole = node.as_integer()) {
    out += std::to_string(whole->get());
  } else if (const auto* truth = node.as_boolean()) {
    out += truth->get() ? "true" : "false";
  } else if (const auto* text = node.as_string()) {
    out += toml_text(text->get());
  } else {
    return false;
  }
  return fits;
}

inline result<request_members> parse_request_members(const toml::node& value) {
  const auto refuse = [](const std::string& why) { return error{errc::invalid_argument, why}; };
  const auto* table = value.as_table();
  if (table == nullptr) return refuse("is no table; write one such as { input_type = \"query\" }");
  if (table->contains("model") || table->contains("input") || table->contains("dimensions"))
    return refuse(
        "may not have model, input or dimensions; the node sends them, by name and send_dimensions");
  if ((*table)["encoding_format"] == "base64")
    return refuse("asks for base64, but the node reads lists of numbers");
  request_members out{"", ""};
  if (!append_inline(out.json, value, ": ") || !append_inline(out.toml, value, " = "))
    return refuse("has a date, a time, inf or nan, or more than " +
                  std::to_string(request_members::depth_max) + " levels");
  if (out.json.size() > request_members::bytes_max)
    return refuse("is longer than " + std::to_string(request_members::bytes_max) + " bytes");
  return out;
}

} // namespace troupe::config
