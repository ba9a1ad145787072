#pragma once

// Abseil's ordered set. Release builds keep assert() alive, with which it would check every comparison in
// both directions. Include it only through this header.

#pragma push_macro("NDEBUG")
#if defined(__OPTIMIZE__) && !defined(TROUPE_SANITIZED) && !defined(NDEBUG)
#define NDEBUG
#endif
#include <absl/container/btree_set.h>
#pragma pop_macro("NDEBUG")

#include <cassert> // defines assert() again
