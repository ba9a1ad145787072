#pragma once

// The scanner for JSON whose bytes have to stay as they are. What it accepts and returns is an apply rule, of
// patches and of embedded texts. So no library decides it, whose version could differ between nodes.

#include "base/json_number.hpp"
#include "base/utf8.hpp"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <string>
#include <string_view>

namespace troupe {

/// Passes over JSON (RFC 8259) and returns the bytes it passed. After a mistake it is at the end.
class json_cursor {
public:
  explicit json_cursor(std::string_view text) : text_(text) {}

  /// Whether all of the text was passed without a mistake.
  bool finish() {
    blanks();
    return !failed_ && at_ == text_.size() && is_utf8(text_);
  }
  void fail() {
    if (!failed_) mistake_ = at_;
    failed_ = true;
    at_ = text_.size();
  }
  bool failed() const { return failed_; }
  /// After a mistake: where it was noticed; in a string, where its character or escape begins.
  std::size_t mistake() const { return mistake_; }
  std::size_t place() const { return at_; }
  std::string_view since(std::size_t begin) const { return text_.substr(begin, at_ - begin); }
  std::string_view rest() const { return text_.substr(at_); }
  /// Passes over so many bytes of rest(), unchecked.
  std::string_view skip(std::size_t bytes) {
    at_ += bytes;
    return since(at_ - bytes);
  }
  bool sees(char c) const { return at_ < text_.size() && text_[at_] == c; }
  bool take(char c) {
    if (!sees(c)) return false;
    ++at_;
    return true;
  }
  void expect(char c) {
    if (!take(c)) fail();
  }
  std::string_view blanks() {
    return run_of([](char c) { return c == ' ' || c == '\n' || c == '\r' || c == '\t'; });
  }

  /// Passes over an array or object, and calls read() at each element or name. That passes over it and its
  /// value, or returns false to stop there. Returns whether the end was reached.
  template <class Read>
  bool elements(Read read) {
    const char closer = sees('{') ? '}' : ']';
    expect(closer == '}' ? '{' : '[');
    blanks();
    if (take(closer)) return true;
    do {
      blanks();
      if (failed_ || !read()) return false;
      blanks();
    } while (take(','));
    expect(closer);
    return !failed_;
  }

  /// With its quotes. Only finish() checks the encoding, and half a surrogate pair is no mistake.
  std::string_view string() {
    const auto begin = at_;
    expect('"');
    while (!failed_) {
      run_of([](char c) { return c != '"' && c != '\\' && static_cast<unsigned char>(c) >= ' '; });
      if (take('"')) break;
      escape();
    }
    return since(begin);
  }

  /// The name of a member, with its quotes. Goes on to the member's value.
  std::string_view name() {
    const auto quoted = string();
    blanks();
    expect(':');
    blanks();
    return quoted;
  }

  /// Without recursion, since a stored value may have any depth.
  std::string_view value() {
    const auto begin = at_;
    std::string closers;
    while (!failed_) {
      if (!begin_value(closers) && !next_value(closers)) break;
      blanks();
      if (closers.back() == '}') name();
    }
    return since(begin);
  }

private:
  /// Returns true inside an array or object that has elements, false after a whole value.
  bool begin_value(std::string& closers) {
    if (sees('{') || sees('[')) {
      const char closer = text_[at_++] == '{' ? '}' : ']';
      blanks();
      if (take(closer)) return false;
      closers += closer;
      return true;
    }
    if (sees('"')) {
      string();
    } else if (const auto word = run_of(is_in_word);
               word != "true" && word != "false" && word != "null" && !is_json_number(word)) {
      fail();
    }
    return false;
  }

  /// Closes what ends here. Returns whether another element follows.
  bool next_value(std::string& closers) {
    for (; !closers.empty(); closers.pop_back()) {
      blanks();
      if (take(',')) return true;
      expect(closers.back());
    }
    return false;
  }

  void escape() {
    const auto rest = text_.substr(at_, 6);
    if (rest.size() >= 2 && rest[0] == '\\' && std::string_view{"\"\\/bfnrt"}.find(rest[1]) != rest.npos)
      at_ += 2;
    else if (rest.size() == 6 && rest.starts_with("\\u") &&
             rest.find_first_not_of("0123456789abcdefABCDEF", 2) == rest.npos)
      at_ += 6;
    else
      fail();
  }

  static bool is_in_word(char c) {
    return (c >= '0' && c <= '9') || std::string_view{".-+Eeaflnrstu"}.find(c) != std::string_view::npos;
  }
  template <class Fits>
  std::string_view run_of(Fits fits) {
    const auto begin = at_;
    at_ =
        static_cast<std::size_t>(std::find_if_not(text_.begin() + begin, text_.end(), fits) - text_.begin());
    return since(begin);
  }

  std::string_view text_;
  std::size_t at_ = 0;
  std::size_t mistake_ = 0;
  bool failed_ = false;
};

/// The characters of a string that json_cursor has passed, so that "a" and "\u0061" are equal.
inline std::string unescaped(std::string_view quoted) {
  const auto unit_at = [&](std::size_t at) {
    std::uint32_t unit = 0;
    std::from_chars(quoted.data() + at, quoted.data() + at + 4, unit, 16);
    return unit;
  };
  std::string text;
  for (std::size_t at = 1; at + 1 < quoted.size(); ++at) {
    if (quoted[at] != '\\') {
      const auto end = std::min(quoted.find('\\', at), quoted.size() - 1);
      text += quoted.substr(at, end - at);
      at = end - 1;
    } else if (quoted[++at] != 'u') {
      const auto control = std::string_view{"bfnrt"}.find(quoted[at]);
      text += control == std::string_view::npos ? quoted[at] : "\b\f\n\r\t"[control];
    } else {
      auto code = unit_at(at + 1);
      at += 4;
      if (code >> 10 == 0xd800 >> 10 && quoted.substr(at + 1).starts_with("\\u") &&
          unit_at(at + 3) >> 10 == 0xdc00 >> 10) {
        code = 0x10000 + ((code & 0x3ff) << 10) + (unit_at(at + 3) & 0x3ff);
        at += 6;
      }
      append_utf8(code, text);
    }
  }
  return text;
}

} // namespace troupe
