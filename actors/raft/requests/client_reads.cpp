#include "actors/raft/requests/client_reads.hpp"

#include "actors/raft/requests/refusals.hpp"
#include "command/codec.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace troupe {

namespace {

/// Moves the whole vector if `to` is empty, which is the case unless several ReadIndex requests are answered
/// at once.
template <class T>
void append(std::vector<T>& to, std::vector<T>&& from) {
  if (to.empty())
    to = std::move(from);
  else
    to.insert(to.end(), std::move_iterator{from.begin()}, std::move_iterator{from.end()});
}

/// What the compares and operations take in memory, without the bytes of their keys and values.
std::size_t bytes_of_parts(const transaction& t) {
  auto bytes = t.compares.capacity() * sizeof(compare);
  for (const auto* branch : {&t.success, &t.failure}) {
    bytes += branch->capacity() * sizeof(operation);
    for (const auto& op : *branch)
      if (const auto* nested = std::get_if<transaction>(&op)) bytes += bytes_of_parts(*nested);
  }
  return bytes;
}

/// Adds its bytes to a sum as long as it exists.
struct charged_transaction {
  charged_transaction(transaction t, std::size_t size, std::shared_ptr<std::atomic<std::size_t>> to)
      : what(std::move(t)), bytes(size), sum(std::move(to)) {
    *sum += bytes;
  }
  charged_transaction(const charged_transaction&) = delete;
  charged_transaction& operator=(const charged_transaction&) = delete;
  ~charged_transaction() { *sum -= bytes; }

  transaction what;
  std::size_t bytes;
  std::shared_ptr<std::atomic<std::size_t>> sum;
};

} // namespace

void client_reads::batch::take_all(batch& from) {
  append(queries, std::move(from.queries));
  append(searches, std::move(from.searches));
  append(backups, std::move(from.backups));
  append(watches, std::move(from.watches));
  append(probes, std::move(from.probes));
}

/// A single voter commits its whole log with its first entry, unless there is no space for that.
index_t client_reads::replay_end() const {
  return ctx_.log.disk_full && !ctx_.log.room ? ctx_.replay.committed : ctx_.replay.expected;
}

template <class Routed>
void client_reads::keep_stale(std::vector<Routed>& list, Routed routed, std::size_t waiting_max) {
  if (list.size() >= waiting_max && replays())
    return ctx_.answers.refuse(routed.sink, routed.id, overloaded());
  list.push_back(std::move(routed));
}

void client_reads::accept(const request& r, const read_request& q, const answer_sink_actor& caller) {
  routed_query routed{caller, r.id, q.body, ctx_.due_in(r.timeout_ms), r.from.who()};
  routed.wait_for_revision = q.wait_for_revision;
  routed.local = r.local;
  if (q.mode == consistency::stale) {
    keep_stale(stale_.queries, std::move(routed), ctx_.options.reads_max);
  } else if (queries_ >= ctx_.options.reads_max) {
    ctx_.answers.refuse(caller, r.id, overloaded());
  } else {
    ++queries_;
    (r.from.readiness_probe ? accepted_.probes : accepted_.queries).push_back(std::move(routed));
  }
}

bool client_reads::accept_read_only(const request& r, const write_request& w,
                                    const answer_sink_actor& caller) {
  auto t = read_only_transaction(w.command.view());
  if (!t) return false;
  const auto bytes = w.command.size() + bytes_of_parts(*t);
  const auto held = read_only_bytes_->load();
  if (queries_ >= ctx_.options.reads_max || (held != 0 && held + bytes > ctx_.options.writes_bytes_max)) {
    ctx_.answers.refuse(caller, r.id, overloaded());
  } else {
    routed_query routed{caller, r.id, {}, ctx_.due_in(r.timeout_ms), r.from.who()};
    const auto charged = std::make_shared<charged_transaction>(*std::move(t), bytes, read_only_bytes_);
    routed.read_only = std::shared_ptr<const transaction>{charged, &charged->what};
    if (r.local.without_leader) {
      keep_stale(stale_.queries, std::move(routed), ctx_.options.reads_max);
    } else {
      ++queries_;
      accepted_.queries.push_back(std::move(routed));
    }
  }
  return true;
}

void client_reads::accept(const request& r, const search_request& s, const answer_sink_actor& caller) {
  routed_search routed{caller, r.id, s, ctx_.due_in(r.timeout_ms), r.from.who()};
  routed.is_probe = r.from.readiness_probe;
  // Later pages of a snapshot show results that were found with the first one, so there is nothing to
  // confirm.
  if (s.freshness == consistency::stale || continues_snapshot(s)) {
    keep_stale(stale_.searches, std::move(routed), ctx_.options.searches_max);
  } else if (searches_ >= ctx_.options.searches_max) {
    ctx_.answers.refuse(caller, r.id, overloaded());
  } else {
    ++searches_;
    accepted_.searches.push_back(std::move(routed));
  }
}

void client_reads::accept(const request& r, const collections_request& c, const answer_sink_actor& caller) {
  if (searches_ >= ctx_.options.searches_max) return ctx_.answers.refuse(caller, r.id, overloaded());
  ++searches_;
  routed_search routed{caller, r.id, {}, ctx_.due_in(r.timeout_ms), r.from.who()};
  routed.listing = c;
  routed.listing->level = ctx_.cluster_level();
  accepted_.searches.push_back(std::move(routed));
}

void client_reads::accept_backup(const request& r, const answer_sink_actor& caller) {
  if (queries_ >= ctx_.options.reads_max) return ctx_.answers.refuse(caller, r.id, overloaded());
  ++queries_;
  accepted_.backups.push_back({caller, r.id, ctx_.due_in(r.timeout_ms)});
}

void client_reads::accept(const request& r, const watch_request& w, const answer_sink_actor& caller) {
  routed_watch routed{caller, r.id, w, ctx_.due_in(r.timeout_ms), r.from.who(), r.local.without_leader};
  if (w.from && !ctx_.has_leader() && !r.local.without_leader) {
    // Cut off from the others this node would say for ever that nothing happens. Another one may know more.
    ctx_.answers.refuse(caller, r.id, no_leader_known(ctx_));
  } else if (w.from) {
    keep_stale(stale_.watches, std::move(routed), ctx_.options.reads_max);
  } else if (queries_ >= ctx_.options.reads_max) {
    ctx_.answers.refuse(caller, r.id, overloaded());
  } else {
    ++queries_;
    accepted_.watches.push_back(std::move(routed));
  }
}

void client_reads::submit_stale() {
  if (!stale_.empty() && !replays()) pass_on(index_t{}, std::exchange(stale_, {}));
}

void client_reads::submit() {
  submit_stale();
  if (accepted_.empty() || !ctx_.has_leader()) return;
  waiting_.emplace(++last_id_, std::exchange(accepted_, {}));
  ctx_.core->read({last_id_});
}

/// One message to the storage actor, to the indexer and to the watch hub. Backups only need the index.
void client_reads::pass_on(index_t index, batch ready) {
  if (!ready.queries.empty())
    ctx_.out.send(query_batch{index, std::move(ready.queries), ctx_.core ? ctx_.core->log_time_ms() : 0});
  for (const auto& probe : ready.probes)
    probes_.add(index, probe);
  for (auto& search : ready.searches)
    search.may_lag = search.is_probe && probes_.keeps_up();
  // The indexes replay the log later than the key space.
  if (!ready.searches.empty())
    ctx_.out.send(search_batch{std::max(index, replay_end()), std::move(ready.searches), ctx_.facts.access});
  if (!ready.watches.empty()) {
    hub_may_wait_ = true;
    ctx_.out.send(
        watch_batch{index, std::move(ready.watches), ctx_.facts.access, {}, ctx_.facts.collections});
  }
  for (auto& b : ready.backups)
    ctx_.answers.add(b.sink, answer{b.id, backup_part{index, 0, {}}});
}

void client_reads::confirm_leadership(leadership_check done) {
  waiting_.emplace(++last_id_, std::move(done));
  ctx_.core->read({last_id_});
  ctx_.schedule_ready();
}

void client_reads::process(const raft::output& out) {
  for (auto& ready : out.reads)
    index_known(ready);
  for (auto id : out.reads_failed)
    wait_again(id);
}

void client_reads::index_known(const raft::read_ready& ready) {
  batch all;
  for (auto id : ready.ids) {
    auto found = waiting_.extract(id);
    if (!found) continue;
    if (auto* done = std::get_if<leadership_check>(&found.mapped())) {
      (*done)(ready.index);
      continue;
    }
    auto& reads = std::get<batch>(found.mapped());
    queries_ -= reads.reads();
    searches_ -= reads.searches.size();
    all.take_all(reads);
  }
  probes_.note_read_index(ready.index);
  pass_on(ready.index, std::move(all));
}

/// The core returned no read index: the next submit() makes a new ReadIndex request for these reads.
void client_reads::wait_again(std::uint64_t id) {
  auto found = waiting_.extract(id);
  if (!found) return;
  if (auto* done = std::get_if<leadership_check>(&found.mapped())) return (*done)(std::nullopt);
  accepted_.take_all(std::get<batch>(found.mapped()));
}

void client_reads::refuse_overdue() {
  probes_.advance();
  const auto refuse_stale = [this](auto& q) {
    if (!q.due.passed(ctx_.now_ms)) return false;
    ctx_.answers.refuse(q.sink, q.id,
                        {refusal_kind::not_ready, 1'000,
                         ctx_.options.self.name + " is still replaying its log; ask another node"});
    return true;
  };
  std::erase_if(stale_.queries, refuse_stale);
  std::erase_if(stale_.searches, refuse_stale);
  std::erase_if(stale_.watches, refuse_stale);
  refuse_overdue(accepted_);
  for (auto& [id, who] : waiting_)
    if (auto* reads = std::get_if<batch>(&who)) refuse_overdue(*reads);
}

void client_reads::end_watches(const std::optional<refusal>& why) {
  if (!why) return cut_off_.reset();
  const auto patience_ms = ctx_.options.no_leader_wait_ms;
  if (!cut_off_) cut_off_ = ctx_.due_in(patience_ms);
  if (!cut_off_->passed(ctx_.now_ms)) return;
  if (std::exchange(hub_may_wait_, false)) ctx_.out.send(watch_batch{{}, {}, ctx_.facts.access, why});
  // A long poll without a revision would wait for a read index as long as for a change.
  queries_ -= std::erase_if(accepted_.watches, [&](const routed_watch& w) {
    const bool ends = w.request.wait && w.due.elapsed_ms(ctx_.now_ms) >= patience_ms;
    if (ends) ctx_.answers.refuse(w.sink, w.id, *why);
    return ends;
  });
}

void client_reads::refuse_overdue(batch& from) {
  auto refuse = [this](auto& reads) {
    return std::erase_if(reads, [this](auto& q) {
      if (!q.due.passed(ctx_.now_ms)) return false;
      ctx_.answers.refuse(q.sink, q.id, read_not_confirmed(ctx_));
      return true;
    });
  };
  queries_ -= refuse(from.queries) + refuse(from.backups) + refuse(from.watches) + refuse(from.probes);
  searches_ -= refuse(from.searches);
}

} // namespace troupe
