// Applies each kind of command to the state.

#include "base/assert.hpp"
#include "base/deliberate_bug.hpp"
#include "base/entry_archive.hpp"
#include "command/codec.hpp"
#include "command/limits.hpp"
#include "storage/state/permissions.hpp"
#include "storage/state/state_machine_memory.hpp"
#include "storage/state/state_machine_parts.hpp"

#include <algorithm>
#include <compare>
#include <map>

namespace troupe::storage {

namespace {

/// The feature level whose rules apply: the level in force, even if this build supports newer ones.
feature_level rules_of(const state_parts& s) {
  return deliberately(bug::apply_new_rules_early) ? s.known_level : s.level;
}

bool satisfies(std::strong_ordering order, compare_op op) {
  switch (op) {
  case compare_op::equal: return order == 0;
  case compare_op::not_equal: return order != 0;
  case compare_op::less: return order < 0;
  case compare_op::greater: return order > 0;
  }
  return false;
}

std::uint64_t number_of(const version* v, compare_target target) {
  if (!v) return 0;
  switch (target) {
  case compare_target::mod_revision: return v->mod_revision.value;
  case compare_target::create_revision: return v->create_revision.value;
  case compare_target::version: return v->number();
  case compare_target::exists: return 1;
  case compare_target::value: break;
  }
  return 0;
}

/// A repetition may name other keys than the first request did, and rights may have ended since.
command_result recall_for(const access_rights& rights, const blob& remembered) {
  auto r = recall(remembered);
  const auto is_hidden = [&](const operation_result& one) {
    auto* got = std::get_if<get_result>(&one);
    return got && got->found && !rights.read.contains(got->found->key);
  };
  if (std::ranges::none_of(r.results, is_hidden)) return r;
  r.results.clear();
  r.truncated = true;
  return r;
}

/// The most frequent branch, which cannot be refused.
bool is_plain_put(const std::vector<operation>& operations) {
  auto* put = operations.size() == 1 ? std::get_if<put_operation>(&operations.front()) : nullptr;
  return put && put->end.when != key_end::kind::lease;
}

/// Whether the ranges that a branch deletes are within the limits. Checked before the branch runs, by the
/// keys that exist then.
bool may_delete_ranges(const std::vector<operation>& operations, const key_space& keys) {
  auto ranges_left = limits::range_deletions_max;
  auto keys_left = limits::deleted_range_keys_max;
  auto bytes_left = limits::deleted_range_bytes_max;
  return std::ranges::all_of(operations, [&](auto& op) {
    auto* range = std::get_if<delete_range_operation>(&op);
    return !range || (ranges_left-- > 0 && keys.fits(range->start, range->end, keys_left, bytes_left));
  });
}

/// Computes what the increments of a branch write, before the branch runs: an increment that is refused must
/// leave the state unchanged.
class counter_sums {
public:
  /// applied when all increments are possible; next() then returns their sums in order.
  outcome compute(const std::vector<operation>& operations, const key_space& keys) {
    auto counts = [](auto& op) { return std::holds_alternative<increment_operation>(op); };
    if (std::ranges::none_of(operations, counts)) return outcome::applied;
    for (auto& op : operations) {
      if (auto* put = std::get_if<put_operation>(&op)) {
        written_[put->key] = counter_number(put->value.view());
      } else if (auto* gone = std::get_if<delete_operation>(&op)) {
        written_[gone->key] = 0;
      } else if (auto* range = std::get_if<delete_range_operation>(&op)) {
        for (auto& [key, number] : written_)
          if (range->contains(key)) number = 0;
        deleted_.push_back(range);
      } else if (auto* add = std::get_if<increment_operation>(&op)) {
        auto number = number_in(add->key, keys);
        if (!number) return outcome::not_a_number;
        auto sum = add_to_counter(*number, add->by);
        if (!sum) return outcome::counter_overflow;
        written_[add->key] = sum;
        sums_.push_back(*sum);
      }
    }
    return outcome::applied;
  }
  std::int64_t next() { return sums_[next_++]; }

private:
  std::optional<std::int64_t> number_in(const std::string& key, const key_space& keys) const {
    if (auto earlier = written_.find(key); earlier != written_.end()) return earlier->second;
    if (std::ranges::any_of(deleted_, [&](auto* range) { return range->contains(key); })) return 0;
    if (deliberately(bug::lose_increments) && keys.revision() > keys.compacted()) {
      auto old = keys.get(key, keys.revision() - 1);
      return old ? counter_number(old->value.view()) : 0;
    }
    auto* v = keys.find(key);
    return v ? counter_number(v->value.view()) : 0;
  }

  /// The numbers of keys that earlier operations of the branch wrote; nothing for other values.
  std::map<std::string_view, std::optional<std::int64_t>> written_;
  std::vector<const delete_range_operation*> deleted_; ///< by earlier operations of the branch
  std::vector<std::int64_t> sums_;
  std::size_t next_ = 0;
};

/// Runs one branch of a transaction and collects the results of its operations.
class branch {
public:
  branch(state_parts& state, counter_sums& sums)
      : keys_(*state.keys), embedding_(*state.embedding), state_(state), sums_(sums) {}

  void run(std::vector<operation>& operations) {
    results_.reserve(operations.size());
    for (auto& op : operations)
      std::visit([this](auto& o) { run(o); }, op);
    if (wrote_) keys_.commit();
  }

  void answer(command_result& r) {
    r.truncated = got_bytes_ > limits::result_bytes_max;
    if (!r.truncated) r.results = std::move(results_);
  }

private:
  void run(put_operation& op) {
    results_.emplace_back(put_result{put(op.key, std::move(op.value), op.type, op.end)});
  }
  void run(touch_operation& op) {
    auto* v = keys_.find(op.key);
    results_.emplace_back(touch_result{v != nullptr});
    if (!v) return;
    if (embedding_.carry_over(op.key, writing()))
      write(op.key, blob{v->value}, v->type(), op.end);
    else
      put(op.key, blob{v->value}, v->type(), op.end);
  }
  void run(increment_operation& op) {
    auto sum = sums_.next();
    auto* v = keys_.find(op.key);
    put(op.key, blob{std::to_string(sum)}, v ? v->type() : media_type::json, op.end);
    results_.emplace_back(increment_result{sum});
  }
  void run(delete_operation& op) {
    forget_vectors(op.key);
    auto deleted = keys_.erase(op.key);
    results_.emplace_back(delete_result{deleted});
    if (!deleted) return;
    wrote_ = true;
    note(op.key);
  }
  void run(delete_range_operation& op) {
    auto deleted = keys_.erase_range(op.start, op.end, [this](std::string_view key, const version& newest) {
      if (embedding_.keeps_vectors()) embedding_.forget(key, newest.mod_revision);
      wrote_ = true;
      // The feed already has the keys that this transaction wrote, and bounds the changes of one entry.
      if (newest.mod_revision != writing()) note(key);
    });
    results_.emplace_back(delete_range_result{deleted});
  }
  void run(put_embedding_operation& op) {
    auto* v = keys_.find(op.key);
    auto about = op.mod_revision ? op.mod_revision : writing();
    // A vector without a model id comes from a client. It must not be stored for a model whose vectors the
    // cluster makes.
    auto& model = embedding_.state();
    bool fits = op.model ? op.model == model.id : model.model.provider == embedding_provider::client;
    bool current = v && v->mod_revision == about && embedding_.keeps_vectors() && fits;
    bool accepted = current && embedding_.put_embedding(op.key, about, op.outcome, std::move(op.vectors));
    results_.emplace_back(put_embedding_result{accepted});
    // Record the change even if the value already has its vectors. They may come from a snapshot,
    // whose embeddings can be newer than its index (storage/snapshots/read_view.hpp), while a search index
    // that follows the log does not have them yet.
    if (current) note(op.key);
  }
  void run(get_operation& op) {
    auto* v = keys_.find(op.key);
    if (v) got_bytes_ += op.key.size() + v->value.size();
    auto& found = std::get<get_result>(results_.emplace_back(get_result{})).found;
    // The result is too large already and will be dropped.
    if (v && got_bytes_ <= limits::result_bytes_max)
      found =
          key_value{std::move(op.key), v->value, v->type(), v->create_revision, v->mod_revision, v->number()};
  }

  /// Returns whether the key was absent.
  bool put(const std::string& key, blob&& value, media_type type, const key_end& end) {
    forget_vectors(key);
    if (embedding_.nodes_make_vectors()) embedding_.add_pending(key, writing());
    return write(key, std::move(value), type, end);
  }
  /// As put(), without regard to embeddings.
  bool write(const std::string& key, blob&& value, media_type type, const key_end& end) {
    const auto ends = end == key_end{} ? end_mark{} : state_.mark_of(end, keys_.find(key));
    bool created = keys_.put(key, std::move(value), type, ends);
    wrote_ = true;
    note(key);
    return created;
  }
  /// The revision that the writes of this branch get.
  revision_t writing() const { return keys_.revision() + 1; }
  void note(std::string_view key) {
    state_.feed.add(state_.index, wrote_ ? writing() : keys_.revision(), key);
  }
  /// Call before the newest value of the key is overwritten or deleted.
  void forget_vectors(std::string_view key) {
    if (!embedding_.keeps_vectors()) return;
    if (auto* v = keys_.find(key)) embedding_.forget(key, v->mod_revision);
  }

  key_space& keys_;
  embedding_table& embedding_;
  state_parts& state_;
  counter_sums& sums_;
  std::vector<operation_result> results_;
  std::size_t got_bytes_ = 0;
  bool wrote_ = false;
};

} // namespace

command_result state_parts::answer(outcome code) const {
  command_result r;
  r.code = code;
  r.revision = keys->revision();
  return r;
}

command_result state_parts::apply_membership(std::string_view payload) {
  auto decoded = decode<membership>(payload, "membership");
  if (!decoded) return answer(outcome::malformed);
  members = std::move(*decoded);
  audit = "the members are";
  for (auto& m : members.members)
    audit += " " + m.id.name + "=" + m.peer_address + (m.voter ? "" : "(learner)");
  return {};
}

command_result state_parts::apply_command(const entry& e) {
  if (e.from.number != 0) {
    switch (proposers.note(e.from, index, time_ms, rules_of(*this))) {
    case proposal_verdict::fresh: break;
    case proposal_verdict::repeated:
      if (deliberately(bug::repeat_proposal)) break;
      return answer(outcome::repeated);
    case proposal_verdict::forgotten: return answer(outcome::proposal_forgotten);
    case proposal_verdict::full: return answer(outcome::sessions_full);
    }
  }
  auto decoded = decode_command(e.payload.view());
  if (!decoded) {
    TROUPE_ASSERT(decoded.error().code != errc::foreign,
                  "what only a later version understands is not applied");
    return answer(outcome::malformed);
  }
  // Only the leader's own commands have no proposal id.
  if (e.from.number == 0 && !decoded->author) decoded->author = member_caller;
  if (authorize(access, *decoded)) return answer(outcome::denied);
  return apply_once(*decoded, *access.rights_of(decoded->author));
}

/// `rights` must not be used after the command has run, which may replace the access table.
command_result state_parts::apply_once(command& c, const access_rights& rights) {
  if (!c.session) return apply_idempotent(c, rights);
  auto admitted = sessions.admit(*c.session, time_ms, rights.user);
  if (admitted.replay && !deliberately(bug::repeat_session_request))
    return recall_for(rights, *admitted.replay);
  if (admitted.code != outcome::applied) return answer(admitted.code);
  auto r = apply_idempotent(c, rights);
  // Refusals are remembered too: a sequence number never gets two different results.
  sessions.remember_result(*c.session, r);
  return r;
}

command_result state_parts::apply_idempotent(command& c, const access_rights& rights) {
  if (!c.idempotency) return execute(c, rights);
  if (rights.user) encode_to(c.idempotency->key, rights.user); // each user has keys of its own
  auto admitted = idempotency.admit(*c.idempotency);
  if (admitted.replay) return recall_for(rights, *admitted.replay);
  if (admitted.code != outcome::applied) return answer(admitted.code);
  auto r = execute(c, rights);
  // The refusal of a transaction is remembered too: another copy of the request may be applied later, when a
  // value is a number again or a range is smaller, and must not contradict the answer that the client has.
  // Likewise when a lease with that number has come or gone.
  bool has_run = r.code == outcome::applied || r.code == outcome::lease_unknown ||
                 r.code == outcome::lease_exists || std::holds_alternative<transaction>(c.body);
  if (has_run) idempotency.remember_result(*c.idempotency, r, time_ms);
  return r;
}

command_result state_parts::execute(command& c, const access_rights& rights) {
  if (auto* t = std::get_if<transaction>(&c.body)) return run(*t, rights);
  if (std::holds_alternative<open_session>(c.body)) {
    session_id id{index.value};
    if (!sessions.open(id, time_ms, rules_of(*this), rights.user)) return answer(outcome::sessions_full);
    auto r = answer(outcome::applied);
    r.session = id;
    return r;
  }
  if (auto* close = std::get_if<close_session>(&c.body))
    return answer(sessions.close(close->session, rights.user) ? outcome::applied : outcome::session_unknown);
  if (auto* grant = std::get_if<grant_lease>(&c.body)) return apply(*grant, rights.user);
  if (auto* revoke = std::get_if<revoke_lease>(&c.body)) return apply(*revoke, rights);
  if (auto* due = std::get_if<expire_keys>(&c.body)) return apply(*due);
  if (auto* changed = std::get_if<access_change>(&c.body)) return apply(*changed, c.author);
  const auto before = std::pair{level, level_held};
  change(c);
  if (before != std::pair{level, level_held})
    audit = "by=" + access.name_of(c.author) + " the feature level is " + std::to_string(level) +
            (level_held ? " and held" : "");
  return answer(outcome::applied);
}

command_result state_parts::apply(const access_change& changed, caller_id author) {
  if (std::holds_alternative<initial_administrator>(changed.what) && access.on_since())
    return answer(outcome::applied);
  const auto before = access;
  if (auto code = access.apply(changed, index); code != outcome::applied) return answer(code);
  disown_leases(before);
  audit = "by=" + before.name_of(author) + " " + describe(changed) +
          (access.on_since() == index ? "; access control is on" : "");
  return answer(outcome::applied);
}

void state_parts::raise_to(feature_level next) {
  if (level < levels::eviction && next >= levels::eviction) proposers.begin_level_2(index);
  level = next;
}

/// Commands by which the cluster changes its own settings.
void state_parts::change(const command& c) {
  if (auto* set = std::get_if<set_embedding>(&c.body))
    embedding->set(model_id{index.value}, set->model, *keys);
  else if (std::holds_alternative<retry_embeddings>(c.body))
    embedding->retry();
  else if (auto* alarm = std::get_if<set_memory_alarm>(&c.body))
    memory_alarm = alarm->on;
  else if (auto* hold = std::get_if<hold_feature_level>(&c.body))
    level_held = hold->on;
  else if (auto* raise = std::get_if<raise_feature_level>(&c.body))
    raise_to(level_held ? level : std::max(level, raise->level));
  else
    keys->compact(std::get<compact_history>(c.body).revision);
}

bool state_parts::holds(const compare& c) const {
  auto* v = keys->find(c.key);
  if (c.target != compare_target::value) return satisfies(number_of(v, c.target) <=> c.number, c.op);
  if (!v) return c.op == compare_op::not_equal;
  return satisfies(v->value.view() <=> c.value.view(), c.op);
}

command_result state_parts::run(transaction& t, const access_rights& rights) {
  bool succeeded = true;
  for (auto& c : t.compares)
    succeeded = succeeded && holds(c);
  auto& operations = succeeded ? t.success : t.failure;
  counter_sums sums;
  if (!is_plain_put(operations)) {
    if (!may_delete_ranges(operations, *keys)) return answer(outcome::range_too_large);
    if (auto code = check_leases(operations, rights.leases_of()); code != outcome::applied)
      return answer(code);
    if (auto code = sums.compute(operations, *keys); code != outcome::applied) return answer(code);
  }
  const bool hidden = rights.user && hides_results(rights, t);
  branch chosen{*this, sums};
  chosen.run(operations);
  auto r = answer(outcome::applied);
  r.succeeded = succeeded;
  r.truncated = hidden;
  if (!hidden) chosen.answer(r);
  return r;
}

} // namespace troupe::storage
