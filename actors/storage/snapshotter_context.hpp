#pragma once

// What the parts of the snapshotter share: the files, and the way to the other actors.

#include "actors/messages/snapshotter_messages.hpp"
#include "actors/messages/supervisor_messages.hpp"
#include "actors/node_memory.hpp"
#include "base/file.hpp"

#include <string>
#include <variant>

namespace troupe {

/// The first five go to `raft`, the next one to the supervisor, and the others to `storage`. The actor gives
/// the answers of `storage` to the part that has asked.
using snapshotter_output = std::variant<snapshot_report, snapshot_piece, chunk_stored, snapshot_received,
                                        snapshot_damaged, fatal_failure, open_read_view_request,
                                        read_view_pull, close_read_view, state_release, state_install>;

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

  /// Stops the node, because the content of its disk is unknown.
  void fail_stop(const error& why) const {
    out.send(fatal_failure{code_of_failure(why), "snapshot: " + why.detail});
  }
};

} // namespace troupe
