#pragma once

// The uploader: lends backup::uploader a thread, so that a slow target holds up nothing else.

#include "actors/messages/uploader_messages.hpp"
#include "backup/uploader.hpp"

#include <caf/all.hpp>

#include <memory>

namespace troupe {

struct uploader_state {
  static inline const char* name = "uploader";

  std::shared_ptr<backup::uploader> core;
  caf::strong_actor_ptr raft;
  term_t term; ///< of the last order
  bool step_sent = false;
  std::string logged_problem;
};
using uploader_pointer = uploader_actor::stateful_pointer<uploader_state>;

uploader_actor::behavior_type uploader_behavior(uploader_pointer self,
                                                std::shared_ptr<backup::uploader> core);

} // namespace troupe
