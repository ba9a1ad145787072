#include "command/access_archive.hpp"
#include "command/codec.hpp"
#include "command/key_ranges.hpp"
#include "command/limits.hpp"
#include "command/vectors.hpp"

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

result<void> validate_value(std::string_view key, const blob& value, const command_bounds& bounds) {
  if (value.size() > bounds.value_bytes_max)
    return error{errc::too_large, "the value of key " + quoted_key(key) + " has " +
                                      std::to_string(value.size()) + " bytes, the limit is " +
                                      std::to_string(bounds.value_bytes_max)};
  return {};
}

/// Does not check the dimension: the model may change until the command is applied.
result<void> validate_vectors(const put_embedding_operation& a) {
  if (a.outcome != embedding_outcome::embedded) {
    if (a.vectors.empty()) return {};
    return error{errc::invalid_argument,
                 "the value of key " + quoted_key(a.key) + " was not embedded, so it has no vectors"};
  }
  if (a.vectors.size() > limits::vectors_bytes_max)
    return error{errc::too_large, "the vectors of key " + quoted_key(a.key) + " have " +
                                      std::to_string(a.vectors.size()) + " bytes, the limit is " +
                                      std::to_string(limits::vectors_bytes_max)};
  if (!valid_vectors(a.vectors.view(), dimension_of(a.vectors.view())))
    return error{errc::invalid_argument,
                 "the vectors of key " + quoted_key(a.key) + " are not those of 1 to " +
                     std::to_string(limits::passages_max) + " passages, of 1 to " +
                     std::to_string(limits::vector_dimension_max) + " finite numbers each"};
  return {};
}

result<void> validate_model(const embedding_model& m) {
  if (m.name.size() > limits::model_name_bytes_max)
    return error{errc::too_large, "the name of the embedding model has " + std::to_string(m.name.size()) +
                                      " bytes, the limit is " + std::to_string(limits::model_name_bytes_max)};
  if (m.provider == embedding_provider::none && m.dimension != 0)
    return error{errc::invalid_argument, "without vectors the dimension is 0"};
  if (m.provider != embedding_provider::none &&
      (m.dimension == 0 || m.dimension > limits::vector_dimension_max))
    return error{errc::invalid_argument, "the dimension of an embedding model is 1 to " +
                                             std::to_string(limits::vector_dimension_max)};
  if (m.passage_bytes > limits::model_passage_bytes_max)
    return error{errc::too_large,
                 "a passage has at most " + std::to_string(limits::model_passage_bytes_max) + " bytes"};
  if (std::max(m.query_prefix.size(), m.document_prefix.size()) > limits::model_prefix_bytes_max)
    return error{errc::too_large, "a prefix of the embedding model has at most " +
                                      std::to_string(limits::model_prefix_bytes_max) + " bytes"};
  return {};
}

std::size_t model_size(const embedding_model& m) {
  const auto text_settings = 4 + 4 + m.query_prefix.size() + 4 + m.document_prefix.size();
  return 1 + 4 + m.name.size() + 4 + 1 + (m.has_text_settings() ? text_settings : 0);
}

result<void> validate_ttl(std::int64_t ttl_ms) {
  if (ttl_ms >= 1 && ttl_ms <= limits::ttl_ms_max) return {};
  return error{errc::invalid_argument, "a time to live is 1 ms to 3650 days"};
}

result<void> validate_lease(lease_id id) {
  if (id && id.value <= limits::lease_id_max) return {};
  return error{errc::invalid_argument, "the id of a lease is a whole number from 1 to 2^63 - 1"};
}

result<void> validate_end(const key_end& end) {
  if (end.when == key_end::kind::after) return validate_ttl(end.ttl_ms);
  if (end.when == key_end::kind::lease) return validate_lease(end.lease);
  return {};
}

/// Null for an operation that has none.
const key_end* end_of(const operation& op) {
  return std::visit(
      [](auto& o) -> const key_end* {
        if constexpr (requires { o.end.when; })
          return &o.end;
        else
          return nullptr;
      },
      op);
}

std::size_t encoded_size(const key_end& end) {
  return end.when == key_end::kind::after || end.when == key_end::kind::lease ? 1 + 8 : 1;
}

/// Null for an operation on a range.
const std::string* key_of(const operation& op) {
  return std::visit(
      [](auto& o) -> const std::string* {
        if constexpr (requires { o.key; })
          return &o.key;
        else
          return nullptr;
      },
      op);
}

/// Whether a key could be in both ranges.
bool overlap(const delete_range_operation& a, const delete_range_operation& b) {
  const auto begins_before_end = [](auto& one, auto& other) {
    return other.end.empty() || one.start < other.end;
  };
  const auto is_empty = [](auto& one) { return !one.end.empty() && one.start >= one.end; };
  return !is_empty(a) && !is_empty(b) && begins_before_end(a, b) && begins_before_end(b, a);
}

result<void> validate_operations(const std::vector<operation>& operations, const command_bounds& bounds) {
  std::vector<const delete_range_operation*> ranges;
  for (auto& op : operations) {
    if (auto* range = std::get_if<delete_range_operation>(&op)) {
      for (auto* bound : {&range->start, &range->end})
        if (auto ok = validate_key_size(*bound, bounds); !ok) return ok;
      if (ranges.size() == limits::range_deletions_max)
        return error{errc::too_large, "a transaction deletes at most " +
                                          std::to_string(limits::range_deletions_max) + " ranges"};
      // Each deletion passes over the deleted keys of its range that are still in the history. Without
      // overlaps a transaction passes over each only once.
      if (std::ranges::any_of(ranges, [range](auto* earlier) { return overlap(*earlier, *range); }))
        return error{errc::invalid_argument, "the ranges that a transaction deletes must not overlap"};
      ranges.push_back(range);
      continue;
    }
    auto& key = *key_of(op);
    if (auto ok = validate_key(key, bounds); !ok) return ok;
    if (auto* put = std::get_if<put_operation>(&op))
      if (auto ok = validate_value(key, put->value, bounds); !ok) return ok;
    if (auto* value_embedding = std::get_if<put_embedding_operation>(&op))
      if (auto ok = validate_vectors(*value_embedding); !ok) return ok;
    if (auto* end = end_of(op))
      if (auto ok = validate_end(*end); !ok) return ok;
  }
  return {};
}

result<void> validate_transaction(const transaction& t, const command_bounds& bounds) {
  auto count = t.compares.size() + t.success.size() + t.failure.size();
  if (count > limits::operations_max)
    return error{errc::too_large, "the transaction has " + std::to_string(count) +
                                      " compares and operations, the limit is " +
                                      std::to_string(limits::operations_max)};
  for (auto& c : t.compares) {
    if (auto ok = validate_key(c.key, bounds); !ok) return ok;
    if (auto ok = validate_value(c.key, c.value, bounds); !ok) return ok;
  }
  if (auto ok = validate_operations(t.success, bounds); !ok) return ok;
  return validate_operations(t.failure, bounds);
}

/// `with_ends`: the command has the format version in which puts have an end.
std::size_t operations_size(const std::vector<operation>& operations, bool with_ends) {
  std::size_t size = 4;
  for (auto& op : operations) {
    size += encoded_size(op);
    if (auto* end = with_ends ? end_of(op) : nullptr) size += encoded_size(*end);
  }
  return size;
}

std::size_t transaction_size(const transaction& t, bool with_ends) {
  std::size_t size = 4;
  for (auto& c : t.compares)
    size += 4 + c.key.size() + 1 + 1 + 4 + c.value.size() + 8;
  return size + operations_size(t.success, with_ends) + operations_size(t.failure, with_ends);
}

} // namespace

bool may_grow(const command& c) {
  auto grows = [](const std::vector<operation>& operations) {
    return std::any_of(operations.begin(), operations.end(), [](auto& op) {
      auto* value_embedding = std::get_if<put_embedding_operation>(&op);
      return std::holds_alternative<put_operation>(op) || std::holds_alternative<increment_operation>(op) ||
             (value_embedding && !value_embedding->vectors.empty());
    });
  };
  if (std::holds_alternative<grant_lease>(c.body)) return true;
  auto* t = std::get_if<transaction>(&c.body);
  return t && (grows(t->success) || grows(t->failure));
}

std::size_t encoded_size(const operation& op) {
  if (auto* range = std::get_if<delete_range_operation>(&op))
    return 1 + 4 + range->start.size() + 4 + range->end.size();
  auto size = 1 + 4 + key_of(op)->size();
  if (auto* put = std::get_if<put_operation>(&op)) size += 4 + put->value.size() + 1;
  if (std::holds_alternative<increment_operation>(op)) size += 8;
  if (auto* value_embedding = std::get_if<put_embedding_operation>(&op))
    size += 8 + 8 + 1 + 4 + value_embedding->vectors.size();
  return size;
}

std::size_t encoded_size(const command& c) {
  std::size_t size = 1 + 1 + 1 + 1; // version, two optionals, alternative
  if (c.author) size += author_bytes;
  if (c.session) size += 3 * 8;
  if (c.idempotency) size += 4 + c.idempotency->key.size() + 2 * 8;
  if (auto* t = std::get_if<transaction>(&c.body)) return size + transaction_size(*t, sets_ends(*t));
  if (auto* change = std::get_if<access_change>(&c.body)) return size + encode(*change).size();
  if (std::holds_alternative<grant_lease>(c.body)) return size + 8 + 8;
  if (auto* e = std::get_if<expire_keys>(&c.body)) return size + 4 + 8 * e->leases.size() + 8 + 4 + 8;
  if (auto* set = std::get_if<set_embedding>(&c.body)) return size + model_size(set->model);
  if (std::holds_alternative<retry_embeddings>(c.body)) return size;
  if (std::holds_alternative<set_memory_alarm>(c.body) || std::holds_alternative<hold_feature_level>(c.body))
    return size + 1;
  if (std::holds_alternative<raise_feature_level>(c.body)) return size + 4;
  return size + (std::holds_alternative<open_session>(c.body) ? 0 : 8);
}

std::size_t encoded_size(const command_result& r) {
  std::size_t size = 1 + 1 + 1 + 1 + 8 + 8 + 4;
  for (auto& op : r.results) {
    size += 1 + 1; // alternative; bool or presence
    if (auto* get = std::get_if<get_result>(&op); get && get->found)
      size += 4 + get->found->key.size() + 4 + get->found->value.size() + 1 + 3 * 8;
    if (std::holds_alternative<increment_result>(op) || std::holds_alternative<delete_range_result>(op))
      size += 8 - 1;
    if (std::holds_alternative<lease_result>(op)) size += 16 - 1;
  }
  return size;
}

result<void> validate(const command& c, const command_bounds& bounds) {
  if (c.author) return error{errc::invalid_argument, "only a node says who the author of a command is"};
  if (c.session && (c.session->session.value == 0 || c.session->sequence.value == 0))
    return error{errc::invalid_argument, "session and sequence numbers start at 1"};
  if (c.session && c.session->lowest_outstanding > c.session->sequence)
    return error{errc::invalid_argument, "the lowest outstanding number is above the request's own"};
  if (c.idempotency &&
      (c.idempotency->key.empty() || c.idempotency->key.size() > limits::idempotency_key_bytes_max))
    return error{errc::invalid_argument, "an idempotency key has 1 to " +
                                             std::to_string(limits::idempotency_key_bytes_max) + " bytes"};
  if (auto* t = std::get_if<transaction>(&c.body))
    if (auto ok = validate_transaction(*t, bounds); !ok) return ok;
  if (auto* set = std::get_if<set_embedding>(&c.body))
    if (auto ok = validate_model(set->model); !ok) return ok;
  if (std::holds_alternative<raise_feature_level>(c.body))
    return error{errc::invalid_argument, "only the leader raises the feature level, by itself"};
  if (std::holds_alternative<expire_keys>(c.body))
    return error{errc::invalid_argument, "only the leader removes keys whose end has come, by itself"};
  if (auto* grant = std::get_if<grant_lease>(&c.body)) {
    if (auto ok = validate_ttl(grant->ttl_ms); !ok) return ok;
    if (grant->id)
      if (auto ok = validate_lease(grant->id); !ok) return ok;
  }
  if (auto* revoke = std::get_if<revoke_lease>(&c.body))
    if (auto ok = validate_lease(revoke->id); !ok) return ok;
  if (auto* change = std::get_if<access_change>(&c.body))
    if (auto ok = validate(*change); !ok) return ok;
  auto size = encoded_size(c);
  if (size > bounds.command_bytes_max)
    return error{errc::too_large, "the command has " + std::to_string(size) + " bytes, the limit is " +
                                      std::to_string(bounds.command_bytes_max)};
  return {};
}

} // namespace troupe
