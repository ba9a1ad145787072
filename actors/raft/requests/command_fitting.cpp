#include "actors/raft/requests/command_fitting.hpp"

#include "command/codec.hpp"
#include "command/command_pieces.hpp"

namespace troupe {

blob fitted_command(const raft_context& ctx, const blob& command) {
  if (!has_body<collection_change>(command.view())) return command;
  auto decoded = decode_command(command.view());
  if (!decoded) return command;
  auto& change = std::get<collection_change>(decoded->body);
  auto& settings = change.settings;
  if ((change.kept & metric_setting) != 0 && ctx.cluster_level() < levels::checked_writes) {
    const auto* present = ctx.facts.collections.named(change.name);
    const auto others = std::exchange(change.kept, metric_setting) & ~metric_setting;
    fill_kept_settings(change, present != nullptr ? &present->settings : nullptr);
    change.kept = others;
  }
  for (const auto& known : ctx.options.models)
    if (settings && !known.alias.empty() && settings->model == named_model(known.alias))
      settings->model = known.at_level(ctx.cluster_level());
  return encode_command(*decoded);
}

} // namespace troupe
