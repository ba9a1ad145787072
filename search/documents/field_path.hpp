#pragma once

#include "base/blob.hpp"

#include <concepts>
#include <string_view>

namespace troupe::search {

/// The name of a field within a value. Copies share its bytes, because an array may repeat a long name a
/// million times.
class field_path {
public:
  field_path() = default;
  template <std::convertible_to<std::string_view> Text>
  field_path(const Text& name) : bytes_(std::string_view{name}) {} // NOLINT(google-explicit-constructor)

  std::string_view view() const { return bytes_.view(); }
  bool empty() const { return bytes_.empty(); }

  friend bool operator==(const field_path& a, const field_path& b) { return a.bytes_ == b.bytes_; }
  friend bool operator==(const field_path& a, const std::convertible_to<std::string_view> auto& b) {
    return a.view() == b;
  }

private:
  blob bytes_;
};

} // namespace troupe::search
