#pragma once

// Which user of this machine is at the other end of a TCP connection on loopback. A peer port without TLS
// trusts only the node's own user, and root.

namespace troupe::net {

/// Whether the process that has opened this accepted connection is of this user or of root. It is false if
/// that process has closed the connection.
bool is_from_own_user(int accepted_socket);
/// Whether the port to which this socket is connected is one of this very user. A link needs trust in both
/// directions, so root will not do.
bool is_to_own_user(int connected_socket);

} // namespace troupe::net
