#include "actors/raft/requests/command_fitting.hpp"

#include "command/codec.hpp"
#include "command/command_pieces.hpp"
#include "storage/state/permissions.hpp"

namespace troupe {

namespace {

void lower_transaction(transaction& t) {
  for (auto& one : t.compares)
    if (one.target == compare_target::number) one.target = compare_target::value;
  for (auto* branch : {&t.success, &t.failure})
    for (auto& op : *branch) {
      if (auto* nested = std::get_if<transaction>(&op)) lower_transaction(*nested);
      if (auto* put = std::get_if<put_operation>(&op)) put->drop_vector = false;
    }
}

void add_configured_model(const raft_context& ctx, std::optional<embedding_model>& model) {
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

/// Until the cluster can check a tag when it applies the change, this node checks it against its own state.
std::optional<refusal> check_tag_here(const raft_context& ctx, command& whole, caller_id caller) {
  auto* access = std::get_if<access_change>(&whole.body);
  auto* collection = std::get_if<collection_change>(&whole.body);
  if (access == nullptr && collection == nullptr) return std::nullopt;
  const bool holds =
      access ? ctx.facts.access.has_tag_for(*access) : ctx.facts.collections.has_tag_for(*collection);
  (access ? access->if_tag : collection->if_tag).reset();
  if (holds) return std::nullopt;
  auto authored = whole;
  authored.author = caller;
  return authorize(ctx.facts.access, authored, ctx.cluster_level())
      .value_or(refusal{refusal_kind::not_possible, 0,
                        std::string{explain_refusal(outcome::tag_differs)->text}, true});
}

} // namespace

std::variant<blob, refusal> fitted_command(const raft_context& ctx, const write_request& write,
                                           caller_id caller) {
  const auto level = ctx.cluster_level();
  const auto bytes = write.command.view();
  const bool is_behind = level < levels::lossless_writes && level_needed(bytes) > level;
  const bool lacks_tags = level < levels::definition_tags && level_needed(bytes) == levels::definition_tags;
  if (!is_behind && !lacks_tags && !has_body<collection_change>(bytes)) return write.command;
  auto decoded = decode_command(bytes);
  if (!decoded) return write.command;
  if (lacks_tags)
    if (auto why = check_tag_here(ctx, *decoded, caller)) return *std::move(why);
  if (auto* t = std::get_if<transaction>(&decoded->body)) lower_transaction(*t);
  if (auto* change = std::get_if<collection_change>(&decoded->body)) {
    if (write.omits_prefix) change->kept |= setting_named("prefix");
    if (change->settings) add_configured_model(ctx, change->settings->model);
    if (level < levels::lossless_writes && (change->kept != 0 || change->expose_keys))
      if (auto why = complete_change(ctx, *decoded, caller)) return *std::move(why);
  }
  return encode_command(*decoded);
}

} // namespace troupe
