#include "client/follow/follower.hpp"

#include "client/follow/session.hpp"

#include <thread>

namespace troupe::follow {

namespace {

/// Another follower takes over so long after a crash.
constexpr std::chrono::seconds lock_ttl{5};
constexpr std::chrono::milliseconds pause_min{100};
constexpr std::chrono::milliseconds pause_max{2'000};

bool may_pass(const failure& why) {
  using enum failure_kind;
  return why.no_room || why.kind == unavailable || why.kind == outcome_unknown || why.kind == timed_out ||
         why.kind == not_reached || why.kind == cursor_gone;
}

} // namespace

failure follower::run_session(std::optional<std::uint64_t>& reached) {
  const auto name = position_key(given_.collection);
  auto lock = take_lock(store_, name, {.ttl = lock_ttl, .wait = std::chrono::milliseconds{0}});
  std::optional<result<client::held_lock>> awaited;
  if (!lock && lock.error().kind == failure_kind::conflict) {
    user_.note("waiting for the lock " + name + ", which another follower holds");
    awaited.emplace(take_lock(store_, name, {.ttl = lock_ttl}));
  }
  const auto& held = awaited ? *awaited : lock;
  if (!held) return with_needed_permissions(held.error(), given_.collection);
  lease_ = held->lease().id().value;
  auto source = checked_source::open(given_);
  // It could be followed at the start. So it is being restored or migrated, or the message says what to do.
  if (!source) return {failure_kind::unavailable, source.error().detail};
  target to{store_, *held, given_.collection, user_.note};
  if (auto opened = to.open(); !opened) return with_needed_permissions(opened.error(), given_.collection);
  auto why = session{given_, user_, *source, to}.run();
  reached = to.stored().reached;
  return why;
}

failure follower::run() {
  if (const auto source = checked_source::open(given_); !source) return source.error();
  if (const auto own = store_.access({true}); !own) return own.error();
  std::optional<std::uint64_t> reached;
  std::optional<failure> last;
  for (auto pause = pause_min;; pause = std::min(2 * pause, pause_max)) {
    const auto before = reached;
    const auto why = run_session(reached);
    lease_ = 0;
    if (reached != before) {
      last.reset();
      pause = pause_min;
    }
    // A statement fails if a table is altered just then. The next session sees the new definition.
    if (!may_pass(why) && last && !may_pass(*last)) return why;
    if (may_pass(why) && last != why) user_.note(why.detail + "; trying again");
    last = why;
    std::this_thread::sleep_for(pause);
  }
}

void follower::hand_over() {
  const lease_id lease{lease_};
  if (!lease) return;
  if (const auto revoked = store_.revoke_lease(lease);
      !revoked && revoked.error().kind != failure_kind::conflict)
    user_.note("the lock ends by itself, since it could not be released: " + revoked.error().detail);
}

result<std::pair<std::string, bool>> remove_slot(const options& given) {
  auto db = connection::open(given.address, connection::purpose::queries);
  if (!db) return db.error();
  auto replication = open_replication(given, *db);
  if (!replication) return replication.error();
  slot own{*db, *replication, slot_name(given, db->database())};
  const auto removed = own.remove();
  if (!removed) return removed.error();
  return std::pair{own.name(), *removed};
}

} // namespace troupe::follow
