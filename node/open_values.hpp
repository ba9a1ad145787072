#pragma once

// The directory `values` at a start.

#include "node/open_data.hpp"

namespace troupe {

/// Sets data.values, ready for loading data.newest_snapshot. If the values are to be in memory, it replaces a
/// sparse snapshot by a complete one; errc::too_large, with nothing changed, if they do not fit. For a
/// recovery it sets data.salvaged instead. The directory is not changed yet.
result<void> open_values(file_system& files, const open_data_options& options, opened_data& data);

/// Call when the state and the log are known to be whole.
result<void> remove_unused_values(file_system& files, const open_data_options& options,
                                  const opened_data& data);

} // namespace troupe
