#pragma once

// Turns the requests of programs into calls, and the results of calls into their answers. Pure: no clock, no
// CAF.

#include "client/call.hpp"
#include "client/requests.hpp"

#include <concepts>

namespace troupe::client {

/// Returns the call that carries out a request, with the default timeout, or why the request is invalid.
result<call> call_of(put_request r);
result<call> call_of(get_request r);
result<call> call_of(erase_request r);
result<call> call_of(erase_range_request r);
result<call> call_of(increment_request r);
result<call> call_of(touch_request r);
result<call> call_of(patch_request r);
result<call> call_of(lease_query r);
result<call> call_of(renew_request r);
result<call> call_of(watch_step r);
result<call> call_of(bulk_request r);
result<call> call_of(transaction_request r);
result<call> call_of(scan_request r);
result<call> call_of(search_request r);
result<call> call_of(call r);
/// The other requests are bodies of calls themselves.
result<call> call_of(call_body r);

/// The answers to requests that change no data.
template <class Done>
concept answer_of_read = std::same_as<Done, get_done> || std::same_as<Done, query_result> ||
    std::same_as<Done, search_result> || std::same_as<Done, cluster_status> ||
    std::same_as<Done, snapshot_result> || std::same_as<Done, backup_part> ||
    std::same_as<Done, watch_result> || std::same_as<Done, access_listing> ||
    std::same_as<Done, collection_listing> || std::same_as<Done, comparison>;

/// The failure of a request whose answer is `Done` when its outcome cannot be known.
template <class Done>
inline constexpr failure_kind kind_when_lost =
    answer_of_read<Done> ? failure_kind::timed_out : failure_kind::outcome_unknown;

/// Returns the result of a call if it is of the expected type.
template <class Result>
result<Result> result_of(call_result r) {
  if (auto* fine = std::get_if<Result>(&r)) return std::move(*fine);
  if (auto* f = std::get_if<failure>(&r)) return std::move(*f);
  return failure{kind_when_lost<Result>, "the node's response does not match the request"};
}

/// Returns the result of a call as the answer to its request.
template <class Done>
result<Done> done_of(call_result r) {
  return result_of<Done>(std::move(r));
}
template <>
result<put_done> done_of(call_result r);
template <>
result<get_done> done_of(call_result r);
template <>
result<erase_done> done_of(call_result r);
template <>
result<erase_range_done> done_of(call_result r);
template <>
result<increment_done> done_of(call_result r);
template <>
result<touch_done> done_of(call_result r);
template <>
result<patch_done> done_of(call_result r);
template <>
result<lease_granted> done_of(call_result r);
template <>
result<lease_revoked> done_of(call_result r);
template <>
result<bulk_done> done_of(call_result r);
template <>
result<query_result> done_of(call_result r);
template <>
result<search_result> done_of(call_result r);

} // namespace troupe::client
