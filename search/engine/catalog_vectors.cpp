// Which model and which vector a search by meaning uses, and what its passages refer to.

#include "search/engine/catalog.hpp"
#include "search/engine/chosen_fields.hpp"
#include "search/engine/hit_passages.hpp"

#include <algorithm>

namespace troupe::search {

model_choice catalog::model_for(const search_request& request, const key_ranges* readable) const {
  if (!table_.has_models() || request.mode == search_mode::text) return {&model_};
  const auto keys = keys_of(request, readable);
  if (!keys) return {&model_, unknown_collection(request)};
  if (request.like)
    if (const auto d = liked(*request.like, readable); !d)
      return {&model_, bad_search("like", d.error().detail)};
  std::vector<const collection*> searched;
  std::set<const part*> listed;
  if (request.keys)
    for (const auto& key : *request.keys)
      if (keys->contains(key)) listed.insert(&owner_of(key));
  const auto parts = select(*keys);
  const auto is_listed = [&](const selected& one) { return listed.contains(one.in); };
  const bool narrows = std::ranges::any_of(parts, is_listed);
  for (const auto& one : parts)
    if (!narrows || is_listed(one)) searched.push_back(one.in->of.get());
  const bool finds_nothing = searched.empty();
  if (finds_nothing) {
    // If the caller can only search collections, its query is for their model even while they are empty.
    auto outside = *keys;
    for (const auto& [prefix, one] : parts_) {
      if (outside.with_prefix(prefix).empty()) continue;
      if (takes_query(one, request)) searched.push_back(one.of.get());
      if (readable && !readable->all()) outside = outside.without_prefix(prefix);
    }
    if (searched.empty() || !outside.empty())
      searched = {keys->empty() && request.collection.empty() ? nullptr : part_for(request).of.get()};
  }
  auto choice = choose_model(request, searched, model_,
                             request.like ? &table_.model_of(*request.like, model_) : nullptr);
  // Keys that find nothing need no choice between models.
  if (((request.keys && !narrows) || (finds_nothing && searched.size() > 1)) &&
      (!choice.refusal || choice.refusal->part == "collection"))
    return {choice.model};
  return choice;
}

bool catalog::meets_no_vector(const search_request& request, const key_ranges* readable) const {
  if (request.collection.empty() && table_.embeds(request.prefix)) return false;
  const auto keys = keys_of(request, readable);
  if (!keys) return true;
  // Until a rebuild ends, the old index has the vectors.
  const auto has_vectors = [](const selected& one) { return policy_in(one.in->of.get()).has_vectors(); };
  return !keys->empty() && !table_.embeds(keys->ranges().front().start) &&
         std::ranges::none_of(select(*keys), has_vectors);
}

bool catalog::changes_model_for(const search_request& request, const key_ranges& readable) const {
  if (settled_ || (request.mode == search_mode::text && !request.include_vectors)) return false;
  const auto keys = keys_of(request, &readable).value_or(key_ranges{});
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
  return std::ranges::any_of(table_.rows(),
                             [&](const auto& row) {
                               const auto& prefix = row->settings.prefix;
                               return concerns(*row) && (!agree(*row, part_around(prefix).of.get()) ||
                                                         has_parts_within(prefix));
                             }) ||
         std::ranges::any_of(parts_, [&](const auto& one) {
           return concerns(*one.second.of) && !agree(*one.second.of, table_.of_key(one.first));
         });
}

result<doc_id> catalog::liked(const std::string& key, const key_ranges* readable) const {
  const auto& owner = owner_of(key).index;
  const auto d =
      owner && (!readable || readable->contains(key)) ? owner->indexes().docs.find(key) : std::nullopt;
  if (!d) return error{errc::not_found, "there is no key " + quoted_key(key) + " in the index"};
  if (const auto& vectors = owner->indexes().vectors; vectors && vectors->contains(*d)) return *d;
  const bool may_come = table_.embeds(key) && table_.model_of(key, model_).nodes_make_vectors();
  return error{errc::not_found, "the value of " + quoted_key(key) + " has no vector" +
                                    (may_come ? "; if it is new, use vectors=wait" : "")};
}

result<std::vector<float>> catalog::vector_like(const std::string& key, const key_ranges* readable) const {
  const auto d = liked(key, readable);
  if (!d) return d.error();
  const auto& index = *owner_of(key).index->indexes().vectors;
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

void catalog::add_passage_texts(search_hit& hit, const pace& pacing) const {
  if (hit.passages.empty()) return;
  std::vector<text_part> parts;
  if (const auto policy = table_.policy_of(hit.key); !policy.model(model_).clients_make_vectors()) {
    pacing.spend(2'000 + 10 * hit.value.size());
    hit.value = hit.value.loaded();
    const document d{hit.key, hit.value.view(), hit.type, hit.mod_revision};
    parts = embeddable_parts(d, policy.analysis().embedded_fields, html_fields(policy.analysis()));
  }
  hit.passages = passages_with_text(hit.passages, std::move(parts));
}

} // namespace troupe::search
