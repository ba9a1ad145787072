#pragma once

// Feature levels make rolling upgrades possible.
//
// A level names one set of apply rules and encodings. The level in force is part of the replicated state. An
// entry of the log raises it once every member has reported that it supports the next level
// (docs/install.md, "Upgrading"). What a level adds is neither written, sent nor applied below that level,
// so nodes of two versions hold the same state. In `serialize` functions the level is the third argument:
//
//   ar& v.old_member;
//   if (level >= 2) ar& v.new_member;

namespace troupe {

using feature_level = unsigned;

/// The level of a state whose level was never raised.
inline constexpr feature_level feature_level_first = 1;
/// The newest level that this build supports.
inline constexpr feature_level feature_level_newest = 9;

} // namespace troupe
