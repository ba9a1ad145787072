#pragma once

// Where an archive is kept: named objects that appear whole or not at all, in a directory or a bucket.
//
// Names are relative to the target, with '/' between their parts. Calls block. A store and its uploads belong
// to one thread. Errors: errc::not_found for a missing object, and nothing else; errc::inaccessible if the
// target refuses the credentials or does not exist; errc::disk_full; errc::unavailable or errc::io_error for
// the rest. The detail names the object and the cause, and never a credential.

#include "base/result.hpp"

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::backup {

struct stored_object {
  std::string name;
  std::uint64_t bytes = 0;

  friend bool operator==(const stored_object&, const stored_object&) = default;
};

/// Holds a bounded number of bytes in memory. If destroyed before finish(), it tries to remove what it has
/// stored. After an error it may only be destroyed. It must not outlive its store.
class object_upload {
public:
  virtual ~object_upload() = default;
  virtual result<void> write(std::string_view bytes) = 0;
  /// On success the object is durable under its name, in place of any other. Call once.
  virtual result<void> finish() = 0;
};

class object_store {
public:
  /// A listing with more objects is errc::too_large.
  static constexpr std::size_t listed_max = 10'000'000;

  virtual ~object_store() = default;

  /// Several uploads may be open, and other calls may be made meanwhile. An object of more than some
  /// dozen GiB needs `bytes_expected`, which may be too high.
  virtual result<std::unique_ptr<object_upload>> begin_upload(const std::string& name,
                                                              std::uint64_t bytes_expected) = 0;
  /// Returns fewer than `bytes` only at the end of the object, and none from there on.
  virtual result<std::string> read(const std::string& name, std::uint64_t offset, std::size_t bytes) = 0;
  /// The objects under `directory` whose names sort after `after`, ascending. `directory` is empty or ends
  /// with '/'. Names that no archive has may be left out.
  virtual result<std::vector<stored_object>> list(const std::string& directory, const std::string& after) = 0;
  /// No error if the object does not exist.
  virtual result<void> remove(const std::string& name) = 0;
  /// Removes what unfinished uploads of any process have stored under `directory`. Those still open fail.
  virtual result<void> remove_unfinished(const std::string& directory) = 0;
};

} // namespace troupe::backup
