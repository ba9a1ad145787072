#pragma once

// Selects one process when several show the same storage id at different addresses.
//
// The storage id in a data folder identifies a node, and folders can be moved and copied. After a move the
// old process is gone, though its connection may still count as up for a while. After a copy both processes
// are alive. That is certain when both have acknowledged a ping that was sent after both had said hello. The
// process that holds the storage id keeps it, because it has given votes and acknowledgements that the other
// one does not know of; the other one has to end. While no connected process holds the id, it is reserved for
// a time: for the address that held it last, or at first for the address that the membership names. So a copy
// does not get it by starting first, or while the node restarts.
//
// One process cannot know what the other one promised while only the other one was connected.
// docs/internals/decisions/0007 says what follows from that.
//
// Pure; one owner.

#include "base/deadline.hpp"
#include "base/ids.hpp"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace troupe::raft {

class storage_claims {
public:
  /// How long a storage id without a holder is reserved, and the least time that a process at another address
  /// waits for it.
  static constexpr std::int64_t reserved_ms = 2'000;

  enum class standing {
    holds, ///< takes part
    waits, ///< another process holds the id, or has precedence; ask again later
    copy,  ///< another process holds the id and is alive: this one has to end
  };

  /// A connected process shows this storage id, for the first time or again. `named`: the membership names
  /// the id at this very address. `now_ms`: of the last tick; ask again with each of the next ones.
  standing claim(const std::string& address, const storage_id& storage, bool named, std::int64_t now_ms);
  /// The connection is down, or leads to another process.
  void gone(const std::string& address, std::int64_t now_ms);

  /// Processes that have to show that they are alive, because they show the same storage id.
  struct ping {
    std::uint64_t number = 0; ///< larger than all before; 0: there is nobody to ping
    std::vector<std::string> addresses;
  };
  /// To be sent to all of its addresses.
  ping next_ping();
  /// The process at this address has received this ping, on the connection on which it claimed its id.
  void answered(const std::string& address, std::uint64_t ping);

  /// The address of the connected process that takes part; null: there is none.
  const std::string* holder(const storage_id& storage) const;
  /// Addresses of the connected processes that do not take part.
  std::vector<std::string> waiting() const;

private:
  struct process {
    storage_id storage;
    bool named = false;
    deadline waited;                ///< then it may take an id that is free
    std::uint64_t pings_before = 0; ///< the newest ping when it said hello
    std::uint64_t answered = 0;     ///< the newest ping that it received
  };

  bool both_alive(const process& a, const process& b) const;
  bool may_take(const std::string& address, process& p, std::int64_t now_ms);

  struct reservation {
    std::string address; ///< of the process that takes part, or did so last
    deadline free = {};  ///< for other addresses, after the process has left
  };

  std::map<std::string, process> processes_;       ///< connected, by address
  std::map<storage_id, reservation> reservations_; ///< one for each folder that has taken part
  std::uint64_t pings_ = 0;
};

} // namespace troupe::raft
