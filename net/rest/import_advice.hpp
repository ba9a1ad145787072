#pragma once

// The messages of the import's file readers name options of the command line. Over HTTP these are query
// parameters, so the messages are rewritten.

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace troupe::net {

struct import_advice {
  std::string text; ///< the rewritten message
  /// The name and value of each parameter that the text proposes with a value, in the order of the text. The
  /// placeholder columns=A,B,C is left out.
  std::vector<std::pair<std::string, std::string>> suggestions = {};
};

/// Rewrites the import's command-line options in a message as query parameters: "add --type a=text" becomes
/// "add type=a=text". Text in double quotes comes from the user, and stays unchanged.
import_advice as_parameters(std::string_view message);

} // namespace troupe::net
