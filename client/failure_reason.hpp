#pragma once

// Why a client's calls are not served at the moment: the message for those that end without an answer. Pure.

#include "command/request.hpp"

#include <string>

namespace troupe::client {

/// The reason when a node is connected and nothing is known against it.
inline constexpr const char* only_timed_out = "the request timed out";

/// The latest reason replaces the earlier ones, and a reason that has stopped being true is dropped.
class failure_reason {
public:
  const std::string& text() const { return text_; }

  void set(std::string why) { replace(std::move(why), source::other); }
  /// The client had no connection, and has one now.
  void connected() { set(only_timed_out); }
  void refused(const refusal& why);
  /// A node without a leader holds a request before it refuses it. A call that ends sooner, or moves to
  /// another node, learns the reason only from the status.
  void learn(const cluster_status& status);

private:
  enum class source { other, status_without_leader, refusal_without_leader };

  void replace(std::string why, source from);

  std::string text_ = "no node has been reached yet";
  source source_ = source::other;
};

} // namespace troupe::client
