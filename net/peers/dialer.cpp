// The dialer of messages/dialer.hpp. What waits for another machine runs on threads, one for each connection
// that is being opened, and the actor never does.

#include "base/process.hpp"
#include "net/peers/connection.hpp"
#include "net/peers/middleman.hpp"
#include "net/peers/name_resolver.hpp"
#include "net/peers/port_protocol.hpp"
#include "net/peers/socket_owner.hpp"

#include <caf/all.hpp>
#include <caf/io/all.hpp>
#include <caf/io/basp_broker.hpp>

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <system_error>
#include <thread>
#include <unistd.h>
#include <utility>

namespace troupe::net {

/// From a thread to the dialer: the thread with this number has done its work.
struct thread_done {
  std::uint64_t number = 0;
};

} // namespace troupe::net

TROUPE_LOCAL_MESSAGE(troupe::net::thread_done)

namespace troupe::net {

namespace {

constexpr auto handshake_timeout = std::chrono::seconds(2);
constexpr auto probe_timeout = std::chrono::milliseconds(300);
/// More connections than this are not opened at the same time. Each link of a node needs one.
constexpr std::size_t threads_max = 128;

using own_actor = dialer_actor::extend<caf::reacts_to<thread_done>>;

/// Runs functions on threads of their own, for the dialer. The dialer and its actor system may end before a
/// thread does, so threads get nothing that belongs to them.
class threads {
public:
  explicit threads(own_actor dialer) : shared_(std::make_shared<shared>()) {
    shared_->dialer = std::move(dialer);
  }
  threads(const threads&) = delete;
  ~threads() {
    const std::lock_guard guard{shared_->lock};
    shared_->dialer = own_actor{};
  }

  /// Runs `work` on a thread, and later `proceed` with its result on that of the dialer. An error says why
  /// there is no thread for it.
  template <class Work, class Proceed>
  result<void> run(Work work, Proceed proceed) {
    if (waiting_.size() >= threads_max)
      return error{errc::unavailable, "too many connections are being opened"};
    const auto number = ++last_;
    auto found = std::make_shared<std::optional<decltype(work())>>();
    try {
      std::thread{[all = shared_, number, found, work = std::move(work)] {
        *found = work();
        const std::lock_guard guard{all->lock};
        if (all->dialer) caf::anon_send(all->dialer, thread_done{number});
      }}.detach();
    } catch (const std::system_error& e) {
      return error{errc::unavailable, reason_of(e)};
    }
    waiting_.emplace(number, [found, proceed = std::move(proceed)]() mutable { proceed(**found); });
    return {};
  }
  void ended(const thread_done& t) { waiting_.extract(t.number).mapped()(); }

private:
  struct shared {
    std::mutex lock;
    own_actor dialer; ///< null: it has ended
  };
  const std::shared_ptr<shared> shared_;
  std::map<std::uint64_t, std::function<void()>> waiting_; ///< for the thread with this number
  std::uint64_t last_ = 0;
};

/// A socket that is closed unless somebody takes it, or why there is none.
struct opened {
  explicit opened(result<int> s) : socket(std::move(s)) {}
  opened(const opened&) = delete;
  ~opened() {
    if (socket && *socket >= 0) ::close(*socket);
  }
  int take() { return std::exchange(*socket, -1); }

  result<int> socket;
};

struct dialer_state {
  static inline const char* name = "dialer";

  middleman_options options;
  caf::actor broker; ///< CAF's BASP broker
  std::shared_ptr<name_resolver> names = std::make_shared<name_resolver>();
  std::optional<threads> helpers;
};
using self_pointer = own_actor::stateful_pointer<dialer_state>;

/// One request to the dialer.
struct dial {
  dial_request to;
  caf::typed_response_promise<caf::strong_actor_ptr> promise;

  /// As dial_failure() has it.
  void fail(const std::string& why, caf::sec code = caf::sec::cannot_connect_to_node) {
    promise.deliver(caf::make_error(code, why));
  }
};

std::shared_ptr<opened> open_socket(const dial_request& to, name_resolver& names,
                                    std::chrono::milliseconds timeout) {
  const auto addresses = names.resolve(to.host, to.port, timeout);
  return std::make_shared<opened>(addresses ? connect_to(*addresses, timeout) : addresses.error());
}

/// Says what answers at an address without a handshake, where CAF's error names only the step that failed.
std::string describe(port_protocol found, bool with_tls) {
  switch (found) {
  case port_protocol::http:
    return " is an HTTP port; the peer port of the node is needed, which by default is 1000 lower";
  case port_protocol::tls:
    if (!with_tls) return " is a port with TLS; a certificate, its key and the cluster's CA are needed";
    break;
  case port_protocol::peer:
    if (with_tls) return " is a peer port without TLS, and there is a certificate here";
    break;
  case port_protocol::unknown: break;
  }
  return " accepted the connection and closed it without a response";
}

/// Called when CAF's handshake has failed.
void explain(self_pointer self, dial d, const socket_address& address, const caf::error& e,
             const std::string& tls_failure) {
  if (e == caf::sec::request_timeout) return d.fail(" accepted the connection, and does not answer");
  if (!tls_failure.empty()) return d.fail(": " + tls_failure);
  const bool with_tls = self->state.options.tls != nullptr;
  auto started =
      self->state.helpers->run([=] { return probe_port(address, probe_timeout); },
                               [=](port_protocol found) mutable { d.fail(describe(found, with_tls)); });
  if (!started) d.fail(": " + started.error().detail);
}

/// Called with the open socket. Has CAF greet the other side.
void greet(self_pointer self, dial d, opened& connection) {
  if (!connection.socket) return d.fail(": " + connection.socket.error().detail, nobody_listens);
  auto& options = self->state.options;
  if (options.dials_members && !options.tls && !is_to_own_user(*connection.socket))
    return d.fail(" belongs to another user of this machine; run the nodes as one user, or give them [tls]");
  // So that renewed files count at once. If they cannot be used, the connection begins with the former ones,
  // and the node says so (node/certificate_watch.hpp).
  if (options.tls) static_cast<void>(options.tls->refresh());
  auto failure = std::make_shared<tls_failure>();
  const int socket = connection.take();
  const auto address = peer_of(socket);
  limit_unacknowledged(socket, options.unacknowledged);
  auto scribe = new_scribe(self->system().middleman().backend(), socket, options.tls.get(), failure,
                           options.dials_members ? "" : d.to.host);
  if (!scribe) return explain(self, d, address, caf::sec::cannot_connect_to_node, failure->get());
  self->request(self->state.broker, handshake_timeout, caf::connect_atom_v, std::move(scribe), d.to.port)
      .then(
          [=](caf::node_id&, caf::strong_actor_ptr& whom, std::set<std::string>&) mutable {
            if (!whom) return d.fail(" is a port of CAF on which no actor was published");
            d.promise.deliver(std::move(whom));
          },
          [=](caf::error& e) { explain(self, d, address, e, failure->get()); });
}

own_actor::behavior_type dialer_behavior(self_pointer self, middleman_options options, caf::actor broker) {
  auto& s = self->state;
  s.options = std::move(options);
  s.broker = std::move(broker);
  s.helpers.emplace(own_actor{self});
  return {
      [=](const dial_request& to) -> caf::result<caf::strong_actor_ptr> {
        auto& s = self->state;
        dial d{to, self->make_response_promise<caf::strong_actor_ptr>()};
        auto started = s.helpers->run(
            [to, names = s.names, timeout = s.options.connect] { return open_socket(to, *names, timeout); },
            [=](const std::shared_ptr<opened>& connection) { greet(self, d, *connection); });
        if (!started) d.fail(": " + started.error().detail);
        return d.promise;
      },
      [=](const thread_done& t) { self->state.helpers->ended(t); },
  };
}

} // namespace

dialer_actor spawn_dialer(caf::actor_system& system, const middleman_options& options) {
  auto broker = system.middleman().named_broker<caf::io::basp_broker>(caf::atom("BASP"));
  return system.spawn<caf::detached>(dialer_behavior, options, broker);
}

} // namespace troupe::net
