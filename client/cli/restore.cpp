// troupe restore, and troupe import --from: load keys into a running cluster.

#include "base/assert.hpp"
#include "base/utc_text.hpp"
#include "client/bounded_calls.hpp"
#include "client/cli/backup.hpp"
#include "client/cli/backup_stream.hpp"
#include "client/cli/loader.hpp"
#include "client/cli/options.hpp"
#include "client/cli/progress.hpp"
#include "client/cli/restored_collections.hpp"
#include "formats/import/fields.hpp"
#include "formats/import/options.hpp"
#include "program/backup_options.hpp"
#include "program/spilled_values.hpp"
#include "storage/snapshots/read_view.hpp"

#include <unistd.h>

#include <algorithm>
#include <set>
#include <utility>

namespace troupe::client {

namespace {

/// Returns the name of the cluster's model if the backup's takes vectors from clients. Only those are loaded:
/// the nodes make the others again. Call it after the collections were listed, because a node that has just
/// started may not know its model before.
result<std::string> model_of_cluster(client& to, const embedding_model& of_backup) {
  if (!of_backup.clients_make_vectors()) return std::string{};
  const auto status = to.status();
  if (!status) return status.error();
  return status->search.model;
}

/// Users are not loaded, so keys that only some of them could read would be open to everybody.
result<void> check_protected(const load_arguments& o, client& to, const storage::state_machine& backup) {
  if (o.expose_keys || !backup.access().on_since()) return {};
  const auto access = to.access({.own = true});
  if (!access) return access.error();
  if (access->on) return {};
  return failure{
      failure_kind::conflict,
      "these keys come from a cluster with users, and this cluster is open, so everybody could read "
      "them; nothing was written. Turn access control on first, or add --expose-keys"};
}

/// The ends that the keys of a backup get in a running cluster.
class restored_ends {
public:
  /// `backup` has to live as long.
  static result<restored_ends> make(const storage::state_machine& backup, client& to) {
    restored_ends ends{backup};
    bounded_calls calls{to};
    for (lease_id after; !backup.leases().empty();) {
      const auto page = calls.ask<query_result>(lease_query{{}, after});
      if (!page) return page.error();
      // In any other cluster a lease of the same number has another holder.
      ends.same_cluster_ = calls.cluster() && calls.cluster() == backup.members().cluster;
      if (!ends.same_cluster_ || page->leases.empty()) break;
      for (auto& lease : page->leases)
        ends.running_.emplace(lease.id, lease.ttl_ms);
      after = page->leases.back().id;
    }
    return ends;
  }

  key_end of(const std::string& key) {
    const auto found = backup_->run(get_query{key, {}});
    const auto* end = found.end_of(0);
    if (!end) return {};
    if (!end->lease) return key_end::after(std::max<std::int64_t>(1, end->left_ms));
    // A lease that is granted now has no holder, and could end before its last key is written.
    const auto ttl_ms = backup_->leases().at(end->lease).ttl_ms;
    if (running_.contains({end->lease, ttl_ms})) return key_end::with(end->lease);
    ++detached_;
    return key_end::after(ttl_ms);
  }

  void report_detached(const cli_options& o) const {
    if (detached_ == 0) return;
    report(o, "note",
           std::to_string(detached_) + (detached_ == 1 ? " key" : " keys") + " had a lease " +
               (same_cluster_ ? "that no longer exists" : "of another cluster") +
               "; such keys are written without a lease, and expire after its TTL");
  }

private:
  explicit restored_ends(const storage::state_machine& backup) : backup_(&backup) {}

  const storage::state_machine* backup_;
  bool same_cluster_ = false;
  std::set<std::pair<lease_id, std::int64_t>> running_; ///< the leases of the cluster, with their lengths
  std::uint64_t detached_ = 0;                          ///< keys that of() gave a TTL in place of a lease
};

/// Which vectors of a backup are loaded. Those of a named model are, because the cluster may lack that model.
struct restored_vectors {
  const storage::read_view& backup;
  std::string cluster_model; ///< as model_of_cluster() returns it
  collection_table present = {};
  std::uint64_t left_out = 0;      ///< of clients
  bool lacks_shared_model = false; ///< Vectors are left out because the two clusters have different models.

  std::string describe_left_out() const {
    const auto values = "the vectors that clients gave " + importer::counted(left_out, "value");
    if (!lacks_shared_model) return values + ", because the cluster has another model for their keys";
    return values + ", because they are of the model \"" + backup.embedding().model.name +
           "\", and the cluster has " + (cluster_model.empty() ? "none" : '"' + cluster_model + '"');
  }

  /// What the embedding of this key has to name; none: it is left out.
  std::optional<model_id> model_for(std::string_view key) {
    const auto& shared = backup.embedding().model;
    const embedding_model other;
    const bool of_cluster = shared.clients_make_vectors() && cluster_model == shared.name;
    const auto& then = backup.collections().model_of(key, shared);
    const auto& now = present.model_of(key, of_cluster ? shared : other);
    if (keeps_client_vectors(then, now)) return model_id{};
    if (then.clients_make_vectors()) ++left_out;
    if (then.clients_make_vectors() && &then == &shared && !of_cluster) lacks_shared_model = true;
    if (then.alias.empty() || !backup.collections().embeds_like(present, key)) return std::nullopt;
    return model_id{present.embedded_since(key).value};
  }
};

std::vector<operation> operations_for(storage::key_change& item, key_end end, restored_vectors& vectors) {
  std::vector<operation> out{put_operation{item.key, std::move(item.value), item.type, end}};
  if (item.embedding && !item.embedding->vectors.empty())
    if (const auto model = vectors.model_for(item.key))
      out.emplace_back(put_embedding_operation{
          std::move(item.key), {}, *model, item.embedding->outcome, std::move(item.embedding->vectors)});
  return out;
}

/// Gives the items to restore to `visit`, in a read view of their own.
template <class Visitor>
void visit_backup(const load_arguments& o, storage::state_machine& backup, const Visitor& visit) {
  auto view = storage::open_read_view(backup, 0);
  TROUPE_ASSERT(view, "a state has room for two read views");
  while (!view->items_done())
    for (auto& item : view->next_items())
      if (item.key.starts_with(o.prefix)) visit(item);
}

/// Refuses to lose a client's vector, of the backup or of the cluster. `vectors` has the collections that the
/// keys will be in.
result<void> check_no_vector_is_lost(const load_arguments& o, client& to, storage::state_machine& backup,
                                     restored_vectors vectors) {
  if (o.drop_vector) return {};
  if (backup.embedding().model.clients_make_vectors() || backup.collections().has_models())
    visit_backup(o, backup, [&](const storage::key_change& item) {
      if (item.embedding && !item.embedding->vectors.empty()) vectors.model_for(item.key);
    });
  if (vectors.left_out > 0)
    return failure{failure_kind::conflict,
                   "this would leave out " + vectors.describe_left_out() +
                       "; no key was written. Add --drop-vector to go on without them"};
  return check_stored_vectors(o, to, [&](const item_visitor& visit) {
    visit_backup(o, backup, [&](storage::key_change& item) {
      item.load();
      visit(operations_for(item, {}, vectors));
    });
    return result<void>{};
  });
}

result<void> load_keys(const load_arguments& o, storage::read_view& from, restored_ends& ends,
                       restored_vectors& vectors, std::uint64_t keys, bulk_loader& loader) {
  progress line{o, "writing", progress::unit::keys};
  while (!from.items_done()) {
    for (auto& item : from.next_items()) {
      if (!item.key.starts_with(o.prefix)) continue;
      item.load();
      auto put = operations_for(item, ends.of(item.key), vectors);
      if (o.drop_vector) importer::apply_write_options(put, importer::former_vector::drop);
      auto added = o.missing_only ? loader.add_if_missing(std::move(put)) : loader.add(std::move(put));
      if (!added) return added;
      line.show(loader.written() + loader.left_out(), o.prefix.empty() ? keys : 0);
    }
  }
  return loader.flush();
}

auto load_backup(const cli_options& o, const std::string& path) {
  progress line{o, "reading and checking the backup", progress::unit::bytes};
  line.show(0, 0);
  return storage::load_snapshot(real_file_system(), path, feature_level_newest, spilled_values());
}

/// For the audit log.
result<void> announce(const load_arguments& o, client& to, const std::string& source, revision_t revision) {
  constexpr auto shown = restore_notice::text_bytes_max;
  const auto noted = bounded_calls{to}.ask<query_result>(
      restore_notice{source.substr(0, shown), revision, o.prefix.substr(0, shown), o.replace});
  if (noted) return {};
  return noted.error();
}

/// `unix_ms`: of the moment that an archive has restored.
load_summary summary_of(const load_arguments& o, const bulk_loader& loader, revision_t revision,
                        std::optional<std::int64_t> unix_ms, const std::vector<std::string>& collections) {
  load_summary summary;
  if (unix_ms) summary.lines = "restored " + backup::describe_moment(revision, *unix_ms) + "\n";
  if (o.missing_only) {
    for (const auto& name : collections)
      summary.lines += "restored the collection " + name + "\n";
    summary.lines += loader.left_out() == 1
                         ? "1 key exists and was left as it is\n"
                         : std::to_string(loader.left_out()) + " keys exist and were left as they are\n";
  }
  summary.members = [=, &o, &loader](net::json_writer& out) {
    if (o.missing_only) out.add("existing", loader.left_out()).add("collections", collections);
    if (unix_ms) out.add("revision", revision.value).add("time", utc_text_ms(*unix_ms));
  };
  return summary;
}

exit_code load_state(const load_arguments& o, storage::state_machine& state, const std::string& source,
                     std::optional<std::int64_t> unix_ms = {}) {
  auto view = storage::open_read_view(state, 0);
  TROUPE_ASSERT(view, "the first read view of a state can be opened");
  client to{o.endpoints, options_for_loading(o)};
  const bool only_into_empty = !o.replace && !o.missing_only;
  if (only_into_empty)
    if (auto empty = check_empty(to, o.prefix, "the backup"); !empty) return say(o, empty.error());
  const auto& shared = view->embedding().model;
  const bool needs_collections = !state.collections().empty() || shared.clients_make_vectors();
  auto present = needs_collections ? collections_of(to) : collection_table{};
  if (!present) return say(o, present.error());
  const auto model = model_of_cluster(to, shared);
  if (!model) return say(o, model.error());
  if (const auto safe = check_protected(o, to, state); !safe) return say(o, safe.error());
  auto ends = restored_ends::make(state, to);
  if (!ends) return say(o, ends.error());
  const auto before_writing = [&](const collection_table& planned) {
    const auto kept = check_no_vector_is_lost(o, to, state, {*view, *model, planned});
    return kept ? announce(o, to, source, state.revision()) : kept;
  };
  const auto collections = restore_collections(o, to, state.collections(), *present, before_writing);
  if (!collections) return say(o, collections.error());
  if (!collections->empty()) present = collections_of(to);
  if (!present) return say(o, present.error());
  restored_vectors vectors{*view, *model, *present};
  auto loader = make_loader(to, only_into_empty);
  const auto done = load_keys(o, *view, *ends, vectors, state.keys(), loader);
  if (vectors.left_out > 0) report(o, "warning", "left out " + vectors.describe_left_out());
  if (loader.written() > 0) ends->report_detached(o);
  if (!done)
    return loading_stopped(
        o, loader, done.error(),
        o.missing_only
            ? "The same command writes the rest"
            : "With --replace the command writes all of them, also over what clients have written since");
  if (unix_ms && loader.written() + loader.left_out() == 0)
    report(o, "warning",
           "revision " + std::to_string(state.revision().value) + " has no keys" +
               (o.prefix.empty() ? "" : " with this prefix") +
               "; --to-revision and --to-time choose another moment");
  const auto code =
      show_written(o, loader, true, summary_of(o, loader, state.revision(), unix_ms, *collections));
  // A collection may not have become what was planned.
  return code == exit_code::ok && vectors.left_out > 0 && !o.drop_vector ? exit_code::no : code;
}

exit_code restore_file(const load_arguments& o) {
  const auto path = backup_to_read(o.file);
  if (!path) return say(o, path.error());
  // The whole file is read and checked before the first write.
  auto state = load_backup(o, *path);
  const auto name = o.file == "-" ? "standard input" : o.file;
  if (state) return load_state(o, *state, name);
  return say(o, {failure_kind::invalid, without_path(state.error().detail, *path, name)});
}

auto replay_archive(const cli_options& o, const archive_arguments& given) {
  progress line{o, "replaying", progress::unit::bytes};
  std::uint64_t done = 0;
  return restore_from_archive(given, [&](std::uint64_t bytes) { line.show(done += bytes, 0); });
}

struct restore_arguments : load_arguments {
  archive_arguments archive;
};

exit_code run_restore(const restore_arguments& o) {
  if (!o.file.empty()) return restore_file(o);
  if (o.archive.where.target.empty())
    return say(o,
               {failure_kind::invalid, "FILE is required, or --from with the target of a continuous backup"});
  auto restored = replay_archive(o, o.archive);
  if (!restored) return say(o, archive_failure(restored.error()));
  for (const auto& warning : restored->moment.warnings)
    report(o, "warning", warning);
  return load_state(o, restored->moment.state, o.archive.where.target, restored->moment.unix_ms);
}

} // namespace

exit_code run_import_cluster(const load_arguments& o, const backup_arguments& from) {
  const auto copied = copy_snapshot_unnamed(from);
  if (!copied) return say(o, copied.error());
  auto state = load_backup(o, copied->info.path);
  ::close(copied->descriptor);
  if (!state) return say(o, file_failure(state.error()));
  return load_state(o, *state, "the cluster " + state->members().cluster.to_string());
}

void add_restore_command(CLI::App& app, cli_actions& actions) {
  const auto given = std::make_shared<restore_arguments>();
  auto& o = *given;
  auto* restore = add_command(
      app, "restore",
      "restore a backup\n"
      "The keys are loaded into the running cluster, which must be empty unless --replace or --missing-only\n"
      "is given. With --new-dir it creates a data directory: see troupe restore --new-dir --help.");
  auto* file = restore->add_option("FILE", o.file, "a file written by troupe backup; - is standard input")
                   ->check(not_empty);
  restore->add_option("--prefix", o.prefix, "only keys with this prefix")->check(not_empty);
  auto* replace = restore->add_flag("--replace", o.replace, "overwrite keys that exist");
  restore->add_flag("--missing-only", o.missing_only, "write only the keys that do not exist now")
      ->excludes(replace);
  restore->add_flag("--drop-vector", o.drop_vector,
                    "written values lose the vectors of clients, unless they bring one that fits");
  restore->add_flag("--expose-keys", o.expose_keys, "load the keys of a cluster with users into an open one");
  add_moment_options(*restore, o.archive)->excludes(file);
  actions[restore] = run_with(given, run_restore);
}

} // namespace troupe::client
