// troupe verify: compares the replicas.

#include "client/cli/options.hpp"
#include "formats/json/documents.hpp"

#include <algorithm>

namespace troupe::client {

namespace {

struct verify_arguments : cli_options {
  std::uint64_t wait_ms = 0;
};

std::size_t count_in_state(const comparison& done, replica_state state) {
  return static_cast<std::size_t>(std::ranges::count(done.nodes, state, &replica_result::state));
}

std::string comparison_text(const comparison& done) {
  const auto agree = count_in_state(done, replica_state::agrees);
  const bool differ = agree + count_in_state(done, replica_state::not_compared) < done.nodes.size();
  auto text = (differ ? std::string{"THE REPLICAS DIFFER"}
                      : std::to_string(agree) + " of " + std::to_string(done.nodes.size()) + " nodes agree") +
              " at log index " + std::to_string(done.index.value) + ", revision " +
              std::to_string(done.revision.value) + "\n\n";
  std::size_t width = 0;
  for (const auto& node : done.nodes)
    width = std::max(width, node.id.name.size());
  for (const auto& node : done.nodes)
    text += node.id.name + std::string(width + 2 - node.id.name.size(), ' ') +
            (node.hash.empty() ? "" : node.hash + "  ") + std::string{to_string(node.state)} +
            (node.why_not.empty() ? "" : ": " + node.why_not) + "\n";
  return text;
}

exit_code run_verify(const verify_arguments& o) {
  const auto options = options_for_long_request(o, o.wait_ms, "a comparison");
  if (!options) return say(o, options.error());
  const auto done = client{o.endpoints, *options}.verify();
  if (!done) return say(o, done.error());
  return show(o, o.json_output ? net::comparison_document(*done) + '\n' : comparison_text(*done),
              count_in_state(*done, replica_state::agrees) == done->nodes.size() ? exit_code::ok
                                                                                 : exit_code::no);
}

} // namespace

void add_verify_command(CLI::App& app, cli_actions& actions) {
  const auto given = std::make_shared<verify_arguments>();
  auto& o = *given;
  auto* verify = add_command(app, "verify",
                             "compare the data of all nodes, while writes go on\n"
                             "Exit code 1: a node differs, or was not compared.");
  add_wait(*verify, o.wait_ms, "how long the comparison may take");
  actions[verify] = run_with(given, run_verify);
}

} // namespace troupe::client
