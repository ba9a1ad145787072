#pragma once

// Messages of the uploader, which writes the continuous backup on its own thread. Local only.

#include "backup/upload_order.hpp"

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/typed_actor.hpp>

namespace troupe {

/// This node no longer leads.
struct stop_uploading {};
struct upload_step {};
/// The node stops, and takes no more requests. The uploader gets its last order, after which it ends.
struct end_backup {};

/// Answers an order, and tells of a full backup that has ended.
struct upload_progress {
  term_t term; ///< of the last order
  backup::upload_report report;
  bool answers_order = false;
};

using uploader_actor = caf::typed_actor<
    // from raft, one at a time; answered by upload_progress
    caf::reacts_to<backup::upload_order>,
    // from raft
    caf::reacts_to<stop_uploading>,
    // from itself: go on with a full backup, or with retention
    caf::reacts_to<upload_step>>;

/// Sent when the uploader has been spawned, and again when it was replaced.
struct uploader_ready {
  uploader_actor uploader;
};

} // namespace troupe

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(troupe::backup::upload_order)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(troupe::stop_uploading)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(troupe::upload_step)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(troupe::end_backup)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(troupe::upload_progress)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(troupe::uploader_ready)
