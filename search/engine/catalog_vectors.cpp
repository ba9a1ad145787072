#include "search/engine/catalog_vectors.hpp"

#include "search/engine/catalog_selection.hpp"
#include "search/engine/chosen_fields.hpp"
#include "search/engine/hit_passages.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

/// Returns the document of the key in the engine that owns it. Errors as vector_like().
result<doc_id> liked(const catalog& from, const std::string& key, const key_ranges* readable) {
  const auto& owner = from.owner_of(key).index;
  const auto d =
      owner && (!readable || readable->contains(key)) ? owner->indexes().docs.find(key) : std::nullopt;
  if (!d) return error{errc::not_found, "there is no key " + quoted_key(key) + " in the index"};
  if (const auto& vectors = owner->indexes().vectors; vectors && vectors->contains(*d)) return *d;
  const bool may_come =
      from.table().embeds(key) && from.table().model_of(key, from.cluster_model()).nodes_make_vectors();
  return error{errc::not_found, "the value of " + quoted_key(key) + " has no vector" +
                                    (may_come ? "; if it is new, use vectors=wait" : "")};
}

/// Chooses among the models of the collections that have some of the `keys` of the search.
model_choice model_among(const catalog& from, const search_request& request, const key_ranges& keys,
                         const key_ranges* readable) {
  if (request.like)
    if (const auto d = liked(from, *request.like, readable); !d)
      return {&from.cluster_model(), bad_search("like", d.error().detail)};
  std::vector<const collection*> searched;
  std::set<const catalog_part*> listed;
  if (request.keys)
    for (const auto& key : *request.keys)
      if (keys.contains(key)) listed.insert(&from.owner_of(key));
  const auto parts = searched_parts(from, request, keys);
  const auto is_listed = [&](const catalog_part* one) { return listed.contains(one); };
  const bool narrows = std::ranges::any_of(parts, is_listed);
  for (const auto* one : parts)
    if (!narrows || is_listed(one)) searched.push_back(one->of.get());
  const bool finds_nothing = searched.empty();
  if (finds_nothing) {
    // If the caller can only search collections, its query is for their model even while they are empty.
    auto outside = keys;
    for (const auto& [prefix, one] : from.parts()) {
      if (outside.with_prefix(prefix).empty()) continue;
      if (takes_query(from, one, request)) searched.push_back(one.of.get());
      if (readable && !readable->all()) outside = outside.without_prefix(prefix);
    }
    if (searched.empty() || !outside.empty())
      searched = {keys.empty() && request.collection.empty() ? nullptr : part_for(from, request).of.get()};
  }
  auto choice =
      choose_model(request, searched, from.cluster_model(),
                   request.like ? &from.table().model_of(*request.like, from.cluster_model()) : nullptr);
  // Keys that find nothing need no choice between models.
  if (((request.keys && !narrows) || (finds_nothing && searched.size() > 1)) &&
      (!choice.refusal || choice.refusal->part == "collection"))
    return {choice.model};
  return choice;
}

/// Returns whether an engine may have vectors of these keys. Until a rebuild ends, the former engine has them
/// even if their collection no longer wants any.
bool may_have_vectors(const catalog& from, const key_ranges& keys) {
  return std::ranges::any_of(select_parts(from, keys), [](const selected_part& one) {
    return policy_in(one.in->of.get()).has_vectors();
  });
}

} // namespace

bool is_within_collection_without_vectors(const collection_table& table, const search_request& request) {
  const auto* named = table.named(request.collection);
  return !table.embeds(named != nullptr ? named->settings.prefix : request.prefix);
}

model_choice model_for(const catalog& from, const search_request& request, const key_ranges* readable) {
  model_choice choice{&from.cluster_model()};
  if (request.mode == search_mode::text) return choice;
  const bool lacks_vectors = is_within_collection_without_vectors(from.table(), request);
  // Most searches end here, which saves a copy of the caller's ranges of keys.
  if (!from.table().has_models() && request.collection.empty() && !lacks_vectors) return choice;
  const auto keys = keys_of(from, request, readable);
  if (from.table().has_models())
    choice = keys ? model_among(from, request, *keys, readable)
                  : model_choice{choice.model, unknown_collection(request)};
  choice.meets_no_vector = !keys || (lacks_vectors && !keys->empty() && !may_have_vectors(from, *keys));
  return choice;
}

bool changes_model_for(const catalog& from, const search_request& request, const key_ranges& readable) {
  if (from.settled() || (request.mode == search_mode::text && !request.include_vectors)) return false;
  const auto keys = keys_of(from, request, &readable).value_or(key_ranges{});
  const auto concerns = [&](const collection& one) {
    const auto& own = one.settings;
    const bool has_own_text = !own.embedded_fields.empty() || !own.html.empty() || own.html_text;
    return (own.model || (request.passages != 0 && has_own_text)) &&
           (!keys.with_prefix(own.prefix).empty() ||
            (request.like && request.like->starts_with(own.prefix) && readable.contains(*request.like)));
  };
  // Equal models are not enough: another one in between has dropped the vectors.
  const auto agree = [](const collection& one, const collection* other) {
    return other && one.settings.prefix == other->settings.prefix &&
           one.embedded_since == other->embedded_since;
  };
  return std::ranges::any_of(from.table().rows(),
                             [&](const auto& row) {
                               const auto& prefix = row->settings.prefix;
                               return concerns(*row) && (!agree(*row, from.part_around(prefix).of.get()) ||
                                                         from.has_parts_within(prefix));
                             }) ||
         std::ranges::any_of(from.parts(), [&](const auto& one) {
           return concerns(*one.second.of) && !agree(*one.second.of, from.table().of_key(one.first));
         });
}

result<std::vector<float>> vector_like(const catalog& from, const std::string& key,
                                       const key_ranges* readable) {
  const auto d = liked(from, key, readable);
  if (!d) return d.error();
  const auto& index = *from.owner_of(key).index->indexes().vectors;
  const auto all = index.vectors_of(*d);
  std::vector<float> mean(index.settings().dimension);
  const auto count = all.size() / mean.size();
  for (std::size_t i = 0; i < mean.size(); ++i) {
    double sum = 0;
    for (auto at = i; at < all.size(); at += mean.size())
      sum += all[at];
    mean[i] = static_cast<float>(sum / static_cast<double>(count));
  }
  // Opposite vectors have no mean direction.
  if (index.settings().distance == vector_metric::cosine && squared_length(mean) == 0)
    std::copy_n(all.begin(), mean.size(), mean.begin());
  return mean;
}

void add_passage_texts(const catalog& from, search_hit& hit, const pace& pacing) {
  if (hit.passages.empty()) return;
  std::vector<text_part> parts;
  if (const auto policy = from.table().policy_of(hit.key);
      !policy.model(from.cluster_model()).clients_make_vectors()) {
    pacing.spend(2'000 + 10 * hit.value.size());
    hit.value = hit.value.loaded();
    const document d{hit.key, hit.value.view(), hit.type, hit.mod_revision};
    parts = embeddable_parts(d, policy.analysis().embedded_fields, html_fields(policy.analysis()));
  }
  hit.passages = passages_with_text(hit.passages, std::move(parts));
}

} // namespace troupe::search
