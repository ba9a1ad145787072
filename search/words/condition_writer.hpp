#pragma once

// Writes a condition on one field as lexemes of the query language.

#include "search/words/query_lexer.hpp"

#include <string_view>
#include <utility>
#include <vector>

namespace troupe::search {

/// Names and values keep their own byte ranges in the query. The lexemes that it makes up get the range of
/// the condition so far.
class condition_writer {
public:
  /// `name` is the field, and `begin` the byte offset of the condition in the query.
  condition_writer(lexeme name, std::uint32_t begin) : name_(std::move(name)), begin_(begin) {}

  const lexeme& name() const { return name_; }
  void open() { add(lexeme::type::open); }
  /// Writes an opening parenthesis around the bounds of a range; see lexeme::opens_range.
  void open_range() {
    open();
    out_.back().opens_range = true;
  }
  void close() { add(lexeme::type::close); }
  void either() { add(lexeme::type::either, "OR"); }
  void minus() { add(lexeme::type::minus); }

  /// Writes `(* -X)`, which matches the documents that X does not match. write() has to write X, as one
  /// comparison or group.
  template <class Write>
  void all_but(Write write) {
    open();
    add(lexeme::type::word, "*");
    minus();
    write();
    close();
  }
  /// Calls write(), inside all_but() if `negated`.
  template <class Write>
  void negated_if(bool negated, Write write) {
    if (negated)
      all_but(write);
    else
      write();
  }

  /// Writes a comparison such as `name<value`.
  void compare(std::string_view sign, lexeme value) {
    add(name_);
    add(lexeme::type::compare, sign);
    add(std::move(value));
  }
  /// Writes `name:value`.
  void words(lexeme value) {
    add(name_);
    add(lexeme::type::colon);
    add(std::move(value));
  }
  /// Writes `has:name`.
  void has() {
    add(lexeme::type::word, "has");
    add(lexeme::type::colon);
    add(name_);
  }

  /// Appends a lexeme with its own byte range, and extends the range of the condition to its end.
  void add(lexeme one) {
    end_ = one.end > end_ ? one.end : end_;
    out_.push_back(std::move(one));
  }
  /// Returns the lexemes, and makes the last one end at the offset `end`. Precondition: something was
  /// written.
  std::vector<lexeme> take(std::uint32_t end) {
    out_.back().end = end;
    return std::move(out_);
  }

private:
  void add(lexeme::type tag, std::string_view text = {}) {
    out_.push_back({tag, std::string{text}, begin_, end_});
  }

  lexeme name_;
  std::uint32_t begin_;
  std::uint32_t end_ = name_.end;
  std::vector<lexeme> out_;
};

} // namespace troupe::search
