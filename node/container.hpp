#pragma once

// What differs in the image of deploy/Dockerfile, which names its usual data directory in
// TROUPE_IMAGE_DATA_DIR. Arguments replace the image's CMD there, and with it the usual address and
// directory.

#include "config/load.hpp"

namespace troupe {

/// Sets in_image and image_data_dir.
void note_image(config::start_arguments& flags);
/// Warns of other data directories on the volume.
void notice_other_stores(config::node_config& config);

/// Listens for `troupe health --container`. -1 outside of the image, and after a failure, which it logs.
int open_health_socket();
/// An empty `problem` is none.
void answer_health_check(int listening, const std::string& problem);

} // namespace troupe
