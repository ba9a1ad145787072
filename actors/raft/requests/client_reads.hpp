#pragma once

// Everything that waits for a read index of the consensus core (raft/fsm.hpp, read): linearizable reads and
// searches, and checks that this node still leads. One table maps the id of each ReadIndex request to the
// reads or the check that wait for it.

#include "actors/raft/raft_context.hpp"
#include "actors/raft/requests/readiness_probes.hpp"

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <variant>
#include <vector>

namespace troupe {

class client_reads {
public:
  explicit client_reads(raft_context& ctx) : ctx_(ctx), probes_(ctx) {}

  /// Keeps the read for the next submit(), or refuses it if `options.reads_max` linearizable reads are
  /// waiting.
  void accept(const request& r, const read_request& q, const answer_sink_actor& caller);
  /// Likewise for a write that needs no log entry, as a linearizable read. False: it needs one.
  /// Such transactions are also refused beyond `options.writes_bytes_max`, decoded.
  bool accept_read_only(const request& r, const write_request& w, const answer_sink_actor& caller);
  /// Likewise, with `options.searches_max`.
  void accept(const request& r, const search_request& s, const answer_sink_actor& caller);
  /// Goes to the indexer like a linearizable search.
  void accept(const request& r, const collections_request& c, const answer_sink_actor& caller);
  /// A watch without `from` begins behind a linearizable read; others need none. Limited like a read.
  void accept(const request& r, const watch_request& w, const answer_sink_actor& caller);
  /// Answers with the read index itself, as backup_part::covers; limited like a read.
  void accept_backup(const request& r, const answer_sink_actor& caller);
  /// Passes stale reads and searches on. All linearizable ones accepted since the last call share one
  /// ReadIndex request; without a leader they keep waiting.
  void submit();
  /// Passes on what needs no read index. After a start that waits until the log is replayed, within the same
  /// limits as linearizable reads, so that no client sees the state go back.
  void submit_stale();

  /// Calls `done` once: with the commit index if a majority confirmed after this call that the leader leads,
  /// else with nothing. Precondition: a leader is known.
  using leadership_check = std::function<void(std::optional<index_t> confirmed)>;
  void confirm_leadership(leadership_check done);

  /// Handles output::reads and output::reads_failed.
  void process(const raft::output& out);
  /// Call it when entries have been applied.
  void applied() { probes_.advance(); }
  /// Refuses the reads and searches whose deadline has passed.
  void refuse_overdue();
  /// To be called several times a second, with refuse_watches(). Ends the waiting watches when there has been
  /// a reason for `options.no_leader_wait_ms`, which is longer than an ordinary election.
  void end_watches(const std::optional<refusal>& why);

private:
  struct waiting_backup {
    answer_sink_actor sink;
    std::uint64_t id = 0; ///< the caller's request id
    deadline due;
  };
  struct batch {
    std::vector<routed_query> queries;
    std::vector<routed_search> searches;
    std::vector<waiting_backup> backups;
    std::vector<routed_watch> watches;
    std::vector<routed_query> probes;

    /// Returns how many of them count against `options.reads_max`.
    std::size_t reads() const { return queries.size() + backups.size() + watches.size() + probes.size(); }
    bool empty() const { return reads() == 0 && searches.empty(); }
    void take_all(batch& from);
  };
  using waiting = std::variant<batch, leadership_check>;

  index_t replay_end() const;
  bool replays() const { return ctx_.facts.applied < replay_end(); }
  template <class Routed>
  void keep_stale(std::vector<Routed>& list, Routed routed, std::size_t waiting_max);
  void pass_on(index_t index, batch ready);
  void index_known(const raft::read_ready& ready);
  void wait_again(std::uint64_t id);
  void refuse_overdue(batch& from);

  raft_context& ctx_;
  readiness_probes probes_;
  batch stale_;                              ///< accepted since the last submit(), or during the replay
  batch accepted_;                           ///< linearizable ones without a ReadIndex request
  std::map<std::uint64_t, waiting> waiting_; ///< by the id of the ReadIndex request
  std::uint64_t last_id_ = 0;
  std::size_t queries_ = 0;         ///< with backups and watches, in accepted_ and waiting_
  std::size_t searches_ = 0;        ///< likewise
  std::optional<deadline> cut_off_; ///< while there is a reason to end the watches
  bool hub_may_wait_ = false;       ///< it has got watches since they were last ended
  /// Of the read-only transactions that exist, here or in the storage actor, whose thread frees them.
  std::shared_ptr<std::atomic<std::size_t>> read_only_bytes_ = std::make_shared<std::atomic<std::size_t>>(0);
};

} // namespace troupe
