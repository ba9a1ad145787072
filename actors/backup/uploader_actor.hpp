#pragma once

// The uploader actor runs backup::uploader on a thread of its own, so that a slow backup target holds up
// nothing else.

#include "actors/messages/uploader_messages.hpp"
#include "backup/uploader.hpp"

#include <caf/all.hpp>

#include <memory>

namespace troupe {

struct uploader_state {
  static inline const char* name = "uploader";

  std::shared_ptr<backup::uploader> core;
  caf::strong_actor_ptr raft; ///< the sender of the last order, which gets the upload_progress
  term_t term;                ///< the term of the last order
  bool step_sent = false;     ///< An upload_step is in this actor's mailbox.
  std::string logged_problem; ///< the failure that was logged; empty while uploads work
};
using uploader_pointer = uploader_actor::stateful_pointer<uploader_state>;

/// Carries out each upload order with `core`, and answers it with an upload_progress that has
/// `answers_order`. Send the next order only after that answer. Longer work goes on in steps between the
/// orders, and is reported without `answers_order` when a full backup is uploaded or no work is left.
/// An order that has `is_last` is carried out in one go, and then the actor quits without an answer.
/// A stop_uploading only abandons the present work.
uploader_actor::behavior_type uploader_behavior(uploader_pointer self,
                                                std::shared_ptr<backup::uploader> core);

} // namespace troupe
