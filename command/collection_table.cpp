#include "command/collection_table.hpp"

#include "command/limits.hpp"

#include <algorithm>

namespace troupe {

namespace {

std::string_view prefix_of_row(const collection_table::row& row) {
  return row->settings.prefix;
}
std::string_view name_of_row(const collection* row) {
  return row->name;
}

/// Ascending. A whole text value is the field without a name.
std::vector<std::string> embedded_html(const collection_settings& s) {
  auto fields = s.html;
  if (s.html_text) fields.emplace_back();
  if (!s.embedded_fields.empty())
    std::erase_if(fields,
                  [&](const auto& field) { return std::ranges::count(s.embedded_fields, field) == 0; });
  std::ranges::sort(fields);
  return fields;
}

bool embed_alike(const collection_settings& a, const collection_settings& b) {
  return a.model == b.model && a.embeds() == b.embeds() &&
         (!a.embeds() || (a.embedded_fields == b.embedded_fields && embedded_html(a) == embedded_html(b)));
}

/// As keys outside of collections are.
bool embeds_whole_values(const collection_settings& settings) {
  return settings.embeds() && settings.embedded_fields.empty() && settings.html.empty() &&
         !settings.html_text && !settings.model;
}

/// A named model counts as the largest one, so that there is always room for its successor.
std::size_t charge_in_table(const collection_settings& settings) {
  constexpr auto largest = 2 * (limits::model_name_bytes_max + limits::model_prefix_bytes_max);
  return charge_of(settings) + (settings.model && !settings.model->alias.empty() ? largest : 0);
}

} // namespace

void collection_table::content::erase(const collection& gone) {
  bytes -= charge_in_table(gone.settings);
  models -= gone.settings.model ? 1 : 0;
  std::erase(by_name, &gone);
  std::erase_if(by_prefix, [&](const row& one) { return one.get() == &gone; });
}

outcome collection_table::content::insert(collection added) {
  const std::string_view prefix = added.settings.prefix;
  const auto next = std::ranges::lower_bound(by_prefix, prefix, {}, prefix_of_row);
  if ((next != by_prefix.end() && prefix_of_row(*next).starts_with(prefix)) ||
      (next != by_prefix.begin() && prefix.starts_with(prefix_of_row(*std::prev(next)))))
    return outcome::collections_overlap;
  bytes += charge_in_table(added.settings);
  models += added.settings.model ? 1 : 0;
  if (by_prefix.size() == limits::collections_max || bytes > limits::collections_bytes_max)
    return outcome::collections_full;
  const auto* made = by_prefix.insert(next, std::make_shared<const collection>(std::move(added)))->get();
  by_name.insert(std::ranges::lower_bound(by_name, name_of_row(made), {}, name_of_row), made);
  return outcome::applied;
}

std::span<const collection_table::row> collection_table::rows() const {
  return content_ ? std::span<const row>{content_->by_prefix} : std::span<const row>{};
}

const collection* collection_table::named(std::string_view name) const {
  if (!content_) return nullptr;
  const auto found = std::ranges::lower_bound(content_->by_name, name, {}, name_of_row);
  return found != content_->by_name.end() && (*found)->name == name ? *found : nullptr;
}

const collection* collection_table::of_key(std::string_view key) const {
  const auto all = rows();
  const auto after = std::ranges::upper_bound(all, key, {}, prefix_of_row);
  if (after == all.begin()) return nullptr;
  const auto& last = *std::prev(after);
  return key.starts_with(last->settings.prefix) ? last.get() : nullptr;
}

std::vector<const collection*> collection_table::overlapping(const key_ranges& keys) const {
  std::vector<const collection*> found;
  const auto all = rows();
  for (const auto& [start, end] : keys.ranges()) {
    // An earlier range may have reached the same collection.
    if (const auto* around = of_key(start); around != nullptr && (found.empty() || found.back() != around))
      found.push_back(around);
    for (auto next = std::ranges::upper_bound(all, start, {}, prefix_of_row);
         next != all.end() && (end.empty() || (*next)->settings.prefix < end); ++next)
      found.push_back(next->get());
  }
  return found;
}

bool collection_table::embeds_like(const collection_table& other, std::string_view key) const {
  if (content_ == other.content_) return true;
  const auto* mine = of_key(key);
  const auto* theirs = other.of_key(key);
  if (mine && theirs) return embed_alike(mine->settings, theirs->settings);
  const auto* one = mine ? mine : theirs;
  return !one || embeds_whole_values(one->settings);
}

index_t collection_table::embedded_since(std::string_view key) const {
  const auto* found = of_key(key);
  return found ? found->embedded_since : others_since_;
}

command_result collection_table::complete(collection_change& change,
                                          const embedding_model& of_cluster) const {
  const auto* present = named(change.name);
  fill_kept_settings(change, present ? &present->settings : nullptr);
  command_result out;
  if (const auto valid = validate(change); !valid) {
    out.code = outcome::settings_conflict;
    out.cause = valid.error().detail;
  } else if (present && !change.expose_keys &&
             !(change.settings && present->settings.prefix.starts_with(change.settings->prefix))) {
    // A built-in model shows its texts to nobody who could not search them already.
    const key_policy former{present->settings};
    const bool has_endpoint = of_cluster.provider == embedding_provider::http;
    if (has_endpoint ? key_policy{}.exposes_more_than(former) : !former.is_indexed()) {
      out.code = outcome::exposes_keys;
      out.cause = "the keys with the prefix " + quoted_key(present->settings.prefix) + " would leave it";
    }
  }
  return out;
}

outcome collection_table::apply(const collection_change& change, index_t entry,
                                std::vector<std::string>& embed_anew) {
  const auto* old = named(change.name);
  if (!old && !change.settings) return outcome::collection_unknown;
  if (old && change.settings == old->settings) return outcome::applied;
  const bool keeps_keys = old && change.settings && old->settings.prefix == change.settings->prefix;
  auto next = content_ ? *content_ : content{};
  auto others_since = others_since_;
  std::vector<std::string> anew;
  if (old) next.erase(*old);
  if (old && !keeps_keys) {
    const bool alike = embeds_whole_values(old->settings);
    others_since = alike ? std::max(others_since, old->embedded_since) : entry;
    if (!alike) anew.push_back(old->settings.prefix);
  }
  if (const auto& settings = change.settings) {
    const bool alike = keeps_keys ? embed_alike(old->settings, *settings) : embeds_whole_values(*settings);
    const auto since = !alike ? entry : keeps_keys ? old->embedded_since : others_since;
    if (const auto code = next.insert({change.name, *settings, since}); code != outcome::applied) return code;
    if (!alike) anew.push_back(settings->prefix);
  }
  content_ = next.by_prefix.empty() ? nullptr : std::make_shared<const content>(std::move(next));
  version_ = entry;
  others_since_ = others_since;
  embed_anew.insert(embed_anew.end(), anew.begin(), anew.end());
  return outcome::applied;
}

result<collection_table> collection_table::load(index_t version, index_t others_since,
                                                std::vector<collection> rows) {
  if (others_since > version) return error{errc::corrupt, "collections that were embedded in the future"};
  collection_table table;
  table.version_ = version;
  table.others_since_ = others_since;
  if (rows.empty()) return table;
  const auto loaded = std::make_shared<content>();
  table.content_ = loaded;
  for (auto& one : rows) {
    const bool in_order =
        loaded->by_prefix.empty() || prefix_of_row(loaded->by_prefix.back()) < one.settings.prefix;
    if (!in_order || one.embedded_since > version || table.named(one.name) ||
        (one.settings.model && one.settings.model->dimension == 0) ||
        !validate(collection_change{one.name, one.settings}) ||
        loaded->insert(std::move(one)) != outcome::applied)
      return error{errc::corrupt, "a collection that cannot be there"};
  }
  return table;
}

collection_table collection_table::of_listing(const collection_listing& listed) {
  const auto made = std::make_shared<content>();
  for (const auto& one : listed.collections)
    made->insert({one.name, one.settings, index_t{one.model.value}});
  collection_table table;
  if (!listed.collections.empty()) table.content_ = made;
  return table;
}

} // namespace troupe
