#pragma once

#include <deque>
#include <optional>
#include <string>
#include <string_view>

namespace troupe::client {

/// The lines that an MCP client writes to standard input. They are read ahead, because a line may cancel the
/// request of an earlier one.
class mcp_input {
public:
  /// Of one line, and of all that are read ahead.
  static constexpr std::size_t bytes_max = std::size_t{96} << 20;

  /// Waits for the next line that is neither blank nor cancelled. None: the input has ended. Of a longer line
  /// it returns only the first bytes_max + 1 bytes.
  std::optional<std::string> next();
  /// Whether the client has cancelled the request that next() has returned last. It does not wait.
  bool is_cancelled();
  /// The errno of a read that has failed; 0: there was none.
  int failure() const { return failure_; }

private:
  struct line {
    std::string text;
    std::string id; ///< empty: it is no request
  };

  /// Returns false if nothing has come.
  bool read_some(bool waits);
  void end_line();

  std::string unfinished_;
  std::deque<line> lines_;
  std::size_t bytes_ = 0; ///< of `lines_`
  std::string current_id_;
  bool is_cancelled_ = false;
  bool has_ended_ = false;
  int failure_ = 0;
};

} // namespace troupe::client
