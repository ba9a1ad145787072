#include "net/peers/socket_owner.hpp"

#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cstring>
#include <fstream>
#include <iomanip>
#include <optional>
#include <sstream>

namespace troupe::net {

namespace {

/// One end of a connection, in the byte order of the network. IPv4 uses the first word.
struct socket_end {
  std::array<std::uint32_t, 4> address{};
  std::uint16_t port = 0;
  bool is_ipv6 = false;
};

/// A socket as the kernel finds it. Its state matters, because one that is closed counts as root's.
struct wanted_socket {
  socket_end local;
  socket_end remote;
  int state = TCP_ESTABLISHED;
};

/// `ask` is getsockname or getpeername.
std::optional<socket_end> end_of(int socket, int (*ask)(int, sockaddr*, socklen_t*)) {
  sockaddr_storage any{};
  socklen_t size = sizeof any;
  if (ask(socket, reinterpret_cast<sockaddr*>(&any), &size) != 0) return std::nullopt;
  if (any.ss_family == AF_INET) {
    const auto& v4 = reinterpret_cast<const sockaddr_in&>(any);
    return socket_end{{v4.sin_addr.s_addr}, v4.sin_port};
  }
  const auto& v6 = reinterpret_cast<const sockaddr_in6&>(any);
  socket_end end{{}, v6.sin6_port, true};
  std::memcpy(end.address.data(), &v6.sin6_addr, sizeof end.address);
  return end;
}

/// Asks for this one socket, as sock_diag(7) describes.
std::optional<uid_t> owner_by_netlink(const wanted_socket& wanted) {
  struct {
    nlmsghdr header;
    inet_diag_req_v2 body;
  } question{};
  question.header = {sizeof question, SOCK_DIAG_BY_FAMILY, NLM_F_REQUEST, 0, 0};
  question.body.sdiag_family = wanted.local.is_ipv6 ? AF_INET6 : AF_INET;
  question.body.sdiag_protocol = IPPROTO_TCP;
  auto& id = question.body.id;
  id.idiag_sport = wanted.local.port;
  id.idiag_dport = wanted.remote.port;
  std::memcpy(id.idiag_src, wanted.local.address.data(), sizeof id.idiag_src);
  std::memcpy(id.idiag_dst, wanted.remote.address.data(), sizeof id.idiag_dst);
  id.idiag_cookie[0] = id.idiag_cookie[1] = INET_DIAG_NOCOOKIE;
  struct {
    nlmsghdr header;
    inet_diag_msg body;
  } answer{};
  const int kernel = ::socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG);
  if (kernel < 0) return std::nullopt;
  const bool has_answered = ::send(kernel, &question, sizeof question, 0) == sizeof question &&
                            ::recv(kernel, &answer, sizeof answer, MSG_DONTWAIT) == sizeof answer;
  ::close(kernel);
  if (!has_answered || answer.header.nlmsg_type != SOCK_DIAG_BY_FAMILY) return std::nullopt;
  return answer.body.idiag_state == wanted.state ? answer.body.idiag_uid : static_cast<uid_t>(-1);
}

/// Reads the table of all sockets, which takes milliseconds.
std::optional<uid_t> owner_by_table(const wanted_socket& wanted) {
  std::ostringstream columns;
  columns << std::hex << std::uppercase << std::setfill('0');
  for (const auto& end : {wanted.local, wanted.remote}) {
    columns << ' ';
    for (std::size_t word = 0; word < (wanted.local.is_ipv6 ? 4 : 1); ++word)
      columns << std::setw(8) << end.address.at(word);
    columns << ':' << std::setw(4) << ntohs(end.port);
  }
  columns << ' ' << std::setw(2) << wanted.state << ' ';
  const auto row = columns.str();
  std::ifstream table{wanted.local.is_ipv6 ? "/proc/self/net/tcp6" : "/proc/self/net/tcp"};
  for (std::string line; std::getline(table, line);) {
    const auto at = line.find(row);
    if (at == std::string::npos) continue;
    std::istringstream rest{line.substr(at + row.size())};
    std::string queues, timer, retransmissions;
    if (uid_t owner = 0; rest >> queues >> timer >> retransmissions >> owner) return owner;
  }
  return std::nullopt;
}

/// Emulators, sandboxes and some kernels lack sock_diag.
std::optional<uid_t> owner_of(const wanted_socket& wanted) {
  const auto owner = owner_by_netlink(wanted);
  return owner ? owner : owner_by_table(wanted);
}

} // namespace

bool is_from_own_user(int accepted_socket) {
  const auto theirs = end_of(accepted_socket, ::getpeername);
  const auto ours = end_of(accepted_socket, ::getsockname);
  const auto owner = theirs && ours ? owner_of({*theirs, *ours}) : std::nullopt;
  return owner == uid_t{0} || owner == ::geteuid();
}

/// The other end has no owner until it is accepted, so this asks for the socket that listens.
bool is_to_own_user(int connected_socket) {
  const auto theirs = end_of(connected_socket, ::getpeername);
  return theirs && owner_of({*theirs, {}, TCP_LISTEN}) == ::geteuid();
}

} // namespace troupe::net
