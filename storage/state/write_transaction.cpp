#include "storage/state/write_transaction.hpp"

#include "command/vectors.hpp"
#include "command/write_warnings.hpp"
#include "storage/state/embedded_text.hpp"
#include "storage/state/state_machine_parts.hpp"

#include <algorithm>
#include <limits>

namespace troupe::storage {

namespace {

/// When a key expires that is written now.
end_mark expiry_mark(const state_parts& state, std::string_view key, const key_end& expiry) {
  switch (expiry.when) {
  case key_end::kind::never: break;
  case key_end::kind::keep:
    if (const auto* before = state.keys->find(key)) return before->end();
    break;
  case key_end::kind::after:
    // The log of an old leader may have any time.
    return end_mark::at(std::min(state.time_ms, std::numeric_limits<std::int64_t>::max() - expiry.ttl_ms) +
                        expiry.ttl_ms);
  case key_end::kind::lease: return end_mark::with(expiry.lease);
  }
  return {};
}

/// A client's new vector replaces one that the value has inherited. Snapshots do not tell which those are, so
/// it replaces any.
bool replaces_vectors(const state_parts& state, const put_embedding_operation& op) {
  const auto& model = state.embedding->model_of(op.key);
  return state.level >= levels::kept_vectors && model.provider == embedding_provider::client &&
         op.outcome == embedding_outcome::embedded && valid_vectors(op.vectors.view(), model.dimension);
}

/// Whether a new value of the key inherits the vectors of the former one, if that has any. With
/// `may_get_vectors`, an earlier operation of the transaction may still store them.
bool inherits_vectors(const state_parts& state, std::string_view key, const blob& value, media_type type,
                      bool asked, bool may_get_vectors, std::size_t& bytes_left,
                      bool has_same_strings = false) {
  const auto& table = *state.embedding;
  if (!table.keeps_vectors() || state.level < levels::kept_vectors) return false;
  if (!table.model_of(key).nodes_make_vectors()) return asked;
  const auto* before = state.keys->find(key);
  if (!before || before->type() != type) return false;
  const auto bytes = before->value.size() + value.size();
  if (bytes > bytes_left) return false;
  bytes_left -= bytes;
  // The comparison is charged even if it is skipped, because which values have vectors may differ between
  // nodes for a while, and what is left decides about later values.
  const auto* committed = state.keys->find_committed(key);
  if (!may_get_vectors && !(committed && table.find(key, committed->mod_revision))) return false;
  if (type != media_type::json) return before->value == value;
  if (has_same_strings) return true;
  std::span<const std::string> fields;
  if (const auto* in = table.collections().of_key(key)) fields = in->settings.embedded_fields;
  return same_embedded_text(before->value.loaded().view(), value.view(), fields, state.level);
}

/// A value whose embedding has failed gets another try when it is put again.
bool is_worth_inheriting(const embedding_table& table, std::string_view key, revision_t mod_revision) {
  const auto* stored = table.find(key, mod_revision);
  return stored &&
         (stored->outcome == embedding_outcome::embedded || !table.model_of(key).nodes_make_vectors());
}

} // namespace

write_transaction::write_transaction(state_parts& state, const transaction& t, const access_rights& rights,
                                     scan_budget budget)
    : transaction_limits(t.is_rich(), state.level, budget), state_(state), keys_(*state.keys),
      rights_(rights), keeps_order_(t.keep_order) {}

bool write_transaction::put_alone(state_parts& state, put_operation& op) {
  auto& keys = *state.keys;
  const auto* before = state.embedding->keeps_vectors() ? keys.find(op.key) : nullptr;
  const auto replaced = before ? before->mod_revision : revision_t{};
  auto comparable_bytes = limits::compared_text_bytes_max;
  const bool inherits =
      before && inherits_vectors(state, op.key, op.value, op.type, op.keep_vector, false, comparable_bytes);
  const bool created =
      keys.put(op.key, state.kept(std::move(op.value)), op.type, expiry_mark(state, op.key, op.end));
  keys.commit();
  publish(state, {inherits ? side_effect::kind::inheriting_put : side_effect::kind::put, op.key, replaced,
                  keys.revision()});
  return created;
}

/// The first call for a lease must come before this transaction changes its keys.
write_transaction::lease_use& write_transaction::use_of(lease_id id) {
  const auto& lease = *keys_.ends().find(id);
  const auto [use, is_first] = leases_.try_emplace(id, lease_use{lease.keys, lease.key_bytes});
  if (is_first) use->second.allowed = state_.may_use(id, rights_);
  return use->second;
}

bool write_transaction::require(std::string_view key) {
  if (keys_.find(key)) return true;
  refuse(outcome::key_absent);
  return false;
}

bool write_transaction::require_expiry(std::string_view key) {
  if (level() < levels::lossless_writes || (may_read(key) && keys_.find(key))) return true;
  refuse(outcome::key_absent,
         may_read(key) ? "the key " + quoted_key(key) + " has no TTL to keep; it may have expired"
                       : "keeping the TTL of " + quoted_key(key) + " needs the permission to read it");
  return false;
}

bool write_transaction::may_lose_vector(const state_parts& state, const put_operation& op) {
  return state.embedding->keeps_vectors() && !op.keep_vector && !op.drop_vector &&
         state.level >= levels::lossless_writes && state.embedding->model_of(op.key).clients_make_vectors();
}

bool write_transaction::keeps_vector(const put_operation& op) {
  if (op.drop_vector) losing_vectors_.erase(op.key);
  if (!may_lose_vector(state_, op)) return op.keep_vector;
  if (may_read(op.key)) {
    const auto* former = keys_.find(op.key);
    if (!former) return false;
    if (former->value == op.value) return true;
    const auto* committed = keys_.find_committed(op.key);
    const auto* stored = committed ? state_.embedding->find(op.key, committed->mod_revision) : nullptr;
    if (!stored || stored->outcome != embedding_outcome::embedded) return false;
  }
  losing_vectors_.insert(op.key);
  return false;
}

bool write_transaction::admit(std::string_view key, const key_end& expiry) {
  if (expiry.when != key_end::kind::lease) return true;
  if (!keys_.ends().find(expiry.lease) || !use_of(expiry.lease).allowed) {
    foreign_lease_ = state_.shows_as_foreign(expiry.lease);
    refuse(outcome::lease_unknown);
    return false;
  }
  auto& use = use_of(expiry.lease);
  const auto* committed = keys_.find_committed(key);
  if (committed && committed->end().lease() == expiry.lease) return true;
  ++use.keys; // also for a key that this transaction attaches twice
  use.bytes += key.size();
  if (use.keys <= limits::lease_keys_max && use.bytes <= limits::lease_bytes_max) return true;
  refuse(outcome::lease_full);
  return false;
}

/// Call before a value is overwritten or deleted. Returns side_effect::replaced.
revision_t write_transaction::before_write(const version& replaced) {
  if (const auto lease = replaced.end().lease()) use_of(lease);
  return state_.embedding->keeps_vectors() ? replaced.mod_revision : revision_t{};
}

revision_t write_transaction::before_write(std::string_view key) {
  const bool matters = state_.embedding->keeps_vectors() || !keys_.ends().leases().empty();
  const auto* replaced = matters ? keys_.find(key) : nullptr;
  return replaced ? before_write(*replaced) : revision_t{};
}

void write_transaction::record(side_effect::kind what, std::string_view key, revision_t replaced) {
  wrote_ = true;
  journal_.push_back({what, key, replaced, writing()});
}

bool write_transaction::put(std::string_view key, blob value, media_type type, const key_end& expiry,
                            bool keep_vector, bool has_same_strings) {
  const bool inherits = inherits_vectors(state_, key, value, type, keep_vector, stores_vectors_,
                                         comparable_bytes_, has_same_strings);
  record(inherits ? side_effect::kind::inheriting_put : side_effect::kind::put, key, before_write(key));
  return keys_.put(key, state_.kept(std::move(value)), type, expiry_mark(state_, key, expiry));
}

void write_transaction::rewrite(std::string_view key, const version& v, const key_end& expiry) {
  record(side_effect::kind::rewrite, key, before_write(v));
  keys_.put(key, v.value, v.type(), expiry_mark(state_, key, expiry));
}

bool write_transaction::erase(std::string_view key) {
  const auto replaced = before_write(key);
  if (!keys_.erase(key)) return false;
  record(side_effect::kind::erase, key, replaced);
  return true;
}

std::size_t write_transaction::erase_range(std::string_view start, std::string_view end,
                                           std::vector<key_value>* previous) {
  if (is_rich() && !budget().spend_range()) return 0;
  if ((!is_rich() && ranges_left_-- == 0) || !keys_.fits(start, end, deletable_keys_, deletable_bytes_)) {
    refuse(outcome::range_too_large);
    return 0;
  }
  const auto count =
      keys_.erase_range(start, end, [this, previous](std::string_view key, const version& newest) {
        if (auto value = previous ? value_for_result(key, &newest) : std::nullopt)
          previous->push_back(*std::move(value));
        const bool own = newest.mod_revision == writing();
        record(own ? side_effect::kind::erase_own_write : side_effect::kind::erase,
               erased_keys_.emplace_front(key), before_write(newest));
      });
  if (count != 0 && ++erased_ranges_ <= described_ranges_max)
    erased_text_ += (erased_text_.empty() ? "deleted " : ", ") + std::to_string(count) +
                    (count == 1 ? " key from " : " keys from ") + quoted_key(start, described_bound_bytes) +
                    (end.empty() ? " on" : " to " + quoted_key(end, described_bound_bytes));
  return count;
}

std::string write_transaction::describe_erased_ranges() const {
  if (erased_ranges_ <= described_ranges_max) return erased_text_;
  return erased_text_ + ", and keys of " + std::to_string(erased_ranges_ - described_ranges_max) +
         " more ranges";
}

bool write_transaction::put_embedding(put_embedding_operation& op) {
  const auto* v = keys_.find(op.key);
  const auto about = op.mod_revision ? op.mod_revision : writing();
  const auto& model = state_.embedding->model_of(op.key);
  const bool fits = state_.embedding->accepts(op.key, op.model);
  if (!v || v->mod_revision != about || !fits) return false;
  // Recorded even if the value already has its vectors. They may come from a snapshot, whose embeddings can
  // be newer than its index (storage/snapshots/read_view.hpp), while a search index that follows the log does
  // not have them yet.
  op.mod_revision = about;
  stores_vectors_ = true;
  const bool is_usable =
      op.outcome != embedding_outcome::embedded || valid_vectors(op.vectors.view(), model.dimension);
  if (is_usable) losing_vectors_.erase(op.key);
  journal_.push_back({side_effect::kind::embedding, op.key, {}, wrote_ ? writing() : keys_.revision(), &op});
  return is_usable;
}

void write_transaction::publish(state_parts& state, const side_effect& effect) {
  using kind = side_effect::kind;
  auto& table = *state.embedding;
  const bool carries =
      effect.what == kind::rewrite ||
      (effect.what == kind::inheriting_put && is_worth_inheriting(table, effect.key, effect.replaced));
  if (auto* op = effect.embedding) {
    if (replaces_vectors(state, *op)) table.forget(effect.key, op->mod_revision, *state.keys);
    table.put_embedding(effect.key, op->mod_revision, op->outcome, state.kept(std::move(op->vectors)));
  } else if (!carries || !table.carry_over(effect.key, effect.revision)) {
    if (effect.replaced) table.forget(effect.key, effect.replaced, *state.keys);
    const bool has_value = effect.what != kind::erase && effect.what != kind::erase_own_write;
    if (has_value && table.keeps_vectors()) table.add_pending(effect.key, effect.revision);
  }
  // The feed already has the keys that this transaction wrote, and bounds the changes of one entry.
  if (effect.what != kind::erase_own_write)
    state.feed.add(state.index, effect.revision, effect.key, state.keys->keys());
}

void write_transaction::note_order() {
  std::map<std::string_view, std::uint32_t> last_writes;
  std::uint32_t position = 0;
  for (const auto& effect : journal_) {
    if (effect.embedding) continue;
    const auto* v = keys_.versions_of(effect.key);
    if (v && !ends_nothing(*v)) last_writes[effect.key] = position++;
  }
  write_orders::order order{writing(), {}};
  order.positions.reserve(last_writes.size());
  for (const auto& written : last_writes)
    order.positions.push_back(written.second);
  if (!std::ranges::is_sorted(order.positions)) keys_.orders().add(std::move(order));
}

outcome write_transaction::finish() {
  // This comes last. A node that has loaded a snapshot may know vectors from later entries, but only of
  // values that stay until then, so only where the transaction is refused anyway.
  for (const auto key : losing_vectors_)
    if (verdict() == outcome::applied && keys_.find(key))
      refuse(outcome::loses_vector,
             "the put of " + quoted_key(key) +
                 (may_read(key) ? "" : ", by a user who may not read whether it has a vector"));
  if (const auto code = verdict(); code != outcome::applied) {
    std::vector<std::string_view> written;
    written.reserve(journal_.size());
    for (const auto& effect : journal_)
      written.push_back(effect.key);
    keys_.rollback(written);
    return code;
  }
  if (keeps_order_ && journal_.size() > 1) note_order();
  if (wrote_) keys_.commit();
  for (const auto& effect : journal_)
    publish(state_, effect);
  return outcome::applied;
}

} // namespace troupe::storage
