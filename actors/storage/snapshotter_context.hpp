#pragma once

// What the parts of the snapshotter share: the files, and the way to the other actors.

#include "actors/messages/snapshotter_messages.hpp"
#include "actors/messages/supervisor_messages.hpp"
#include "actors/node_memory.hpp"
#include "base/file.hpp"

#include <string>
#include <variant>

namespace troupe {

/// A message of the snapshotter. The first five types go to the Raft actor, fatal_failure to the supervisor,
/// and the others to the storage actor, whose answers the snapshotter gives to the part that has asked.
using snapshotter_output = std::variant<snapshot_report, snapshot_piece, chunk_stored, snapshot_received,
                                        snapshot_damaged, fatal_failure, open_read_view_request,
                                        read_view_pull, close_read_view, state_release, state_install>;

/// Sends the messages of the parts to other actors, and their answers to clients. The snapshotter implements
/// it.
class snapshotter_outbox {
public:
  virtual ~snapshotter_outbox() = default;
  virtual void send(snapshotter_output message) = 0;
  virtual void send(const answer_sink_actor& caller, answer one) = 0;
};

struct snapshotter_context {
  file_system& files;
  std::string directory; ///< It holds the snapshots.
  std::shared_ptr<node_memory> memory;
  snapshotter_outbox& out;

  /// Asks the supervisor to stop the node, because the content of its disk is unknown. The call returns.
  void fail_stop(const error& why) const {
    out.send(fatal_failure{code_of_failure(why), "snapshot: " + why.detail});
  }
};

} // namespace troupe
