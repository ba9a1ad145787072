#pragma once

// The first check of every request: is its token valid, and may its user ask this? It keeps strangers out of
// the log and the queues. Requests for keys are checked again where the keys are
// (docs/internals/decisions/0021).
//
// The access table of this node may be behind the cluster's. So a request is refused, and one that changes
// the cluster is let in, only by a table that is as new as a linearizable read. Only in an outage, and for
// local_options::without_leader, a denial by the node's own table stands.
// deferral.hpp lists all reasons for which a request waits here until the node is that new.

#include "actors/raft/requests/client_reads.hpp"
#include "actors/raft/requests/deferral.hpp"
#include "actors/raft/requests/first_model.hpp"
#include "actors/raft/requests/local_logins.hpp"

#include <functional>
#include <vector>

namespace troupe {

class access_gate {
public:
  /// Requests that wait for the newest table, and the bytes of their commands. Those that will probably be
  /// refused, or need no permission, have as much room of their own, so that they cannot crowd out an
  /// operator.
  static constexpr std::size_t waiting_max = 256;
  static constexpr std::size_t waiting_bytes_max = 32u << 20;
  /// Writes with embed=sync have room of their own too.
  static constexpr std::size_t embedding_max = 1'024;

  using pass_function = std::function<void(const request&, const answer_sink_actor&)>;

  /// `pass` gets the requests that were let in after waiting.
  access_gate(raft_context& ctx, client_reads& reads, pass_function pass)
      : ctx_(ctx), reads_(reads), pass_(std::move(pass)) {}

  /// True: go on with the request, whose `from.caller` is set. False: the gate refuses it or passes it on,
  /// now or later.
  bool admit(request& r, const answer_sink_actor& caller);
  /// Lets the request wait until the node has caught up, if there is room. It is judged again then.
  void defer(request&& r, const answer_sink_actor& caller, deferral reason);
  /// Call after each event. Returns whether it has passed requests on.
  bool advance();
  void refuse_overdue();
  /// A new member begins with an empty table, which allows everything. It shows no keys until it has caught
  /// up once.
  void joins() { joins_ = true; }
  void add_local_login(const add_token& login) { local_.add(login); }

private:
  struct waiting_request {
    request what;
    answer_sink_actor caller;
    deadline due;
    bool doubtful = false;        ///< this node would refuse it, or any user may send it
    std::uint64_t round = 0;      ///< its ReadIndex request; 0: it needs one
    std::optional<index_t> index; ///< the answer to that
  };

  std::optional<refusal> check(request& r) const;
  node_progress progress_for(const request& r) const;
  bool newer_table_may_allow(const credentials& from) const;
  std::optional<refusal> denial_without_leader(waiting_request& w) const;
  void ask_read_index();
  void end_joining();
  void decide(waiting_request& w);

  raft_context& ctx_;
  client_reads& reads_;
  pass_function pass_;
  local_logins local_;
  first_model model_{ctx_};
  std::vector<waiting_request> waiting_;
  std::uint64_t rounds_ = 0;
  bool caught_up_ = false; ///< the table has been the newest at some time since the start
  bool joins_ = false;
  bool asked_joined_at_ = false;
  std::optional<index_t> joined_at_; ///< a read index
  index_t announced_;                ///< the version of the table that the watch hub has
};

} // namespace troupe
