#pragma once

// Writes JSON without blanks, and sets its commas and brackets:
//
//   json_object([&](json_writer& out) {
//     out.add("revision", 7).add("tags", tags);
//     out.objects("items", items, [&](const item& one) { out.add("key", json_bytes{one.key}); });
//   });

#include "formats/json/text.hpp"

#include <concepts>
#include <functional>
#include <ranges>
#include <utility>

namespace troupe::net {

/// A key, as append_json_bytes() writes it.
struct json_bytes {
  std::string_view bytes;
};
/// A stored value, as append_json_value() writes it.
struct json_stored {
  std::string_view bytes;
  media_type type;
};
/// Is JSON already.
struct json_raw {
  std::string_view text;
};

/// The name of a member. A literal must need no escapes; all other names get them.
struct json_name {
  template <std::size_t Size>
  json_name(const char (&literal)[Size]) : text(literal, Size - 1), is_literal(true) {}
  json_name(const std::string& any) : text(any) {}

  std::string_view text;
  bool is_literal = false;
};

/// null in place of an empty text or of 0.
template <class T>
std::optional<T> or_null(T value) {
  return value == T{} ? std::nullopt : std::optional{std::move(value)};
}

class json_writer {
public:
  /// Appends one value to `out`.
  explicit json_writer(std::string& out) : out_(out) {}

  /// An element. Takes the types above, booleans, numbers, texts, nullptr, and optionals and ranges of these.
  template <class T>
  json_writer& add(const T& value) {
    if constexpr (requires { value.has_value(); }) {
      return value ? add(*value) : add(nullptr);
    } else if constexpr (std::ranges::range<T> && !std::convertible_to<T, std::string_view>) {
      array([&] {
        for (const auto& one : value)
          add(one);
      });
    } else {
      separate();
      write(value);
    }
    return *this;
  }
  /// A member.
  template <class T>
  json_writer& add(json_name name, const T& value) {
    return member(name).add(value);
  }
  /// Begins a member; its value has to follow.
  json_writer& member(json_name name);

  /// fill() adds the members or elements.
  template <class Fill>
  void object(Fill fill) {
    nest('{', fill, '}');
  }
  template <class Fill>
  void array(Fill fill) {
    nest('[', fill, ']');
  }
  /// A member with an array of objects; fill(item) adds the members of each.
  template <class Items, class Fill>
  void objects(json_name name, const Items& items, Fill fill) {
    member(name).array([&] {
      for (const auto& one : items)
        object([&] { fill(one); });
    });
  }

private:
  void separate() {
    if (std::exchange(needs_comma_, true)) out_ += ',';
  }
  template <class Fill>
  void nest(char open, Fill& fill, char close) {
    separate();
    out_ += open;
    needs_comma_ = false;
    fill();
    out_ += close;
    needs_comma_ = true;
  }

  void write(std::nullptr_t) { out_ += "null"; }
  void write(std::same_as<bool> auto truth) { out_ += truth ? "true" : "false"; }
  void write(std::signed_integral auto number) { append_number(out_, std::int64_t{number}); }
  template <std::unsigned_integral T>
  requires(!std::same_as<T, bool>) void write(T number) { append_number(out_, std::uint64_t{number}); }
  void write(std::floating_point auto number) { append_number(out_, number); }
  void write(std::string_view text) { append_json_text(out_, text); }
  void write(json_bytes key) { append_json_bytes(out_, key.bytes); }
  void write(json_stored value) { append_json_value(out_, value.bytes, value.type); }
  void write(json_raw json) { out_ += json.text; }

  std::string& out_;
  bool needs_comma_ = false;
};

/// Adds members to the object that is open.
using json_members = std::function<void(json_writer&)>;

/// Appends an object, to which fill(json_writer&) adds the members.
template <class Fill>
void append_json_object(std::string& text, Fill fill) {
  json_writer out{text};
  out.object([&] { fill(out); });
}
template <class Fill>
std::string json_object(Fill fill) {
  std::string text;
  text.reserve(127); // enough for the answers to most writes
  append_json_object(text, fill);
  return text;
}

} // namespace troupe::net
