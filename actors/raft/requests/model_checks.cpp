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
  // If the leader has not set this node's model, the vectors would be dropped.
  const auto& configured = ctx.options.models.front();
  const bool is_unset = configured.clients_make_vectors() && !ctx.facts.has_model;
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

} // namespace troupe
