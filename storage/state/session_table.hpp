#pragma once

// Client sessions make it safe to retry a command (Raft dissertation §6.3). Part of the replicated state:
// depends only on the commands and leader times in the log. Not thread-safe.

#include "base/result.hpp"
#include "command/command.hpp"
#include "command/outcome.hpp"

#include <cstdint>
#include <deque>
#include <list>
#include <map>
#include <memory>
#include <vector>

namespace troupe::storage {

struct remembered_result {
  sequence_t sequence;
  blob result; ///< encoded by remember() (state_machine_memory.hpp)
};

struct session_state {
  sequence_t lowest{1}; ///< results of smaller numbers are forgotten
  /// Ordered by sequence, all in [lowest, lowest + limits::session_results_max).
  std::deque<remembered_result> results;
  user_id owner = {}; ///< for other users the session does not exist
};

/// One session as a read view sees it. The table copies the state before it changes it.
struct captured_session {
  session_id id;
  std::int64_t last_used_ms = 0;
  std::shared_ptr<const session_state> state;
};

class session_table {
public:
  /// Ends every session that was idle for limits::session_idle_ms, in at most limits::sessions_max short
  /// steps. free_some and open free the results later. `now_ms` never decreases.
  void expire(std::int64_t now_ms);

  /// When limits::sessions_max sessions are open, level 1 returns false; from level 2 on the least recently
  /// used session ends. Precondition: the id is larger than any before.
  bool open(session_id id, std::int64_t now_ms, unsigned level, user_id owner = {});
  /// Returns false if the session does not exist.
  bool close(session_id id, user_id user = {});

  struct admission {
    /// `applied`: the command is new and may be executed. Otherwise the reason for a refusal, unless there is
    /// a `replay`.
    outcome code = outcome::applied;
    /// The remembered result of this sequence number.
    const blob* replay = nullptr;
  };
  /// Always counts as use of the session. Forgets the results that the stamp declares no longer outstanding.
  admission admit(const session_stamp& stamp, std::int64_t now_ms, user_id user = {});
  /// Remembers the result of an admitted command. Does nothing if the command itself has closed the session.
  void remember_result(const session_stamp& stamp, const command_result& r);

  std::size_t size() const { return sessions_.size(); }
  /// Frees the results of about `work` ended sessions; returns whether there are more.
  bool free_some(std::size_t work);

  /// All sessions by id, without copying their results.
  std::vector<captured_session> capture() const;
  /// Restores an empty table: sessions by ascending id, then finish_load. errc::corrupt for a state that no
  /// table can have.
  result<void> load(session_id id, std::int64_t last_used_ms, session_state state);
  void finish_load();

private:
  struct use {
    session_id id;
    std::int64_t last_used_ms;
  };
  struct slot {
    std::shared_ptr<session_state> state;
    std::list<use>::iterator by_use;
  };

  void end(std::map<session_id, slot>::iterator place);
  void end_least_used();
  session_state& writable(slot& s);

  std::map<session_id, slot> sessions_;
  std::list<use> by_use_; ///< least recently used first
  std::vector<std::shared_ptr<session_state>> ended_;
  std::size_t result_bytes_ = 0; ///< of all remembered results of open sessions
};

} // namespace troupe::storage
