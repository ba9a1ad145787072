#include "actors/raft/requests/model_checks.hpp"

#include "base/assert.hpp"
#include "command/check_vectors.hpp"
#include "command/codec.hpp"
#include "command/command_pieces.hpp"
#include "storage/state/permissions.hpp"

namespace troupe {

std::optional<refusal> unfit_vectors(const raft_context& ctx, const request& r) {
  const auto* write = std::get_if<write_request>(&r.body);
  if (!write || write->checks == checked_vectors::none) return std::nullopt;
  // If the leader has not set this node's model, the vectors would be dropped, and only a C++ client would
  // notice.
  const auto& configured = ctx.options.models.front();
  const bool is_unset = configured.clients_make_vectors() && !ctx.facts.has_model &&
                        write->checks != checked_vectors::of_collections;
  result<void> fits;
  const bool is_command = decode_in_pieces(write->command.view(), [&](const command& piece) {
    fits = check_vectors(std::get<transaction>(piece.body), is_unset ? checked_vectors::all : write->checks,
                         ctx.facts.collections, is_unset ? embedding_model{} : configured);
    return fits.has_value();
  });
  TROUPE_ASSERT(is_command, "the front end has encoded or checked these bytes");
  if (fits) return std::nullopt;
  // The cause would tell of collections that the caller cannot see.
  const auto decoded = decode_command(write->command.view()).value();
  if (auto why = authorize(ctx.facts.access, r.from.caller, std::get<transaction>(decoded.body))) return why;
  return refusal{refusal_kind::invalid, 0, fits.error().detail, true};
}

std::optional<refusal> exposes_keys(const raft_context& ctx, const request& r) {
  const auto* write = std::get_if<write_request>(&r.body);
  if (!write || !write->omits_prefix) return std::nullopt;
  const auto decoded = decode_command(write->command.view());
  const auto* change = decoded ? std::get_if<collection_change>(&decoded->body) : nullptr;
  const auto* present = change && change->settings ? ctx.facts.collections.named(change->name) : nullptr;
  if (!present || !is_exposed_by_move(present->settings, change->settings->prefix)) return std::nullopt;
  // Whoever lacks this permission is denied when the entry is applied, and must not learn the prefix.
  const auto* rights = ctx.facts.access.rights_of(r.from.caller);
  if (!rights || !rights->has(permission::collections)) return std::nullopt;
  const auto from = quoted_key(present->settings.prefix);
  const auto to = quoted_key(change->settings->prefix);
  return refusal{refusal_kind::invalid, 0,
                 "without a prefix the collection " + change->name + " would move from " + from + " to " +
                     to +
                     ", and its keys would be indexed and embedded like all others; nothing was changed. "
                     "Give the prefix " +
                     from + " (--prefix) to keep it there, or " + to + " to move it"};
}

blob with_model(const raft_context& ctx, const blob& command) {
  if (!has_body<collection_change>(command.view())) return command;
  auto decoded = decode_command(command.view());
  auto* change = decoded ? std::get_if<collection_change>(&decoded->body) : nullptr;
  if (!change || !change->settings) return command;
  auto& model = change->settings->model;
  // Settings that were read say `"model": null`, and can be written back at any level.
  if (model == embedding_model{} && ctx.cluster_level() < levels::collection_models) model.reset();
  for (const auto& known : ctx.options.models)
    if (!known.alias.empty() && model == named_model(known.alias)) model = known;
  return encode_command(*decoded);
}

} // namespace troupe
