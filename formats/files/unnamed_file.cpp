#include "formats/files/unnamed_file.hpp"

#include <unistd.h>

#include <cstdlib>

namespace troupe::files {

std::string temporary_directory() {
  const char* variable = std::getenv("TMPDIR");
  return variable && *variable != '\0' ? variable : "/tmp";
}

std::FILE* unnamed_file_in(const std::string& directory) {
  auto path = directory + "/troupe-input-XXXXXX";
  const int descriptor = ::mkstemp(path.data());
  if (descriptor < 0) return nullptr;
  ::unlink(path.c_str());
  auto* file = ::fdopen(descriptor, "w+b");
  if (!file) ::close(descriptor);
  return file;
}

} // namespace troupe::files
