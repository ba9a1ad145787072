#include "actors/raft/requests/command_fitting.hpp"

#include "command/codec.hpp"
#include "command/command_pieces.hpp"
#include "storage/state/permissions.hpp"

namespace troupe {

namespace {

/// `keeps_vectors` is false for etcd's puts in a cluster that cannot keep vectors yet.
void lower_transaction(transaction& t, bool keeps_vectors) {
  for (auto& one : t.compares)
    if (one.target == compare_target::number) one.target = compare_target::value;
  for (auto* branch : {&t.success, &t.failure})
    for (auto& op : *branch) {
      if (auto* nested = std::get_if<transaction>(&op)) lower_transaction(*nested, keeps_vectors);
      if (auto* put = std::get_if<put_operation>(&op)) {
        put->drop_vector = false;
        put->keep_vector = put->keep_vector && keeps_vectors;
      }
    }
}

void add_configured_model(const raft_context& ctx, std::optional<embedding_model>& model) {
  // Settings that were read say `"model": null`, and can be written back at any level.
  if (model == embedding_model{} && ctx.cluster_level() < levels::collection_models) model.reset();
  for (const auto& known : ctx.options.models)
    if (!known.alias.empty() && model == named_model(known.alias))
      model = known.at_level(ctx.cluster_level());
}

std::optional<refusal> complete_change(const raft_context& ctx, command& whole, caller_id caller) {
  // The other refusals would tell of the collection's settings.
  whole.author = caller;
  if (auto why = authorize(ctx.facts.access, whole, ctx.cluster_level())) return why;
  whole.author = {};
  auto& change = std::get<collection_change>(whole.body);
  const auto verdict = ctx.facts.collections.complete(change, ctx.options.models.front());
  change.expose_keys = false;
  if (verdict.code == outcome::applied) return std::nullopt;
  return refusal{verdict.code == outcome::exposes_keys ? refusal_kind::not_possible : refusal_kind::invalid,
                 0, refusal_text(verdict), true};
}

} // namespace

std::variant<blob, refusal> fitted_command(const raft_context& ctx, const write_request& write,
                                           caller_id caller) {
  const auto level = ctx.cluster_level();
  const auto bytes = write.command.view();
  const bool is_behind = level < levels::lossless_writes && level_needed(bytes) > level;
  if (!is_behind && !has_body<collection_change>(bytes)) return write.command;
  auto decoded = decode_command(bytes);
  if (!decoded) return write.command;
  if (auto* t = std::get_if<transaction>(&decoded->body))
    lower_transaction(*t, level >= levels::kept_vectors || write.checks != checked_vectors::none);
  if (auto* change = std::get_if<collection_change>(&decoded->body)) {
    if (write.omits_prefix) change->kept |= setting_named("prefix");
    if (change->settings) add_configured_model(ctx, change->settings->model);
    if (level < levels::lossless_writes && (change->kept != 0 || change->expose_keys))
      if (auto why = complete_change(ctx, *decoded, caller)) return *std::move(why);
  }
  return encode_command(*decoded);
}

} // namespace troupe
