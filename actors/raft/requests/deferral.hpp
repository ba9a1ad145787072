#pragma once

// Why a node cannot decide about a request yet, and what becomes of the request then. A node may be behind
// its cluster, so a deferred request waits until the node is as new as a linearizable read. Pure.

#include "command/request.hpp"

#include <cstdint>
#include <optional>

namespace troupe {

enum class deferral : std::uint8_t {
  /// The access table may be one from before access control, which would ignore its credentials.
  access_control_may_be_on,
  level,            ///< It needs a higher feature level than this node has heard of.
  joining,          ///< It shows keys, and the table of a new member begins empty, which allows everything.
  first_model,      ///< It depends on the embedding model, which the cluster lacks so far.
  own_access,       ///< It asks for the caller's own permissions, which any user may do.
  checked_only_now, ///< Nothing checks it later, so it needs the newest permissions and collections.
  denied,           ///< This node's table denies it, but a newer one may allow it.
  unfit_vectors,    ///< Its vectors do not fit this node's collections, but may fit newer ones.
};

struct deferral_rule {
  bool is_judged = true; ///< It is judged first, so that a denial which nothing can lift comes at once.
  bool is_doubtful =
      false; ///< It waits apart, with those that will probably be refused or that anybody may send.
};

constexpr deferral_rule rule_for(deferral reason) {
  switch (reason) {
  case deferral::access_control_may_be_on: return {.is_judged = false, .is_doubtful = true};
  case deferral::level:
  case deferral::own_access:
  case deferral::denied: return {.is_doubtful = true};
  case deferral::joining:
  case deferral::first_model:
  case deferral::checked_only_now:
  case deferral::unfit_vectors: break;
  }
  return {};
}

/// How far a node has come, as it concerns one request.
struct node_progress {
  bool joins = false;        ///< It is a new member that has not caught up once.
  bool caught_up = false;    ///< Its access table has been the newest at some time since the start.
  bool access_is_on = false; ///< by that table
  bool lacks_level = false;  ///< The request would be refused at the feature level that the node knows of.
  bool lacks_model = false;  ///< The request depends on a first model that is still awaited.
};

/// Returns the first reason that holds before the request is judged, which is any but the last two.
std::optional<deferral> why_not_yet(const request& r, const node_progress& node);

} // namespace troupe
