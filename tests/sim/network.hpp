#pragma once

// Replaces peer_link, the middleman and the network between the nodes. Connections come up and go down, and
// frames on them are lost, delayed, repeated or reordered, or pass in one direction only.

#include "actors/messages/peer_link_messages.hpp"
#include "tests/sim/calendar.hpp"
#include "tests/sim/coverage.hpp"
#include "tests/sim/dice.hpp"

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace troupe::simulation {

struct weather {
  std::int64_t delay_min_ms = 0;
  std::int64_t delay_max_ms = 2; ///< frames with different delays may be reordered
  unsigned lost_permille = 0;
  unsigned repeated_permille = 0;
  bool reorders = false; ///< false: frames arrive in the order in which they were sent
};

/// The functions through which the network reaches one node. Nodes are numbered from 0.
struct station {
  std::function<bool()> runs;   ///< the process exists, perhaps suspended
  std::function<bool()> paused; ///< the process is suspended
  std::function<std::uint64_t()> generation;
  std::function<feature_level()> knows;
  /// `generation`: of the process at the peer.
  std::function<void(unsigned peer, bool up, std::uint64_t connection, std::uint64_t generation)>
      link_changed;
  std::function<void(const node_id& from, storage_id storage, std::uint64_t generation,
                     std::vector<peer_message>)>
      receive;
  std::function<void(unsigned peer, raft::handshake_message)> receive_handshake;
  /// The process there has received the message with this ping.
  std::function<void(unsigned peer, std::uint64_t ping)> answered;
};

class network {
public:
  network(dice& random, calendar& time, coverage& seen) : random_(random), time_(time), seen_(seen) {}

  unsigned add(station s);
  void set(weather w) { weather_ = w; }
  const weather& now() const { return weather_; }

  /// Called with each message that leaves a node.
  std::function<void(unsigned from, unsigned to, const raft::message&)> watch;

  // Called by a node's links.
  void send(unsigned from, unsigned to, std::uint64_t generation, const link_send& out);
  void send_handshake(unsigned from, unsigned to, std::uint64_t generation, const link_send_handshake& out);
  /// The end at `from` knows the identity of the other end.
  void identified(unsigned from, unsigned to, std::uint64_t generation, const link_identity& who);

  /// From now on frames in this direction are lost, including those on their way.
  void cut(unsigned from, unsigned to) { cut_.insert({from, to}); }
  void heal() { cut_.clear(); }
  bool is_cut(unsigned from, unsigned to) const { return cut_.contains({from, to}); }
  bool any_cut() const { return !cut_.empty(); }
  /// Draws whether a message between a node and a client is lost.
  bool loses() { return random_.permille(weather_.lost_permille); }
  std::int64_t delay() { return random_.between(weather_.delay_min_ms, weather_.delay_max_ms); }

  /// Brings connections up and down as time passes; call every maintenance_ms.
  void maintain();
  static constexpr std::int64_t maintenance_ms = 100;
  /// The end at `from` has closed the connection.
  void closed(unsigned from, unsigned to, std::uint64_t generation);
  /// For people: the state of each end, as "1-2: up, identified".
  std::string describe();
  /// The process of a node has ended or started: its connections are closed.
  void gone(unsigned who);

private:
  /// The state of a connection at one end.
  struct view {
    bool up = false;
    bool identified = false;
    node_id peer;       ///< at the other end, as far as known here
    storage_id storage; ///< of the node at the other end
    std::uint64_t connection = 0;
    std::uint64_t generation = 0; ///< of the process at the other end
    std::int64_t heard_ms = 0;
    std::int64_t busy_until_ms = 0; ///< later frames arrive later, unless frames are reordered
  };
  struct frame {
    unsigned from;
    unsigned to;
    std::uint64_t connection;
    bool handshake;
    std::string payload;
    std::uint64_t ping = 0;
  };

  view& at(unsigned who, unsigned peer) { return views_[who * stations_.size() + peer]; }
  void change(unsigned who, unsigned peer, bool up);
  void connect(unsigned a, unsigned b);
  void notice_silence(unsigned who, unsigned peer);
  bool usable(unsigned from, unsigned to, std::uint64_t generation);
  void launch(frame f);
  void arrive(const frame& f, bool repeated);
  void acknowledge(const frame& f);

  dice& random_;
  calendar& time_;
  coverage& seen_;
  weather weather_;
  std::vector<station> stations_;
  std::vector<view> views_;
  std::set<std::pair<unsigned, unsigned>> cut_;
  std::uint64_t connections_ = 0;
};

} // namespace troupe::simulation
