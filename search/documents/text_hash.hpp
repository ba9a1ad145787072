#pragma once

#include <absl/hash/hash.h>
#include <absl/strings/string_view.h>

#include <cstddef>
#include <string_view>

namespace troupe::search {

/// For hash tables. Differs between processes, so it must not show in a result or a file. Where absl has a
/// string_view of its own, it would hash the standard one with std::hash, which is slower and has no seed.
inline std::size_t hash_of_text(std::string_view text) {
  return absl::Hash<absl::string_view>{}(absl::string_view{text.data(), text.size()});
}

} // namespace troupe::search
