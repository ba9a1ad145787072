#pragma once

// Tells writers which values search will not find, although it is meant to. Pure functions. Silent for binary
// data, for what the writer declared to be bytes, and for the keys and types that the scope leaves out.

#include "command/write_warnings.hpp"
#include "search/documents/index_scope.hpp"

#include <memory>
#include <optional>
#include <string>

namespace troupe::search {

struct value_warning {
  warning_cause cause;
  std::string text; ///< names the key and says what to do; printable ASCII
};

/// Parses only text that begins like JSON, and JSON that has enough colons for too many fields.
std::optional<value_warning> review_value(const index_scope& scope, const put_operation& put,
                                          const value_source& source);

using put_reviewer = std::function<std::optional<value_warning>(const put_operation&)>;

/// Reviews every put. Null if none has a warning.
std::shared_ptr<const write_warnings> review_write(const transaction& write, const put_reviewer& review_put);

} // namespace troupe::search
