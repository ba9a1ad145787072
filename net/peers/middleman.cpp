#include "net/peers/middleman.hpp"

#include "base/assert.hpp"
#include "base/process.hpp"
#include "net/peers/connection.hpp"
#include "net/peers/loop_scheduler.hpp"
#include "net/peers/node_identity.hpp"
#include "net/peers/tcp.hpp"

#include <caf/all.hpp>
#include <caf/io/all.hpp>
#include <caf/io/basp_broker.hpp>
#include <caf/io/network/default_multiplexer.hpp>

namespace troupe::net {

void configure_middleman(caf::actor_system_config& config, const middleman_options& options) {
  TROUPE_ASSERT(node_ids_are_drawn(config), "CAF calls the replaced function");
  // CAF reads pointers from an internal pipe. If it had the descriptor of stdout, printed text would be read
  // as pointers.
  occupy_standard_descriptors();
  if (options.actor_loop) {
    config.load<loop_scheduler>().load<caf::io::middleman, actor_loop>();
    // They would decode frames in turns of their own, on the same thread.
    config.set("middleman.workers", std::size_t{0});
  } else {
    config.load<caf::io::middleman>();
  }
  config.set("middleman.heartbeat-interval", caf::timespan(options.heartbeat));
  config.set("middleman.connection-timeout", caf::timespan(options.silence));
}

result<std::uint16_t> publish_port(caf::actor_system& system, const node_port_actor& actor,
                                   const std::string& host, std::uint16_t port,
                                   const middleman_options& options) {
  const auto socket = caf::io::network::new_tcp_acceptor_impl(port, host.c_str(), true);
  if (!socket)
    return error{errc::unavailable, (options.client_port ? "client port " : "peer port ") + host + ":" +
                                        std::to_string(port) +
                                        " cannot be opened: " + system.render(socket.error())};
  limit_unacknowledged(*socket, options.unacknowledged);
  auto doorman =
      new_doorman(system.middleman().backend(), *socket, options.tls, {system, system.node(), actor.id()},
                  options.client_port ? trusted_clients::none : trusted_clients::members);
  const auto bound = doorman->port();
  // What caf::io::middleman::publish does, which opens the port itself.
  caf::anon_send(system.middleman().named_broker<caf::io::basp_broker>(caf::atom("BASP")),
                 caf::publish_atom_v, std::move(doorman), bound,
                 caf::actor_cast<caf::strong_actor_ptr>(actor), system.message_types<node_port_actor>());
  return bound;
}

void on_middleman_end(caf::actor_system& system, std::function<void(const std::string& why)> ended) {
  system.middleman()
      .named_broker<caf::io::basp_broker>(caf::atom("BASP"))
      ->attach_functor([ended = std::move(ended)](const caf::error& why) { ended(to_string(why)); });
}

} // namespace troupe::net
