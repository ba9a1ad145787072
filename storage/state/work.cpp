#include "storage/state/work.hpp"

#include "base/one_of.hpp"
#include "command/json_patch.hpp"
#include "storage/state/key_counts.hpp"
#include "storage/state/state_machine_parts.hpp"

#include <algorithm>

namespace troupe::storage {

namespace {

constexpr work_t work_times(std::uint64_t count, work_t each) {
  return static_cast<work_t>(count) * each;
}

/// Adds up the work of the parts of a command.
class work_estimate {
public:
  /// Without a state, `is_known()` tells whether the sum means anything.
  work_estimate(const state_parts* state, bool has_model, work_t enough)
      : state_(state), has_model_(has_model), enough_(enough) {}

  work_t of(const command& c, std::size_t encoded_bytes) {
    sum_ = work_times(encoded_bytes, work::of_logged_byte);
    std::visit([this](const auto& body) { this->add(body); }, c.body);
    return sum_;
  }
  bool is_known() const { return is_known_; }

private:
  bool has_state() { return is_known_ = state_ != nullptr; }
  std::size_t stored_bytes(std::string_view key) const {
    const auto* stored = state_->keys->find(key);
    return stored != nullptr ? stored->value.size() : 0;
  }
  void add_range(const key_span& keys, work_t each, std::uint64_t keys_max) {
    if (!has_state()) return;
    const auto found = state_->keys->counts().tally(keys.start, keys.end);
    sum_ +=
        work::of_count + work_times(std::min(found.existing, keys_max), each) + work_times(found.slots, 1);
  }
  void add_lease(lease_id id) {
    const auto* lease = state_->keys->ends().find(id);
    sum_ += work_times(1 + (lease != nullptr ? lease->keys : 0), work::of_write);
  }

  void add(const transaction& t) {
    if (const auto* put = t.single_put()) return add(*put);
    any_part(t, [this](const auto& part) {
      this->add(part);
      return sum_ > enough_ || !is_known_;
    });
  }
  void add(const compare& c) {
    if (!c.end) sum_ += work::of_lookup;
    if (c.end) add_range(c.footprint().keys, work::of_visit + work_times(c.value.size() / 8, 1), UINT64_MAX);
  }
  void add(const get_operation& /*op*/) { sum_ += work::of_lookup; }
  void add(const put_operation& op) {
    sum_ += work::of_write;
    written_bytes_ += op.value.size();
    if (!has_model_ || op.type != media_type::json) return;
    const auto replaced = state_ != nullptr ? stored_bytes(op.key) : op.value.size();
    if (replaced != 0) sum_ += work_times(replaced + op.value.size(), work::of_parsed_byte);
  }
  void add(const merge_patch_operation& op) {
    if (!has_state()) return;
    // Earlier operations may have made this value larger. With a model, it is read again before and after.
    written_bytes_ += op.patch.size();
    sum_ += work::of_write +
            work_times((stored_bytes(op.key) + written_bytes_) * (has_model_ ? 3 : 1), work::of_parsed_byte);
  }
  void add(const json_patch_operation& op) {
    if (!has_state()) return;
    sum_ += work::of_write + work_times(op.patch.size(), work::of_parsed_byte);
    if (sum_ > enough_) return; // The forecast reads the patch.
    const auto bytes = stored_bytes(op.key) + written_bytes_;
    const auto forecast = forecast_json_patch(op.patch.view(), bytes);
    written_bytes_ += forecast.growth;
    sum_ += work_times(forecast.work + (has_model_ ? 2 * bytes + forecast.growth : 0), work::of_parsed_byte);
  }
  void add(const delete_range_operation& op) {
    add_range(op.footprint().keys, work::of_write, limits::deleted_range_keys_max);
  }
  void add(const range_operation& op) {
    const auto kept = op.limit.value_or(UINT32_MAX);
    add_range(op.footprint().keys, work::of_lookup, kept);
    if (op.sort != sort_target::key || op.filter != revision_filter{} || op.at)
      add_range(op.footprint().keys, work::of_visit, UINT64_MAX);
  }
  void
  add(const one_of<delete_operation, put_embedding_operation, increment_operation, touch_operation> auto&) {
    sum_ += work::of_write;
  }

  void add(const revoke_lease& revoke) {
    if (has_state()) add_lease(revoke.id);
  }
  void add(const expire_keys& due) {
    if (!has_state()) return;
    for (const auto id : due.leases)
      add_lease(id);
    if (state_->keys->ends().earliest().value_or(INT64_MAX) <= due.until_ms)
      sum_ += work_times(due.keys_max, work::of_write);
  }
  /// These may visit every key.
  void add(const one_of<set_embedding, retry_embeddings, collection_change> auto&) {
    if (has_state()) sum_ += work_times(1 + state_->keys->keys(), work::of_write);
  }
  /// The raise to levels::whole_embeddings visits every stored embedding.
  void add(const raise_feature_level& /*raise*/) {
    sum_ += work::of_write;
    if (has_model_ && has_state()) sum_ += work_times(state_->keys->keys(), work::of_write);
  }
  /// It may visit every user, and every lease with its keys. A login, which is frequent, changes nobody's
  /// permissions.
  void add(const access_change& change) {
    sum_ += work::of_count;
    if (!std::holds_alternative<add_token>(change.what) && has_state())
      sum_ += work_times(state_->access.items(), work::of_write) +
              work_times(state_->keys->ends().bytes(), work::of_parsed_byte);
  }
  void add(const one_of<open_session, close_session, compact_history, set_memory_alarm, hold_feature_level,
                        grant_lease, skip_to_revision, set_archive> auto&) {
    sum_ += work::of_write;
  }

  const state_parts* state_;
  bool has_model_;
  work_t enough_;
  work_t sum_ = 0;
  std::size_t written_bytes_ = 0;
  bool is_known_ = true;
};

} // namespace

work_t work_of(const command& c, std::size_t encoded_bytes, const state_parts& state, work_t enough) {
  return work_estimate{&state, state.embedding->keeps_vectors(), enough}.of(c, encoded_bytes);
}

std::optional<work_t> work_of(const command& c, std::size_t encoded_bytes, bool has_model) {
  work_estimate estimate{nullptr, has_model, work::unlimited};
  const auto sum = estimate.of(c, encoded_bytes);
  return estimate.is_known() ? std::optional{sum} : std::nullopt;
}

} // namespace troupe::storage
