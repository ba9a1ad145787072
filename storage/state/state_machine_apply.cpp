// Applies each kind of command to the state.

#include "base/assert.hpp"
#include "base/deliberate_bug.hpp"
#include "base/entry_archive.hpp"
#include "command/codec.hpp"
#include "storage/state/operations/operations.hpp"
#include "storage/state/permissions.hpp"
#include "storage/state/state_machine_memory.hpp"
#include "storage/state/state_machine_parts.hpp"

#include <algorithm>

namespace troupe::storage {

namespace {

/// A repetition may name other keys than the first request did, and rights may have ended since.
command_result recall_for(const access_rights& rights, const blob& remembered) {
  auto r = recall(remembered);
  const auto is_hidden = [&](const operation_result& one) {
    return shows_value(one, [&](const key_value& shown) { return !rights.read.contains(shown.key); });
  };
  if (std::ranges::none_of(r.results, is_hidden)) return r;
  r.results.clear();
  r.truncated = true;
  return r;
}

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

command_result state_parts::apply_command(const entry& e, result<command>& decoded) {
  if (e.from.number != 0) {
    switch (proposers.note(e.from, index, time_ms, level)) {
    case proposal_verdict::fresh: break;
    case proposal_verdict::repeated:
      if (deliberately(bug::repeat_proposal)) break;
      return answer(outcome::repeated);
    case proposal_verdict::forgotten: return answer(outcome::proposal_forgotten);
    case proposal_verdict::full: return answer(outcome::sessions_full);
    }
  }
  if (!decoded) {
    TROUPE_ASSERT(decoded.error().code != errc::foreign,
                  "what only a later version understands is not applied");
    return answer(outcome::malformed);
  }
  // Only the leader's own commands have no proposal id.
  if (e.from.number == 0 && !decoded->author) decoded->author = member_caller;
  if (authorize(access, *decoded, level)) return answer(outcome::denied);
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
  // Likewise when a lease with that number has come or gone, or the revision of a compaction has come.
  bool has_run = r.code == outcome::applied || r.code == outcome::lease_unknown ||
                 r.code == outcome::lease_exists || r.code == outcome::revision_in_future ||
                 std::holds_alternative<transaction>(c.body);
  if (has_run) idempotency.remember_result(*c.idempotency, r, time_ms);
  return r;
}

/// Applies the body of one command.
struct state_parts::executor {
  state_parts& s;
  const access_rights& rights;
  caller_id author;

  command_result operator()(transaction& t) const {
    auto r = run_transaction(s, t, rights);
    if (!s.audit.empty())
      s.audit = "by=" + s.access.name_of(author) + " " + s.audit + " at revision " +
                std::to_string(r.revision.value);
    return r;
  }
  command_result operator()(const open_session&) const {
    session_id id{s.index.value};
    if (!s.sessions.open(id, s.time_ms, s.level, rights.user)) return s.answer(outcome::sessions_full);
    auto r = applied();
    r.session = id;
    return r;
  }
  command_result operator()(const close_session& close) const {
    return s.sessions.close(close.session, rights.user) ? applied() : s.answer(outcome::session_unknown);
  }
  command_result operator()(const grant_lease& grant) const { return s.apply(grant, rights.user); }
  command_result operator()(const revoke_lease& revoke) const { return s.apply(revoke, rights); }
  command_result operator()(const expire_keys& due) const { return s.apply(due); }
  command_result operator()(const access_change& changed) const { return s.apply(changed, author); }
  command_result operator()(const collection_change& changed) const { return s.apply(changed, author); }
  command_result operator()(const compact_history& compact) const {
    if (compact.exact && compact.revision > s.keys->revision()) return s.answer(outcome::revision_in_future);
    if (compact.exact && compact.keep_changes) return compact_before(compact.revision);
    if (compact.exact && compact.revision <= s.keys->compacted())
      return s.answer(outcome::revision_compacted);
    s.keys->compact(compact.revision);
    return applied();
  }
  command_result operator()(const skip_to_revision& skip) const {
    s.keys->skip_to(skip.revision);
    return s.keys->revision() > s.compacted_by_client ? compact_before(s.keys->revision()) : applied();
  }
  command_result operator()(const set_embedding& set) const {
    s.embedding->set(model_id{s.index.value}, set.model, *s.keys);
    return applied();
  }
  command_result operator()(const retry_embeddings&) const {
    s.embedding->retry();
    return applied();
  }
  command_result operator()(const set_memory_alarm& alarm) const {
    s.memory_alarm = alarm.on;
    return applied();
  }
  command_result operator()(const set_archive& set) const {
    s.archive = set;
    if (!set.reached) s.audit = "by=" + s.access.name_of(author) + " let the backup begin a new archive";
    return applied();
  }
  command_result operator()(const hold_feature_level& hold) const {
    s.set_level(s.level, hold.on, author);
    return applied();
  }
  command_result operator()(const raise_feature_level& raise) const {
    const auto wanted = deliberately(bug::apply_new_rules_early) ? s.known_level : raise.level;
    if (!s.level_held) s.set_level(std::max(s.level, wanted), false, author);
    return applied();
  }

  command_result compact_before(revision_t first_kept) const {
    if (s.compacted_by_client && first_kept <= s.compacted_by_client)
      return s.answer(outcome::revision_compacted);
    s.compacted_by_client = first_kept;
    if (first_kept) s.keys->compact(first_kept - 1);
    if (s.level >= levels::sealed_compactions) s.keys->seal(first_kept);
    return applied();
  }
  command_result applied() const { return s.answer(outcome::applied); }
};

command_result state_parts::execute(command& c, const access_rights& rights) {
  auto result = std::visit(executor{*this, rights, c.author}, c.body);
  if (const auto& now = embedding->collections(); now.version() != feed.collections_version()) feed.use(now);
  return result;
}

command_result state_parts::apply(const access_change& changed, caller_id author) {
  if (std::holds_alternative<initial_administrator>(changed.what) && access.on_since())
    return answer(outcome::applied);
  const auto before = access;
  if (auto code = access.apply(changed, index, level); code != outcome::applied) return answer(code);
  disown_leases(before);
  const auto* first = std::get_if<initial_administrator>(&changed.what);
  const bool only_turned_on =
      first && (before.token(first->token.hash.id()) || !access.token(first->token.hash.id()));
  audit = "by=" + before.name_of(author) + " " +
          describe(only_turned_on ? access_change{switch_access{true}} : changed) +
          (access.on_since() == index ? "; access control is on" : "");
  return answer(outcome::applied);
}

command_result state_parts::apply(collection_change changed, caller_id author) {
  if (!embedding->collections().has_tag_for(changed, level)) return answer(outcome::tag_differs);
  if (level >= levels::lossless_writes) {
    auto verdict = embedding->collections().complete(changed, embedding->state().model);
    verdict.revision = keys->revision();
    if (verdict.code != outcome::applied) return verdict;
  }
  const auto code = embedding->change_collections(changed, index, *keys);
  if (embedding->collections().version() == index)
    audit = "by=" + access.name_of(author) + " " + describe(changed);
  if (const auto& shared = embedding->state().model;
      code == outcome::applied && changed.drop_vectors && changed.settings && shared.clients_make_vectors() &&
      !keeps_client_vectors(shared, embedding->model_of(changed.settings->prefix)))
    feed.add_drop(index, changed.settings->prefix);
  return answer(code);
}

void state_parts::set_level(feature_level next, bool held, caller_id author) {
  if (next == level && held == level_held) return;
  if (level < levels::eviction && next >= levels::eviction) proposers.begin_level_2(index);
  // Below that level, snapshots have no summary, so the nodes have different ones.
  if (level < levels::compaction_records && next >= levels::compaction_records)
    keys->deletions() = deletion_summary{keys->revision()};
  if (level < levels::whole_embeddings && next >= levels::whole_embeddings) embedding->retry(true);
  level = next;
  level_held = held;
  audit = "by=" + access.name_of(author) + " the feature level is " + std::to_string(level) +
          (level_held ? " and held" : "");
}

} // namespace troupe::storage
