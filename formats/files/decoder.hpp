#pragma once

// Converts text to UTF-8, piece by piece.

#include "base/result.hpp"

#include <array>
#include <memory>
#include <string>
#include <string_view>

struct UConverter;

namespace troupe::files {

/// Never replaces or skips a byte.
class decoder {
public:
  /// Of UTF-8.
  decoder() = default;
  /// `name`: one that ICU knows. Latin-1 is read as windows-1252, as browsers do: files so labelled have
  /// its euro sign and quotes, where Latin-1 has control characters.
  static result<decoder> open(const std::string& name);
  /// The name of the encoding whose byte order mark these first bytes of a file have, or else an empty view.
  static std::string_view marked_encoding(std::string_view head);

  const std::string& name() const { return name_; }
  bool is_utf8() const { return !converter_; }

  /// Moves text from `bytes` to the end of `text`; an incomplete character waits for the next call, unless
  /// this is the `last`. False at bytes that are not of the encoding, after the text before them.
  bool decode(std::string& bytes, bool last, std::string& text);

private:
  struct closer {
    void operator()(UConverter* converter) const;
  };
  /// ICU converts by way of UTF-16, which waits here between two calls.
  struct pivot {
    std::array<char16_t, 1'024> units{};
    char16_t* source = units.data();
    char16_t* target = units.data();
  };

  bool convert(std::string_view bytes, bool last, std::string& text);

  std::string name_ = "UTF-8";
  std::unique_ptr<UConverter, closer> converter_;
  std::unique_ptr<UConverter, closer> utf8_;
  std::unique_ptr<pivot> pivot_;
};

} // namespace troupe::files
