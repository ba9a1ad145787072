#include "base/excess.hpp"
#include "base/one_of.hpp"
#include "command/codec.hpp"
#include "command/key_ranges.hpp"
#include "command/limits.hpp"

#include <algorithm>
#include <vector>

namespace troupe {

namespace {

result<void> validate_key_size(std::string_view key, const command_bounds& bounds) {
  if (key.size() > bounds.key_bytes_max)
    return error{errc::too_large, "key " + quoted_key(key) + " has " + std::to_string(key.size()) +
                                      " bytes, the limit is " + std::to_string(bounds.key_bytes_max)};
  return {};
}

result<void> validate_key(std::string_view key, const command_bounds& bounds) {
  if (key.empty()) return error{errc::invalid_argument, "a key must not be empty"};
  return validate_key_size(key, bounds);
}

result<void> validate_ttl(std::int64_t ttl_ms) {
  if (ttl_ms >= 1 && ttl_ms <= limits::ttl_ms_max) return {};
  return error{errc::invalid_argument, "a TTL must be between 1 ms and 3650 days"};
}

result<void> validate_lease(lease_id id) {
  if (id && id.value <= limits::lease_id_max) return {};
  return error{errc::invalid_argument, "a lease id must be an integer from 1 to 2^63 - 1"};
}

result<void> validate_end(const key_end& end) {
  if (end.when == key_end::kind::after) return validate_ttl(end.ttl_ms);
  if (end.when == key_end::kind::lease) return validate_lease(end.lease);
  return {};
}

result<void> validate_footprint(const key_footprint& f, const command_bounds& bounds) {
  if (f.keys.is_range) {
    if (auto ok = validate_key_size(f.keys.start, bounds); !ok) return ok;
    if (auto ok = validate_key_size(f.keys.end, bounds); !ok) return ok;
  } else if (auto ok = validate_key(f.keys.start, bounds); !ok) {
    return ok;
  }
  return f.expiry ? validate_end(*f.expiry) : result<void>{};
}

/// A compare or an operation.
result<void> validate_part(const auto& part, const command_bounds& bounds) {
  if (auto ok = validate_footprint(part.footprint(), bounds); !ok) return ok;
  return part.validate(bounds);
}

/// Whether a key could be in both ranges.
bool overlap(const key_span& a, const key_span& b) {
  const auto begins_before_end = [](auto& one, auto& other) {
    return other.end.empty() || one.start < other.end;
  };
  const auto is_empty = [](auto& one) { return !one.end.empty() && one.start >= one.end; };
  return !is_empty(a) && !is_empty(b) && begins_before_end(a, b) && begins_before_end(b, a);
}

result<void> add_deleted_range(std::vector<key_span>& ranges, const key_span& range) {
  // Each deletion passes over the deleted keys of its range that are still in the history. Without
  // overlaps a transaction passes over each only once.
  if (std::ranges::any_of(ranges, [&](auto& earlier) { return overlap(earlier, range); }))
    return error{errc::invalid_argument, "the ranges that a transaction deletes must not overlap"};
  ranges.push_back(range);
  return {};
}

/// The rule for the branches of a transaction that is not rich.
result<void> validate_deleted_ranges(const std::vector<operation>& branch) {
  const auto deletes_range = [](auto& op) { return std::holds_alternative<delete_range_operation>(op); };
  if (const auto count = static_cast<std::size_t>(std::ranges::count_if(branch, deletes_range));
      count > limits::range_deletions_max)
    return error{errc::too_large,
                 describe_excess("the transaction", count, limits::range_deletions_max, "ranges to delete")};
  std::vector<key_span> ranges;
  for (const auto& op : branch)
    if (const auto* range = std::get_if<delete_range_operation>(&op))
      if (auto ok = add_deleted_range(ranges, range->footprint().keys); !ok) return ok;
  return {};
}

struct transaction_shape {
  std::size_t parts = 0;  ///< compares and operations
  std::size_t ranges = 0; ///< on the way through the branches that has most
  std::size_t depth = 0;
};

transaction_shape shape_of(const auto& part) {
  return {0, part.footprint().keys.is_range ? 1U : 0U, 0};
}

transaction_shape shape_of(const transaction& t) {
  transaction_shape all{t.compares.size() + t.success.size() + t.failure.size(), 0, 1};
  for (const auto* branch : {&t.success, &t.failure}) {
    std::size_t ranges = 0;
    for (const auto& any : *branch) {
      const auto one = std::visit([](const auto& op) { return shape_of(op); }, any);
      all.parts += one.parts;
      all.depth = std::max(all.depth, one.depth + 1);
      ranges += one.ranges;
    }
    all.ranges = std::max(all.ranges, ranges);
  }
  for (const auto& c : t.compares)
    all.ranges += shape_of(c).ranges;
  return all;
}

error exceeded(std::size_t count, const char* of, std::size_t limit) {
  return {errc::too_large, describe_excess("the transaction", count, limit, of)};
}

result<void> validate_transaction(const transaction& t, const command_bounds& bounds) {
  const auto shape = shape_of(t);
  if (shape.parts > limits::operations_max)
    return exceeded(shape.parts, "compares and operations", limits::operations_max);
  if (shape.depth > limits::transaction_depth_max)
    return exceeded(shape.depth, "levels of nesting", limits::transaction_depth_max);
  result<void> valid;
  any_part(t, [&](const auto& part) {
    if (auto ok = validate_part(part, bounds); !ok) valid = std::move(ok);
    return !valid;
  });
  if (!valid || shape.ranges == 0) return valid;
  if (t.is_rich()) {
    if (shape.ranges > limits::ranges_max) return exceeded(shape.ranges, "ranges", limits::ranges_max);
    return {};
  }
  if (auto ok = validate_deleted_ranges(t.success); !ok) return ok;
  return validate_deleted_ranges(t.failure);
}

struct body_check {
  const command_bounds& bounds;

  result<void> operator()(const transaction& t) const { return validate_transaction(t, bounds); }
  result<void> operator()(const set_embedding& set) const { return validate_model(set.model); }
  result<void> operator()(const raise_feature_level&) const {
    return error{errc::invalid_argument, "only the leader raises the feature level, automatically"};
  }
  result<void> operator()(const expire_keys&) const {
    return error{errc::invalid_argument, "only the leader removes expired keys, automatically"};
  }
  result<void> operator()(const grant_lease& grant) const {
    if (auto ok = validate_ttl(grant.ttl_ms); !ok) return ok;
    return grant.id ? validate_lease(grant.id) : result<void>{};
  }
  result<void> operator()(const revoke_lease& revoke) const { return validate_lease(revoke.id); }
  result<void> operator()(const access_change& change) const { return validate(change); }
  result<void> operator()(const collection_change& change) const { return validate(change); }
  result<void> operator()(const set_archive& set) const {
    if (set == set_archive{}) return {};
    return error{errc::invalid_argument, "only the leader records an archive, automatically"};
  }
  result<void> operator()(const skip_to_revision& skip) const {
    if (skip.revision <= skip_to_revision::revision_max) return {};
    return error{errc::invalid_argument, "the revision can be raised to at most " +
                                             std::to_string(skip_to_revision::revision_max.value)};
  }
  result<void> operator()(const one_of<open_session, close_session, compact_history, set_memory_alarm,
                                       hold_feature_level, retry_embeddings> auto&) const {
    return {};
  }
};

} // namespace

result<void> validate_value(std::string_view key, const blob& value, const command_bounds& bounds) {
  if (value.size() > bounds.value_bytes_max)
    return error{errc::too_large, "the value of key " + quoted_key(key) + " has " +
                                      std::to_string(value.size()) + " bytes, the limit is " +
                                      std::to_string(bounds.value_bytes_max)};
  return {};
}

result<void> validate_patch(std::string_view key, const blob& patch, std::size_t value_bytes_max,
                            const command_bounds& bounds) {
  if (value_bytes_max <= bounds.value_bytes_max) return validate_value(key, patch, bounds);
  return error{errc::too_large, "a patch allows a result of " + std::to_string(value_bytes_max) +
                                    " bytes, the limit is " + std::to_string(bounds.value_bytes_max)};
}

result<void> validate(const command& c, const command_bounds& bounds) {
  if (c.author) return error{errc::invalid_argument, "only a node may set the caller of a command"};
  if (c.session && (c.session->session.value == 0 || c.session->sequence.value == 0))
    return error{errc::invalid_argument, "session and sequence numbers start at 1"};
  if (c.session && c.session->lowest_outstanding > c.session->sequence)
    return error{errc::invalid_argument, "the lowest outstanding number is above the request's own"};
  if (c.idempotency &&
      (c.idempotency->key.empty() || c.idempotency->key.size() > limits::idempotency_key_bytes_max))
    return error{errc::invalid_argument, "an idempotency key has 1 to " +
                                             std::to_string(limits::idempotency_key_bytes_max) +
                                             " bytes, not " + std::to_string(c.idempotency->key.size())};
  if (auto ok = std::visit(body_check{bounds}, c.body); !ok) return ok;
  auto size = encoded_size(c);
  if (size > bounds.command_bytes_max)
    return error{errc::too_large, "the command has " + std::to_string(size) + " bytes, the limit is " +
                                      std::to_string(bounds.command_bytes_max)};
  return {};
}

} // namespace troupe
