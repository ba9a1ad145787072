#pragma once

// Keys that wait in a temporary file, so that a copy of any size can be checked before it is written.

#include "base/result.hpp"
#include "command/transaction.hpp"

#include <cstdio>
#include <memory>

namespace troupe::importer {

/// Errors are errc::io_error, and name the directory.
class key_spool {
public:
  /// The places of the keys follow each other from 0 to end().
  using place = std::uint64_t;

  /// Precondition: nothing has been read yet.
  result<place> add(std::string_view key, std::string_view value);
  place end() const { return end_; }
  /// Moves `at` to the next key. The media type is that which an etcd client's value gets.
  result<put_operation> read(place& at);

private:
  struct closer {
    void operator()(std::FILE* file) const { (void)std::fclose(file); }
  };

  std::unique_ptr<std::FILE, closer> file_; ///< null until the first key
  place end_ = 0;
};

} // namespace troupe::importer
