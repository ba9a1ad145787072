#include "node/client_port.hpp"

namespace troupe {

namespace {

using endpoint_base = std::remove_pointer_t<client_endpoint_pointer>;

/// A client endpoint that always runs on the threads of its own actor system. CAF would schedule it on those
/// of the sender.
class separate_endpoint final : public endpoint_base {
public:
  separate_endpoint(caf::actor_config& config, client_endpoint_options options, raft_actor raft)
      : endpoint_base(config), options_(std::move(options)), raft_(std::move(raft)) {}

  behavior_type make_behavior() override { return client_endpoint_behavior(this, options_, raft_); }

  using endpoint_base::enqueue;
  void enqueue(caf::mailbox_element_ptr message, caf::execution_unit*) override {
    endpoint_base::enqueue(std::move(message), nullptr);
  }

private:
  client_endpoint_options options_;
  raft_actor raft_;
};

} // namespace

result<void> open_client_port(caf::actor_system& system, const config::address& at,
                              net::middleman_options middleman, client_endpoint_options options,
                              raft_actor raft) {
  options.needs_token = true;
  middleman.client_port = true;
  const auto endpoint = system.spawn<separate_endpoint>(std::move(options), std::move(raft));
  const auto bound = net::publish_port(system, endpoint, at.host, at.port, middleman);
  if (!bound) return bound.error();
  return {};
}

} // namespace troupe
