#pragma once

// Looks for damage in a snapshot file, a part at a time. It runs as long as the node does, so it keeps no
// frame in memory.

#include "storage/snapshots/snapshot_file.hpp"

namespace troupe::storage {

class snapshot_verifier {
public:
  static result<snapshot_verifier> open(file_system& fs, const std::string& path);

  /// Verifies whole frames until they have at least so many bytes, or the file ends. errc::corrupt if one is
  /// damaged; after any error the next call begins with the same frame.
  result<void> verify_next(std::size_t bytes);
  bool is_done() const { return offset_ == info_.bytes; }

private:
  snapshot_verifier(std::unique_ptr<file> f, snapshot_info info)
      : file_(std::move(f)), info_(std::move(info)) {}

  std::unique_ptr<file> file_;
  snapshot_info info_;
  std::uint64_t offset_ = 0; ///< of the next frame
  std::uint32_t number_ = 0; ///< likewise
};

} // namespace troupe::storage
