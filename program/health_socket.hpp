#pragma once

// How `troupe health --container` reaches the node beside it, whatever its ports and certificates. The node
// answers each connection with "ok", or with its problem.

#include <sys/socket.h>
#include <sys/un.h>

#include <filesystem>

namespace troupe {

/// Abstract, so it needs no writable directory. Containers may share a network, but not their mounts.
inline sockaddr_un health_socket_address() {
  std::error_code without_proc;
  const auto name =
      "troupe-health/" + std::filesystem::read_symlink("/proc/self/ns/mnt", without_proc).string();
  sockaddr_un address{AF_UNIX, {}};
  name.copy(address.sun_path + 1, sizeof address.sun_path - 1);
  return address;
}

} // namespace troupe
