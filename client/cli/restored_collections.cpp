#include "client/cli/restored_collections.hpp"

#include "formats/import/json_paths.hpp"
#include "formats/json/collection_documents.hpp"

#include <set>

namespace troupe::client {

namespace {

constexpr std::string_view safe_way_to_restore =
    "--missing-only keeps the cluster's collections, and restores the keys that do not exist";

bool prefixes_overlap(std::string_view a, std::string_view b) {
  return a.starts_with(b) || b.starts_with(a);
}

/// Lists the settings of `shown` that differ from `other`, as in: index=false (`label` true).
std::string differing_settings(const collection_settings& shown, const collection_settings& other,
                               const std::string& label) {
  constexpr std::size_t shown_bytes_max = 100;
  const auto shown_json = net::collection_document({"", shown});
  const auto other_json = net::collection_document({"", other});
  const auto mine = importer::members_of(shown_json);
  const auto theirs = importer::members_of(other_json);
  std::set<std::string> names;
  for (const auto* members : {&mine, &theirs})
    for (const auto& one : *members)
      names.insert(one.name);
  std::string text;
  for (const auto& name : names) {
    const auto a = importer::value_at(mine, name).value_or("null");
    const auto b = importer::value_at(theirs, name).value_or("null");
    if (a == b) continue;
    text.append(text.empty() ? "" : ", ").append(name);
    if (a.size() + b.size() <= shown_bytes_max)
      text.append("=").append(a).append(" (" + label + " ").append(b).append(")");
  }
  return text;
}

bool protects_keys(const collection& one) {
  return key_policy{}.exposes_more_than(policy_in(&one));
}

class collection_restorer {
public:
  collection_restorer(const load_arguments& o, client& to, const collection_table& present)
      : o_(o), to_(to), present_(present) {}

  /// Returns whether a collection of the backup has to be written. It changes nothing.
  result<bool> is_wanted(const collection& one) const {
    const auto* same = present_.named(one.name);
    if (!prefixes_overlap(one.settings.prefix, o_.prefix) ||
        (same != nullptr && same->settings == one.settings))
      return false;
    const auto rows = present_.rows();
    const auto other = std::ranges::find_if(rows, [&](const auto& row) {
      return row->name != one.name && prefixes_overlap(one.settings.prefix, row->settings.prefix);
    });
    if (o_.missing_only && (same != nullptr || other != rows.end())) return leave_out(one);
    if (same != nullptr && !o_.replace)
      return failure{failure_kind::conflict,
                     "the cluster has a collection " + one.name +
                         " with other settings; nothing was changed. --replace overwrites them"};
    if (other != rows.end())
      return failure{failure_kind::conflict,
                     "the collection " + one.name + " of the backup overlaps " + (*other)->name +
                         " of the cluster; nothing was changed. " +
                         (protects_keys(**other)
                              ? "Removing that one first would have its keys indexed and embedded. " +
                                    std::string{safe_way_to_restore}
                              : "Remove that one first")};
    if (same != nullptr && is_exposed_by_move(same->settings, one.settings.prefix))
      return failure{
          failure_kind::conflict,
          "the backup would move the collection " + one.name + " from " + quoted_key(same->settings.prefix) +
              " to " + quoted_key(one.settings.prefix) +
              ", and its keys would be indexed and embedded like all others; nothing was changed. " +
              std::string{safe_way_to_restore}};
    return true;
  }

  collection_settings settings_for(const collection& one) const {
    const auto* same = present_.named(one.name);
    const bool keeps_keys = same != nullptr && prefixes_overlap(same->settings.prefix, one.settings.prefix);
    return keeps_keys ? with_protection_of(same->settings, one.settings) : one.settings;
  }

  /// Returns whether it was written.
  result<bool> write(const collection& one) {
    const auto* same = present_.named(one.name);
    const auto settings = settings_for(one);
    if (settings != one.settings)
      report(o_, "warning",
             "the collection " + one.name + " keeps " +
                 differing_settings(settings, one.settings, "the backup has") +
                 ", which protects its values; troupe collection put changes that");
    if (same != nullptr && settings == same->settings) return false;
    auto sent = settings;
    if (!sent.model && same != nullptr && same->settings.model) sent.model.emplace();
    if (const auto made = to_.put_collection(one.name, std::move(sent)); !made)
      return not_written(one, made.error());
    if (same != nullptr)
      report(o_, "note",
             "the collection " + one.name + " now has " +
                 differing_settings(settings, same->settings, "was"));
    else if (o_.replace)
      report(o_, "note",
             "the collection " + one.name + " is created with " + differing_settings(settings, {}, "not"));
    return true;
  }

private:
  /// The cluster's own collections decide about the restored keys. Outside of them, nobody has decided.
  result<bool> leave_out(const collection& one) const {
    const auto* now = present_.of_key(std::max(one.settings.prefix, o_.prefix));
    if (now == nullptr && protects_keys(one))
      return failure{failure_kind::conflict,
                     "the collection " + one.name +
                         " of the backup keeps its values from an index or a model, and cannot be restored; "
                         "no key was written. Create a collection with the prefix " +
                         quoted_key(one.settings.prefix) + " first, or choose other keys with --prefix"};
    if (now != nullptr && policy_in(now).exposes_more_than(policy_in(&one)))
      report(o_, "warning",
             "restored keys get the settings of the collection " + now->name + ": " +
                 differing_settings(now->settings, one.settings, "the backup has"));
    return false;
  }

  result<bool> not_written(const collection& one, failure why) const {
    const bool has_own_vectors = one.settings.model && one.settings.model->clients_make_vectors();
    if (o_.missing_only && why.kind == failure_kind::forbidden && !protects_keys(one) &&
        (o_.drop_vector || !has_own_vectors)) {
      report(o_, "warning", "the collection " + one.name + " is left out: " + why.detail);
      return false;
    }
    if (why.detail.ends_with("--drop-vectors"))
      why.detail += " in `troupe collection remove " + one.name + "` first";
    why.detail = "no key was written, because the collection " + one.name + " was not: " + why.detail;
    return why;
  }

  const load_arguments& o_;
  client& to_;
  const collection_table& present_;
};

} // namespace

result<collection_table> collections_of(client& cluster) {
  const auto listed = cluster.collections();
  if (listed) return collection_table::of_listing(*listed);
  return listed.error();
}

result<std::vector<std::string>>
restore_collections(const load_arguments& o, client& to, const collection_table& backup,
                    const collection_table& present,
                    const std::function<result<void>(const collection_table&)>& before_writing) {
  collection_restorer restorer{o, to, present};
  std::vector<const collection*> wanted;
  for (const auto& row : backup.rows()) {
    const auto is_wanted = restorer.is_wanted(*row);
    if (!is_wanted) return is_wanted.error();
    if (*is_wanted) wanted.push_back(row.get());
  }
  auto planned = present;
  std::vector<std::string> embedded_anew;
  // What this table refuses, the cluster will refuse too.
  for (const auto* one : wanted)
    planned.apply({one->name, restorer.settings_for(*one)}, index_t{1}, embedded_anew);
  if (const auto agreed = before_writing(planned); !agreed) return agreed.error();
  std::vector<std::string> names;
  for (const auto* one : wanted) {
    const auto written = restorer.write(*one);
    if (!written) return written.error();
    if (*written) names.push_back(one->name);
  }
  return names;
}

} // namespace troupe::client
