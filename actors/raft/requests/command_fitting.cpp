#include "actors/raft/requests/command_fitting.hpp"

#include "command/codec.hpp"
#include "command/command_pieces.hpp"

namespace troupe {

blob fitted_command(const raft_context& ctx, const blob& command) {
  if (!has_body<collection_change>(command.view())) return command;
  auto decoded = decode_command(command.view());
  if (!decoded) return command;
  auto& settings = std::get<collection_change>(decoded->body).settings;
  for (const auto& known : ctx.options.models)
    if (settings && !known.alias.empty() && settings->model == named_model(known.alias))
      settings->model = known.at_level(ctx.cluster_level());
  return encode_command(*decoded);
}

} // namespace troupe
