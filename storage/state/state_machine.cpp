#include "storage/state/state_machine.hpp"

#include "base/assert.hpp"
#include "base/deliberate_bug.hpp"
#include "base/entry_archive.hpp"
#include "command/codec.hpp"
#include "command/limits.hpp"
#include "storage/state/listings.hpp"
#include "storage/state/range_page.hpp"
#include "storage/state/state_machine_parts.hpp"

#include <algorithm>

namespace troupe::storage {

state_machine::state_machine(feature_level known, std::shared_ptr<value_pool> values)
    : parts_(std::make_unique<state_parts>()) {
  parts_->known_level = known;
  parts_->values = std::move(values);
}
state_machine::state_machine(std::unique_ptr<state_parts> parts) : parts_(std::move(parts)) {}
state_machine::state_machine(state_machine&&) noexcept = default;
state_machine& state_machine::operator=(state_machine&&) noexcept = default;
state_machine::~state_machine() = default;

index_t state_machine::applied() const {
  return parts_->index;
}
term_t state_machine::applied_term() const {
  return parts_->term;
}
revision_t state_machine::revision() const {
  return parts_->keys->revision();
}
revision_t state_machine::compacted() const {
  return parts_->keys->oldest_readable();
}
revision_t state_machine::changes_kept_after() const {
  return parts_->keys->compacted();
}
std::uint64_t state_machine::keys() const {
  return parts_->keys->keys();
}
std::uint64_t state_machine::logical_bytes() const {
  return parts_->keys->bytes() + parts_->embedding->bytes();
}
std::uint64_t state_machine::history_bytes() const {
  return parts_->keys->history_bytes();
}
std::uint64_t state_machine::sealed_bytes() const {
  return parts_->keys->sealed_bytes();
}
std::uint64_t state_machine::history_bytes_ever() const {
  return parts_->keys->history_bytes_ever();
}
bool state_machine::memory_alarm() const {
  return parts_->memory_alarm;
}
feature_level state_machine::level() const {
  return parts_->level;
}
const set_archive& state_machine::archive() const {
  return parts_->archive;
}
bool state_machine::level_held() const {
  return parts_->level_held;
}
std::uint64_t state_machine::sessions() const {
  return parts_->sessions.size();
}
std::uint64_t state_machine::idempotency_keys() const {
  return parts_->idempotency.size();
}
std::uint64_t state_machine::proposers() const {
  return parts_->proposers.windows().size();
}
std::uint64_t state_machine::proposer_bytes() const {
  return parts_->proposers.bytes();
}
const membership& state_machine::members() const {
  return parts_->members;
}
const access_table& state_machine::access() const {
  return parts_->access;
}
const collection_table& state_machine::collections() const {
  return parts_->embedding->collections();
}
const std::string& state_machine::audit() const {
  return parts_->audit;
}
std::int64_t state_machine::leader_time_ms() const {
  return parts_->time_ms;
}
std::optional<std::int64_t> state_machine::next_end_ms() const {
  return parts_->keys->ends().earliest();
}
const key_ends::lease_map& state_machine::leases() const {
  return parts_->keys->ends().leases();
}
std::vector<lease_change> state_machine::describe_leases() const {
  return parts_->keys->ends().describe_all();
}
std::vector<lease_change> state_machine::drain_lease_changes() {
  return parts_->keys->ends().drain_changes();
}
bool state_machine::has_keys_within(lease_id id, const granted_keys& keys) const {
  return parts_->keys->ends().keys_are_within(id, keys);
}
bool state_machine::may_use(lease_id id, const access_rights& rights) const {
  return parts_->may_use(id, rights);
}
std::size_t state_machine::read_views() const {
  return parts_->keys->read_views();
}

bool state_machine::compact_some(std::size_t work) {
  // Every part may free `work` elements per call, so that a long compaction does not delay freeing expired
  // keys.
  bool keys = parts_->keys->free_some(work);
  bool expired = parts_->idempotency.free_some(work);
  bool ended = parts_->sessions.free_some(work / limits::session_results_max + 1);
  bool vectors = parts_->embedding->free_some(work, *parts_->keys);
  return keys || expired || ended || vectors;
}

result<void> state_machine::relieve_values() {
  return parts_->values ? parts_->values->relieve() : result<void>{};
}

void state_machine::discard_vectors(std::string_view key) {
  const auto revision = parts_->keys->find(key)->mod_revision;
  parts_->embedding->forget(key, revision, *parts_->keys);
  parts_->embedding->add_pending(key, revision);
}

bool state_machine::can_apply(const entry& e) const {
  if (e.kind != entry_kind::command || level_needed(e.payload.view()) <= parts_->known_level) return true;
  // A raise has no effect while the level is held, so that the operator can still return to the older
  // version.
  return parts_->level_held && raises_level(e.payload.view());
}

command_result state_machine::apply(const entry& e) {
  work_budget all;
  return apply_within(e, all).value();
}

work_t state_machine::work_of(std::string_view command, work_t enough) const {
  const auto decoded = decode_command(command);
  return decoded ? storage::work_of(*decoded, command.size(), *parts_, enough) : 0;
}

std::optional<command_result> state_machine::apply_within(const entry& e, work_budget& step) {
  TROUPE_ASSERT(e.index == parts_->index + 1, "entries are applied in order, each once");
  TROUPE_ASSERT(e.term >= parts_->term, "terms never go back in a log");
  // Even decoding may be too much.
  auto needed = static_cast<work_t>(e.cost()) * work::of_logged_byte;
  if (needed > step.left()) return std::nullopt;
  auto decoded =
      e.kind == entry_kind::command ? decode_command(e.payload.view()) : result<command>{command{}};
  if (decoded && step.left() != work::unlimited)
    needed = storage::work_of(*decoded, e.cost(), *parts_, step.left());
  if (needed > step.left()) return std::nullopt;
  step.spend(needed);
  parts_->index = e.index;
  parts_->term = e.term;
  parts_->audit.clear();
  parts_->time_ms = std::max(parts_->time_ms, e.leader_time_ms);
  parts_->sessions.expire(parts_->time_ms);
  parts_->idempotency.expire(parts_->time_ms);
  switch (e.kind) {
  case entry_kind::noop: return command_result{};
  case entry_kind::command: return parts_->apply_command(e, decoded);
  case entry_kind::membership: return parts_->apply_membership(e.payload.view());
  }
  TROUPE_ASSERT(false, "every kind of entry is handled");
  return {};
}

namespace {

lease_status status_of(lease_id id, const key_ends::lease& lease) {
  return {id, lease.ttl_ms, lease.keys};
}

void answer_leases(const lease_query& q, const key_ends& ends, user_id of, query_result& answer) {
  if (!q.ids.empty()) {
    for (auto id : q.ids)
      if (auto* lease = ends.find(id, of)) answer.leases.push_back(status_of(id, *lease));
    return;
  }
  auto next = ends.leases().upper_bound(q.after);
  for (; next != ends.leases().end() && answer.leases.size() < limits::leases_at_once_max; ++next)
    if (next->second.belongs_to(of)) answer.leases.push_back(status_of(next->first, next->second));
  answer.more = next != ends.leases().end();
}

void answer_lease_keys(const lease_keys_query& q, const key_space& keys, query_result& answer) {
  const auto limit = std::max<std::size_t>(q.limit, 1);
  auto found = keys.ends().keys_of(q.lease, q.after, limit + 1);
  answer.more = found.size() > limit;
  if (answer.more) found.pop_back();
  for (auto& key : found) {
    answer.items.push_back(as_key_value(key, *keys.find(key), false));
  }
  if (auto* lease = keys.ends().find(q.lease)) answer.leases.push_back(status_of(q.lease, *lease));
}

/// Says when the items end, or would have ended if they had not been written since.
void add_ends(const key_space& keys, std::int64_t now_ms, query_result& answer) {
  if (!keys.had_ends()) return;
  for (std::uint32_t i = 0; i < answer.items.size(); ++i) {
    const auto end = keys.end_at(answer.items[i].key, answer.items[i].mod_revision);
    if (!end) continue;
    answer.ends.push_back(
        {i, end.is_time() ? std::max<std::int64_t>(end.time_ms() - now_ms, 0) : 0, end.lease()});
  }
}

/// Shortens a page that the vectors make too large.
void add_vectors(const state_parts& state, const query& q, query_result& answer) {
  const auto* range = std::get_if<range_query>(&q);
  std::size_t bytes = 0;
  for (const auto& item : answer.items) {
    const auto& model = state.embedding->model_of(item.key);
    const bool is_wanted = range && range->only_client_vectors ? model.clients_make_vectors()
                                                               : model.provider != embedding_provider::none;
    const auto* stored = is_wanted ? state.embedding->find(item.key, item.mod_revision) : nullptr;
    bytes += item.key.size() + item.value.size() + (stored ? stored->vectors.size() : 0);
    if (range && !answer.vectors.empty() && bytes > range->bytes_max) break;
    const auto* newest = state.keys->find(item.key);
    const bool is_newest = newest && newest->mod_revision == item.mod_revision;
    auto& shown = answer.vectors.emplace_back();
    if (stored) shown.vectors = stored->vectors;
    shown.superseded = !stored && !is_newest && is_wanted;
    shown.from_client = !shown.vectors.empty() && model.clients_make_vectors();
  }
  answer.more = answer.more || answer.vectors.size() < answer.items.size();
  answer.items.resize(answer.vectors.size());
}

} // namespace

std::optional<query_result> refuse_revision(revision_t at, revision_t oldest, revision_t newest) {
  if (at >= oldest && at <= newest) return std::nullopt;
  return query_result{at > newest ? query_outcome::future : query_outcome::compacted, newest, oldest, {}};
}

query_result run_query(const key_space& keys, const query& q, revision_t oldest, revision_t newest,
                       user_id leases_of) {
  auto at = std::visit([](auto& one) { return one.at; }, q).value_or(newest);
  if (auto refused = refuse_revision(at, oldest, newest)) return *std::move(refused);
  if (auto* range = std::get_if<range_query>(&q)) {
    range_page page{*range, at, oldest};
    work_budget all;
    page.advance(keys, all);
    return page.take();
  }
  if (const auto* directories = std::get_if<directory_query>(&q)) return list_directories(keys, *directories);
  if (const auto* versions = std::get_if<versions_query>(&q)) return list_versions(keys, *versions);
  query_result answer{.code = query_outcome::ok, .revision = at, .compacted = oldest, .items = {}};
  if (auto* leases = std::get_if<lease_query>(&q)) {
    answer_leases(*leases, keys.ends(), leases_of, answer);
    return answer;
  }
  if (auto* hanging = std::get_if<lease_keys_query>(&q)) {
    if (keys.ends().find(hanging->lease, leases_of)) answer_lease_keys(*hanging, keys, answer);
    return answer;
  }
  if (auto found = keys.get(std::get<get_query>(q).key, at)) answer.items.push_back(std::move(*found));
  return answer;
}

void state_parts::complete(const query& q, std::int64_t now_ms, query_result& found) const {
  found.changes_kept_after = std::min(keys->compacted(), found.compacted);
  found.compacted_by_client = compacted_by_client;
  if (asks_for_vectors(q)) add_vectors(*this, q, found);
  // Each lookup would pass all newer versions of the key.
  if (!std::holds_alternative<versions_query>(q)) add_ends(*keys, std::max(now_ms, time_ms), found);
  const auto is_over = [](auto& end) { return !end.lease && end.left_ms == 0; };
  if (deliberately(bug::expire_by_own_clock) && std::ranges::any_of(found.ends, is_over)) found.items.clear();
}

query_result state_machine::run(const query& q, std::int64_t now_ms, user_id leases_of) const {
  auto& keys = *parts_->keys;
  auto answer = run_query(keys, q, keys.oldest_readable(), keys.revision(), leases_of);
  parts_->complete(q, now_ms, answer);
  return answer;
}

} // namespace troupe::storage
