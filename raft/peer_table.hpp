#pragma once

// The connected nodes, as a node of a formed cluster sees them: their identities, and which of them take
// part.
//
// Consensus messages are accepted only on connections that the table has admitted. It checks every hello
// against the members of the log (raft/peer_identity.hpp), and checks it again when the members change. Of
// several connections that claim one storage id, one is admitted (raft/storage_claims.hpp).
//
// Pure: call a member function, then carry out ready(). One owner. Memory is bounded by the number of
// connections, which the link manager bounds.

#include "base/deadline.hpp"
#include "raft/peer_identity.hpp"
#include "raft/storage_claims.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

namespace troupe::raft {

/// A hello without an answer is repeated after this time.
inline constexpr std::int64_t hello_period_ms = 1'000;

struct send_hello {
  std::string address;
  std::uint64_t ping = 0; ///< not 0: call peer_table::answered() when the process there has received it
};
struct send_handshake {
  std::string address;
  handshake_message body;
};
/// Consensus messages on this connection come from this member; none: drop them.
struct connection_checked {
  std::string address;
  std::optional<member> identity;
};
/// The consensus core sends to this member on this connection from now on.
struct peer_up {
  std::string address;
  member identity;
  feature_level known_level;
  std::string version;
  incarnation_t process;
};
struct peer_down {
  node_id id;
  std::string address;
};
/// A node that waits to be added to the cluster is connected, or no longer is.
struct joiner_changed {
  member node;
  bool connected = false;
};
/// For the operator. The same warning may be repeated.
struct peer_warning {
  std::string address;
  std::string sentence;
};

using peer_action = std::variant<send_hello, send_handshake, connection_checked, peer_up, peer_down,
                                 joiner_changed, peer_warning>;

class peer_table {
public:
  /// `level`: the feature level in force, as far as this node knows. `floor`: the least that a peer must
  /// know.
  peer_table(member self, feature_level level, feature_level floor = feature_level_floor)
      : self_(std::move(self)), level_(level), floor_(floor) {}

  /// A connection to this address is up and leads to this process. A former one is forgotten. Says hello.
  void connected(const std::string& address, incarnation_t process);
  void disconnected(const std::string& address);
  void greeted(const std::string& address, const hello& greeting);
  /// The process at this address has received the hello with this ping.
  void answered(const std::string& address, std::uint64_t ping);

  /// The members changed, or became committed. Precondition: known.committed is not empty.
  void set_members(const known_members& known);
  void set_level(feature_level level) { level_ = level; }
  /// The disk of this member lost entries that an earlier process had acknowledged: refuse the present
  /// process.
  void log_lost(const node_id& who, incarnation_t process);

  /// Time of a clock that never jumps. To be called several times a second.
  void tick(std::int64_t now_ms);
  /// Sends another hello to each node that is not admitted, and pings to processes that show the same storage
  /// id. To be called every hello_period_ms.
  void repeat_hellos();

  /// All actions since the last call, to be carried out in this order.
  std::vector<peer_action> ready() { return std::exchange(actions_, {}); }

  /// Whether a member of this cluster is connected at this address.
  bool is_admitted(const std::string& address) const;
  bool has_read_replica_at(const std::string& address) const;
  /// Addresses to which there should be links.
  std::set<std::string> wanted_addresses() const;

private:
  struct connection {
    std::string address;
    incarnation_t process;
    std::optional<hello> greeting; ///< the newest
    std::optional<member> admitted;
    std::optional<member> joiner;   ///< it waits to be added
    std::optional<deadline> leaves; ///< it was removed and is still admitted until then
    std::int64_t greeted_ms = 0;    ///< when it was last sent a hello
    std::string copy_reported;      ///< the last warning about it that was sent to the members
  };

  connection& at(const std::string& address);
  void check(connection& c);
  void check_claims();
  bool holds_its_storage(connection& c);
  void refuse_copy(connection& c);
  const member* holder_of_id(const std::string& address, const node_id& id) const;
  void admit(connection& c, const member& who);
  void dismiss(connection& c);
  void set_joiner(connection& c, const member* who);
  void choose_connection(const node_id& id);
  void greet(connection& c, std::uint64_t ping = 0);

  const member self_;
  feature_level level_;
  feature_level floor_;
  known_members known_;
  std::map<std::string, connection> connections_; ///< by address
  std::map<node_id, std::string> active_;         ///< the address at which the core reaches each member
  storage_claims claims_;
  std::map<node_id, incarnation_t> lost_logs_; ///< the newest refused process of each member
  std::int64_t now_ms_ = 0;
  std::vector<peer_action> actions_;
};

} // namespace troupe::raft
