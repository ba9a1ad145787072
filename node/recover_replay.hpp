#pragma once

// Rebuilds the state of a stopped node from its snapshot and its log, for `troupe recover`. It changes no
// file.

#include "node/open_data.hpp"
#include "node/recover.hpp"

namespace troupe {

/// Small, because these segments contain little more than a header. The node creates later segments in its
/// own size.
inline constexpr std::uint64_t recovery_segment_bytes = 64U << 10;

/// Returns the directory with the state of its snapshot.
result<opened_data> open_for_reading(const surveyed_folder& f);
/// Applies the whole log to the state, including entries that may not have been committed. Keys whose values
/// on disk are lost are removed then.
result<value_losses> apply_all(const surveyed_folder& f, opened_data& data);
/// Does the same again, and fails if other keys are lost than those that survey() has reported.
result<void> apply_as_surveyed(const surveyed_folder& f, opened_data& data);

/// Takes the values and vectors that the chosen directory has lost from the others, where these have them,
/// and corrects its losses. Returns false if it has lost none, or there is no other directory.
result<bool> copy_lost_values(std::vector<surveyed_folder>& folders, std::size_t chosen);

} // namespace troupe
