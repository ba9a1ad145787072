#pragma once

// The readers of files name the options of the command line. Over HTTP these are query parameters.

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace troupe::net {

struct import_advice {
  std::string text;
  /// The parameters that the text proposes with a value, by name.
  std::vector<std::pair<std::string, std::string>> suggestions = {};
};

/// "add --type a=text" becomes "add type=a=text". What stands in quotation marks is the user's, and stays.
import_advice as_parameters(std::string_view message);

} // namespace troupe::net
