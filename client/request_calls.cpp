#include "client/request_calls.hpp"

#include "base/excess.hpp"
#include "command/check_search.hpp"
#include "command/json_patch_steps.hpp"
#include "command/limits.hpp"
#include "command/mistaken_patch.hpp"
#include "command/several_searches.hpp"

#include <algorithm>
#include <utility>

namespace troupe::client {

namespace {

transaction conditional(const std::string& key, const condition& when) {
  transaction t;
  if (when.absent) t.compares.push_back({key, compare_target::exists, compare_op::equal, {}, 0});
  if (when.mod_revision)
    t.compares.push_back(
        {key, compare_target::mod_revision, compare_op::equal, {}, when.mod_revision->value});
  return t;
}

/// Converts every outcome but ok into a failure.
result<query_result> readable(query_result r) {
  if (r.code == query_outcome::ok) return r;
  if (r.code == query_outcome::too_large)
    return failure{failure_kind::invalid, "the range has too many keys to sort or filter them"};
  if (r.code == query_outcome::compacted)
    return failure{failure_kind::compacted,
                   "the oldest revision that can still be read is " + std::to_string(r.compacted.value)};
  return failure{failure_kind::not_reached, "the newest revision is " + std::to_string(r.revision.value)};
}

/// Likewise.
result<search_result> found(search_result r) {
  switch (r.code) {
  case search_outcome::ok: return r;
  case search_outcome::bad_request: {
    auto detail = r.part + ": " + r.detail;
    if (r.end > 0) detail += " (bytes " + std::to_string(r.begin) + " to " + std::to_string(r.end) + ")";
    return failure{failure_kind::invalid, std::move(detail)};
  }
  case search_outcome::cursor_gone:
    return failure{failure_kind::cursor_gone, "the cursor has expired; search again"};
  case search_outcome::not_yet:
    return failure{failure_kind::not_reached,
                   "words are indexed up to revision " + std::to_string(r.indexed_revision.value) +
                       ", vectors up to " + std::to_string(r.vector_revision.value)};
  case search_outcome::no_index: break;
  }
  return failure{failure_kind::invalid,
                 r.detail.empty() ? "this index is disabled in the configuration of the node" : r.detail};
}

/// Converts the result of a transaction with one operation: `convert` gets the result of the operation, or a
/// default value if the cluster no longer has it, and the revision.
template <class Result, class Convert>
auto single(call_result r, Convert convert) -> result<decltype(convert(Result{}, revision_t{}))> {
  auto done = result_of<command_result>(std::move(r));
  if (!done) return done.error();
  if (!done->succeeded)
    return failure{failure_kind::conflict, "the condition on the key does not hold; nothing was changed"};
  const auto* one = done->results.empty() ? nullptr : std::get_if<Result>(&done->results.front());
  return convert(one ? *one : Result{}, done->revision);
}

bool is_truncated(const call_result& r) {
  const auto* written = std::get_if<command_result>(&r);
  return written && written->truncated;
}

/// A node could not read such a request, and would drop the others of its batch too.
failure too_many_leases(std::size_t count) {
  return {failure_kind::invalid, describe_excess("the request", count, limits::leases_at_once_max, "leases")};
}

} // namespace

result<call> call_of(put_request r) {
  auto t = conditional(r.key, r.when);
  t.success.emplace_back(put_operation{std::move(r.key), std::move(r.value), r.type, r.end, r.previous, false,
                                       r.keep_vector, r.drop_vector});
  return call{.body = std::move(t), .embed = r.embed};
}

result<call> call_of(get_request r) {
  return call{.body =
                  read_request{get_query{std::move(r.key), r.options.at, r.options.vectors}, r.options.mode}};
}

result<call> call_of(erase_request r) {
  auto t = conditional(r.key, r.when);
  t.success.emplace_back(delete_operation{std::move(r.key), r.previous});
  return call{.body = std::move(t)};
}

result<call> call_of(erase_range_request r) {
  auto deletion = deletion_of(std::move(r.range));
  if (!deletion) return failure{failure_kind::invalid, deletion.error().detail};
  deletion->previous = r.previous;
  transaction t;
  t.success.emplace_back(*std::move(deletion));
  return call{.body = std::move(t)};
}

result<call> call_of(increment_request r) {
  transaction t;
  t.success.emplace_back(increment_operation{std::move(r.key), r.by, r.end});
  return call{.body = std::move(t)};
}

result<call> call_of(touch_request r) {
  if (!r.end)
    return failure{failure_kind::invalid, "a touch needs an end; to remove the expiry, give key_end{}"};
  transaction t;
  t.success.emplace_back(touch_operation{std::move(r.key), *r.end});
  return call{.body = std::move(t)};
}

result<call> call_of(patch_request r) {
  auto t = conditional(r.key, r.when);
  // The node lowers the limit to its own.
  constexpr auto bytes_max = limits::command_bytes_max;
  if (r.format == patch_format::json_patch) {
    if (const auto steps = read_json_patch(r.patch.view()); !steps)
      return failure{failure_kind::invalid, "the JSON Patch is invalid: " + steps.error().detail};
    t.success.emplace_back(json_patch_operation{std::move(r.key), std::move(r.patch), bytes_max});
  } else {
    if (auto mistake = problem_of_merge_patch(r.patch.view()); !mistake.empty())
      return failure{failure_kind::invalid, std::move(mistake)};
    t.success.emplace_back(merge_patch_operation{std::move(r.key), std::move(r.patch), bytes_max});
  }
  return call{.body = std::move(t)};
}

result<call> call_of(renew_request r) {
  if (r.leases.size() > limits::leases_at_once_max) return too_many_leases(r.leases.size());
  return call{.body = renew_leases_request{std::move(r.leases)},
              .timeout_max_ms = std::max<std::int64_t>(1, r.timeout.count())};
}

result<call> call_of(lease_query r) {
  if (r.ids.size() > limits::leases_at_once_max) return too_many_leases(r.ids.size());
  return call{.body = read_request{std::move(r)}};
}

result<call> call_of(watch_step r) {
  return call{
      .body = std::move(r.what), .wait_ms = std::max<std::int64_t>(1, r.wait.count()), .cluster = r.cluster};
}

result<call> call_of(bulk_request r) {
  transaction t;
  t.success.reserve(r.puts.size() + r.deletes.size());
  for (auto& p : r.puts)
    t.success.emplace_back(std::move(p));
  for (auto& key : r.deletes)
    t.success.emplace_back(delete_operation{std::move(key)});
  return call{.body = std::move(t)};
}

result<call> call_of(transaction_request r) {
  return call{.body = std::move(r.what), .embed = r.embed};
}

result<call> call_of(scan_request r) {
  return call{.body = read_request{std::move(r.range), r.mode}};
}

result<call> call_of(search_request r) {
  for (std::size_t i = 0; i < search_count(r); ++i)
    if (auto& one = search_at(r, i); one.like && one.mode == search_mode::text)
      one.mode = search_mode::semantic;
  if (auto wrong = check_search(r)) return found(*std::move(wrong)).error();
  return call{.body = std::move(r)};
}

result<call> call_of(call r) {
  return r;
}

result<call> call_of(call_body r) {
  return call{.body = std::move(r)};
}

template <>
result<put_done> done_of(call_result r) {
  auto* written = std::get_if<command_result>(&r);
  const bool withheld = is_truncated(r) || (written && !written->results.empty() &&
                                            std::holds_alternative<hidden_result>(written->results.front()));
  auto warnings = written ? std::move(written->warnings) : std::vector<std::string>{};
  return single<put_result>(std::move(r), [&](const put_result& one, revision_t at) {
    return put_done{at, one.created, withheld, std::move(warnings), one.previous};
  });
}

template <>
result<get_done> done_of(call_result r) {
  auto read = done_of<query_result>(std::move(r));
  if (!read) return read.error();
  get_done done{std::nullopt, read->revision};
  if (!read->items.empty()) done.found = std::move(read->items.front());
  if (!read->ends.empty()) done.end = read->ends.front();
  if (!read->vectors.empty()) done.vectors = std::move(read->vectors.front());
  return done;
}

template <>
result<erase_done> done_of(call_result r) {
  const bool withheld = is_truncated(r);
  return single<delete_result>(std::move(r), [withheld](const delete_result& one, revision_t at) {
    return erase_done{at, one.deleted, one.previous, withheld};
  });
}

template <>
result<erase_range_done> done_of(call_result r) {
  const bool withheld = is_truncated(r);
  return single<delete_range_result>(std::move(r), [withheld](const delete_range_result& one, revision_t at) {
    return erase_range_done{at, one.deleted, one.previous, withheld};
  });
}

template <>
result<increment_done> done_of(call_result r) {
  return single<increment_result>(std::move(r), [](const increment_result& one, revision_t at) {
    return increment_done{one.value, at};
  });
}

template <>
result<touch_done> done_of(call_result r) {
  return single<touch_result>(std::move(r), [](const touch_result& one, revision_t at) {
    return touch_done{at, one.found};
  });
}

template <>
result<patch_done> done_of(call_result r) {
  auto* written = std::get_if<command_result>(&r);
  auto warnings = written ? std::move(written->warnings) : std::vector<std::string>{};
  // A JSON Patch has no such result, and never creates its key.
  return single<merge_patch_result>(std::move(r), [&](const merge_patch_result& one, revision_t at) {
    return patch_done{at, one.created, std::move(warnings)};
  });
}

template <>
result<lease_granted> done_of(call_result r) {
  auto done = result_of<command_result>(std::move(r));
  if (!done) return done.error();
  const auto* one = done->results.empty() ? nullptr : std::get_if<lease_result>(&done->results.front());
  if (!one) return failure{failure_kind::outcome_unknown, "the cluster no longer knows the id of the lease"};
  return lease_granted{one->id, done->revision};
}

template <>
result<lease_revoked> done_of(call_result r) {
  auto done = result_of<command_result>(std::move(r));
  if (!done) return done.error();
  const auto* one = done->results.empty() ? nullptr : std::get_if<lease_result>(&done->results.front());
  return lease_revoked{one ? one->keys : 0, done->revision};
}

template <>
result<bulk_done> done_of(call_result r) {
  auto done = result_of<command_result>(std::move(r));
  if (!done) return done.error();
  return bulk_done{done->revision, std::move(done->warnings)};
}

template <>
result<query_result> done_of(call_result r) {
  auto read = result_of<query_result>(std::move(r));
  return read ? readable(*std::move(read)) : read;
}

template <>
result<search_result> done_of(call_result r) {
  auto results = result_of<search_result>(std::move(r));
  return results ? found(*std::move(results)) : results;
}

std::optional<range_query> next_page(range_query range, const query_result& page) {
  if (!page.more || page.items.empty()) return std::nullopt;
  range.at = page.revision;
  if (range.reverse)
    range.end = page.items.back().key;
  else
    range.start = page.items.back().key + '\0';
  return range;
}

} // namespace troupe::client
