#pragma once

// Why a call of a client failed. The kinds differ in what the caller may conclude about the data.

#include <boost/system/result.hpp>

#include <cstdint>
#include <stdexcept>
#include <string>
#include <string_view>

namespace troupe::client {

/// Begins at 1, because the store actor answers with these numbers as errors of CAF, where 0 means none.
enum class failure_kind : std::uint8_t {
  unavailable = 1, ///< certainly not applied: no node accepted it in time
  outcome_unknown, ///< a write that may have been applied or may still be; at most once
  conflict,        ///< the condition of the write did not hold, or this change of the cluster is not possible
                   ///< now; nothing was changed
  invalid,         ///< the request itself is invalid; nothing was changed
  timed_out,       ///< a request without side effects that got no answer in time
  compacted,       ///< the requested revision has been compacted away
  not_reached,     ///< the requested revision does not exist yet, or is not indexed yet
  cursor_gone,     ///< the node no longer keeps the results that the cursor refers to
  unauthenticated, ///< the token is missing, unknown, revoked or over; nothing was changed
  forbidden,       ///< the roles of the user do not allow it; nothing was changed
};

/// Short stable name of a kind, for logs and messages: "outcome-unknown" and so on.
std::string_view to_string(failure_kind kind);

struct failure {
  failure_kind kind = failure_kind::unavailable;
  std::string detail;   ///< one sentence for users
  bool no_room = false; ///< the cause is no outage: memory, disk or the table of leases is full

  friend bool operator==(const failure&, const failure&) = default;
};

/// result<T>::value() throws this when there is no value, which is a bug in the caller.
[[noreturn]] inline void throw_exception_from_error(const failure& f, const boost::source_location&) {
  throw std::logic_error("unchecked failure: " + f.detail);
}

template <class T>
using result = boost::system::result<T, failure>;

} // namespace troupe::client
