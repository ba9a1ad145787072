#include "actors/raft/members/voters_models.hpp"

#include <map>

namespace troupe {

namespace {

/// None if the voter has not said so lately.
std::optional<std::vector<embedding_model>> models_named_by(const raft_context& ctx, const node_id& voter) {
  if (voter == ctx.options.self) return own_models(ctx);
  const auto* report = ctx.report_of(voter);
  return report != nullptr ? report->models : std::nullopt;
}

/// Those of the cluster and of the collections' aliases. Without stored embeddings there is nothing to
/// protect.
std::vector<embedding_model> models_with_vectors(const storage_facts& facts) {
  std::vector<embedding_model> out;
  if (!facts.has_embeddings) return out;
  if (facts.has_model) out.push_back(*facts.model);
  for (const auto& row : facts.collections.rows())
    if (const auto& model = row->settings.model;
        model && !model->alias.empty() && !std::ranges::contains(out, *model))
      out.push_back(*model);
  return out;
}

/// What a voter names in the place of `in_force`.
std::string describe_choice(const std::optional<std::vector<embedding_model>>& named,
                            const embedding_model& in_force) {
  if (!named) return "not known";
  const auto same = std::ranges::find(*named, in_force.alias, &embedding_model::alias);
  if (same == named->end() || same->provider == embedding_provider::none) return "no model";
  if (*same == in_force) return "this model";
  return same->name == in_force.name ? "other settings" : '"' + same->name + '"';
}

/// Says why the vectors of a model stay. It is empty if no voter is known to name another one.
std::string describe_voters_of(const raft_context& ctx, const embedding_model& in_force) {
  std::map<std::string, std::string> voters_by_choice;
  bool differs = false;
  for (const auto& one : ctx.core->members().members) {
    if (!one.voter) continue;
    const auto named = models_named_by(ctx, one.id);
    differs = differs || (named && !std::ranges::contains(*named, in_force));
    auto& voters = voters_by_choice[describe_choice(named, in_force)];
    voters.append(voters.empty() ? "" : ", ").append(one.id.name);
  }
  if (!differs) return {};
  if (voters_by_choice.size() == 1)
    return "stay although all voters name " + voters_by_choice.begin()->first + "; the leader's log says why";
  if (ctx.cluster_level() < levels::checked_writes)
    return "stay although this node names another model. Voters compare their models only from feature level "
           "31 on; "
           "see `troupe upgrade`";
  std::string text = "stay until all voters name one model (";
  for (const auto& [choice, voters] : voters_by_choice)
    text.append(text.ends_with('(') ? "" : "; ").append(voters).append(": ").append(choice);
  return text + "). Mend the configuration of those that differ, or remove them";
}

} // namespace

std::vector<embedding_model> own_models(const raft_context& ctx) {
  std::vector<embedding_model> out;
  out.reserve(ctx.options.models.size());
  for (const auto& one : ctx.options.models)
    out.push_back(one.at_level(ctx.cluster_level()));
  return out;
}

std::vector<std::string> disputed_aliases(const raft_context& ctx) {
  std::vector<std::string> out;
  for (const auto& own : own_models(ctx)) {
    const auto objects = [&](const member& one) {
      if (!one.voter) return false;
      const auto named = models_named_by(ctx, one.id);
      return !named || !std::ranges::contains(*named, own);
    };
    if (std::ranges::any_of(ctx.core->members().members, objects)) out.push_back(own.alias);
  }
  return out;
}

node_id voter_with_models_in_force(const raft_context& ctx) {
  const auto in_force = models_with_vectors(ctx.facts);
  const auto count_among = [&](const std::vector<embedding_model>& named) {
    return std::ranges::count_if(
        in_force, [&](const embedding_model& one) { return std::ranges::contains(named, one); });
  };
  auto most = count_among(own_models(ctx));
  node_id best;
  if (most == std::ssize(in_force)) return best;
  for (const auto& follower : ctx.core->get_status().followers) {
    const auto* report = ctx.report_of(follower.id);
    if (!follower.voter || !follower.keeps_up || follower.lost_log || report == nullptr || !report->models ||
        report->usage.disk_slow)
      continue;
    if (const auto count = count_among(*report->models); count > most) {
      most = count;
      best = follower.id;
    }
  }
  return best;
}

std::string describe_other_models(const raft_context& ctx) {
  std::string all;
  for (const auto& in_force : models_with_vectors(ctx.facts))
    if (const auto text = describe_voters_of(ctx, in_force); !text.empty())
      all.append(all.empty() ? "the" : ". The")
          .append(" vectors of \"")
          .append(in_force.name)
          .append("\" ")
          .append(in_force.alias.empty() ? "" : "(" + in_force.alias + ") ")
          .append(text);
  return all;
}

} // namespace troupe
