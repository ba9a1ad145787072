#pragma once

// Messages of the uploader, which writes the continuous backup on its own thread. Local only.

#include "backup/upload_order.hpp"
#include "messages/local_message.hpp"

#include <caf/typed_actor.hpp>

namespace troupe {

/// Tells the uploader to give up its present work, because this node no longer leads or is quarantined.
struct stop_uploading {};
/// The uploader sends this to itself, to go on with its work after the messages that have arrived meanwhile.
struct upload_step {};
/// Tells the Raft actor that the node is stopping and has ceased to take requests. The Raft actor then sends
/// the last order, which ends the uploader.
struct end_backup {};

/// Reports the state of the backup to the Raft actor: in answer to an order, when a full backup has been
/// uploaded, and when the uploader has no work left.
struct upload_progress {
  term_t term; ///< the term of the last order
  backup::upload_report report;
  bool answers_order = false; ///< false: it follows an upload_step
};

using uploader_actor = caf::typed_actor<
    // from raft, one at a time; answered by upload_progress
    caf::reacts_to<backup::upload_order>,
    // from raft
    caf::reacts_to<stop_uploading>,
    // from itself: go on with a full backup, or with retention
    caf::reacts_to<upload_step>>;

/// Gives the Raft actor the uploader when that has been spawned, and again when it was replaced.
struct uploader_ready {
  uploader_actor uploader;
};

} // namespace troupe

TROUPE_LOCAL_MESSAGE(troupe::backup::upload_order)
TROUPE_LOCAL_MESSAGE(troupe::stop_uploading)
TROUPE_LOCAL_MESSAGE(troupe::upload_step)
TROUPE_LOCAL_MESSAGE(troupe::end_backup)
TROUPE_LOCAL_MESSAGE(troupe::upload_progress)
TROUPE_LOCAL_MESSAGE(troupe::uploader_ready)
