#pragma once

// What `troupe recover` prints about the directories that it has read.

#include "node/recover.hpp"

namespace troupe {

void show(const surveyed_folder& f);
/// `best` is the directory that the plan has chosen.
/// `copied` is the result of copy_lost_values().
void show(const recovery_plan& plan, const surveyed_folder& best, bool copied);

} // namespace troupe
