#pragma once

// Makes the key of a row from some of its columns, as '{tenant}/{id}' says. Pure.

#include "client/follow/connection.hpp"

namespace troupe::follow {

/// Different values always give different keys, and no value reaches into the place of the next: in a value
/// that something follows, the first byte of that and % are written as in a URL. So the tenant "a/b" has the
/// keys "a%2Fb/...", which are not among those of the tenant "a".
class key_template {
public:
  static result<key_template> parse(std::string_view text);
  /// Joins these columns with slashes. Precondition: there is at least one.
  static key_template of_columns(const std::vector<std::string>& columns);

  const std::vector<std::string>& columns() const { return columns_; }
  /// Returns it as parse() takes it.
  std::string text() const;
  /// Precondition: there is a value for each column.
  std::string key_of(const std::vector<std::string>& values) const;
  /// Is the inverse of key_of(). Returns nothing for a key that this template does not make.
  std::optional<std::vector<std::string>> values_in(std::string_view key) const;

private:
  std::vector<std::string> columns_;
  std::vector<std::string> texts_; ///< before each column, and behind the last
};

} // namespace troupe::follow
