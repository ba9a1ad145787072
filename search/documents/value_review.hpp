#pragma once

// Warns writers of values that search will not find, although they probably expect it to. These are pure
// functions. There is no warning for the keys and types that the scope leaves out. A value of type `bytes`
// gets one only if it looks like text in another encoding than UTF-8, or is UTF-8 and was sent with the
// Content-Type of a textual format.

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

/// Returns the first warning that applies to the value, if any: it is not UTF-8, is larger than the scope
/// allows, or is text that is stored as bytes.
std::optional<value_warning> review_value(const index_scope& scope, const put_operation& put,
                                          const value_source& source);

using put_reviewer = std::function<std::optional<value_warning>(const put_operation&)>;

/// Calls the caller's `review_put` for every put of the transaction, in both branches and in nested ones.
/// Each branch keeps the texts of the first write_warnings_max warnings, followed by one that says how many
/// were left out, if any. Its counts cover all. Returns null if there is no warning.
std::shared_ptr<const write_warnings> review_write(const transaction& write, const put_reviewer& review_put);

} // namespace troupe::search
