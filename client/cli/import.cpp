// troupe import FILE: checks a file or a directory to its end, then writes it. formats/import/ reads them.

#include "client/cli/access.hpp"
#include "client/cli/backup.hpp"
#include "client/cli/collections.hpp"
#include "client/cli/import_etcd.hpp"
#include "client/cli/json.hpp"
#include "client/cli/loader.hpp"
#include "client/cli/options.hpp"
#include "client/cli/progress.hpp"
#include "client/cli/restored_collections.hpp"
#include "client/cli/text_input.hpp"
#include "client/cli/vector_check.hpp"
#include "config/limit_settings.hpp"
#include "formats/import/overwrite_check.hpp"
#include "formats/import/summary.hpp"
#include "formats/import/target.hpp"

#include <algorithm>
#include <memory>
#include <utility>

namespace troupe::client {

namespace {

struct import_arguments : load_arguments {
  importer::options reading; ///< the rest of it is made from the texts below
  std::optional<std::string> format;
  std::optional<std::string> delimiter;
  std::vector<std::string> types;
  std::vector<std::string> points;
  bool sync = false;
  bool merge = false;
  std::optional<std::uint64_t> max_deletes;
  bool dry_run = false;
  etcd_flags etcd;
  std::string collection; ///< empty: not given
  std::string encoding;
  std::string source; ///< endpoints of another cluster
  std::string source_token_file;
  std::uint64_t wait_ms = 0;
};

failure bad_input(const error& why) {
  return {failure_kind::invalid, why.detail};
}

struct dump_lines {
  std::optional<vector_check> vectors; ///< none in a dry run that reaches no cluster
  std::uint64_t superseded_vectors = 0;
  bool may_drop = false;

  troupe::result<std::vector<operation>> parse(std::string_view text) {
    auto line = operations_from_line(text);
    if (!line) return importer::refusal(line.error().detail);
    superseded_vectors += line->vector_superseded ? 1 : 0;
    transaction write;
    write.success = std::move(line->operations);
    if (vectors)
      if (const auto fits = vectors->check(write, may_drop || line->vector_of_model); !fits)
        return importer::refusal(fits.error().detail);
    return std::move(write.success);
  }
};

result<importer::options> reading_options(const import_arguments& o, dump_lines& lines) {
  auto reading = o.reading;
  reading.prefix = o.prefix;
  reading.encoding = o.encoding;
  if (o.drop_vector) reading.vector = importer::former_vector::drop;
  lines.may_drop = o.drop_vector;
  if (o.sync) reading.existing = importer::existing_records::sync;
  if (o.replace) reading.existing = importer::existing_records::replace;
  if (o.merge) reading.existing = importer::existing_records::merge;
  if (o.format) {
    const auto form = importer::parse_format(*o.format);
    if (!form) return bad_input(form.error());
    reading.form = *form;
  }
  if (o.delimiter) {
    const auto delimiter = importer::parse_delimiter(*o.delimiter);
    if (!delimiter) return bad_input(delimiter.error());
    reading.delimiter = *delimiter;
  }
  for (const auto& text : o.types) {
    const auto type = importer::parse_type_option(text);
    if (!type) return bad_input(type.error());
    reading.types.push_back(*type);
  }
  for (const auto& text : o.points) {
    const auto point = importer::parse_point_option(text);
    if (!point) return bad_input(point.error());
    reading.points.push_back(*point);
  }
  for (auto& name : reading.columns)
    name = std::string{importer::trimmed(name)};
  reading.parse_dump_line = [&lines](std::string_view line) { return lines.parse(line); };
  return reading;
}

/// What an import knows about the cluster's keys. A failure of the client keeps its kind.
class stored_keys {
public:
  std::optional<importer::prefix_sync> sync;
  std::optional<importer::overwrite_check> overwrites; ///< none in a dry run that reaches no cluster

  stored_keys() = default;
  stored_keys(stored_keys&&) = delete;

  /// Before the file is opened. `to` and `reading` have to live as long.
  result<void> begin(const import_arguments& o, client& to, importer::options& reading) {
    const importer::sync_store store{
        [this, &to](const range_query& range) { return noted(to.scan(range)); },
        [this, &to](transaction deletions) { return noted(to.transact(std::move(deletions))); },
        [this, &to] { return noted(collections_of(to)); }};
    if (o.sync)
      if (auto begun = outcome_of(sync.emplace(store, reading, o.max_deletes).begin()); !begun) return begun;
    const auto own = to.access({true});
    if (!own) return own.error();
    const auto rights = importer::rights_in(*own);
    if (sync) {
      if (const auto may = check_sync_rights(rights, o.prefix); !may)
        return failure{failure_kind::forbidden, may.error().detail};
      reading.each_stored = std::bind_front(&importer::prefix_sync::each_stored, &*sync);
    }
    return outcome_of(overwrites.emplace(store.scan, rights, reading).begin());
  }

  failure failure_of(const error& why) const { return failure_.value_or(bad_input(why)); }
  result<void> outcome_of(const troupe::result<void>& step) const {
    return step ? result<void>{} : failure_of(step.error());
  }

private:
  template <class T>
  troupe::result<T> noted(result<T> answer) {
    if (answer) return *std::move(answer);
    return error{errc::unavailable, failure_.emplace(answer.error()).detail};
  }

  std::optional<failure> failure_;
};

/// A dry run needs no cluster, so it does not wait long for one.
bool dry_run_reaches_cluster(const import_arguments& o) {
  auto options = o.client;
  options.timeout = std::min<std::chrono::milliseconds>(options.timeout, std::chrono::seconds{1});
  return client{o.endpoints, options}.access({true}).has_value();
}

/// Runs one pass over the input with its progress line.
template <class Pass>
auto with_progress(const cli_options& o, const char* what, const Pass& pass) {
  progress line{o, what, progress::unit::bytes};
  return pass([&line](std::uint64_t done, std::uint64_t total) { line.show(done, total); });
}

result<importer::checked_input> check_input(const import_arguments& o, importer::source& from,
                                            stored_keys& stored) {
  using sink = const importer::progress_sink&;
  const auto analysed = with_progress(o, "reading", [&](sink shown) { return from.analyse(shown); });
  if (!analysed) return stored.failure_of(from.named(analysed.error()));
  auto& sync = stored.sync;
  const auto each = [&](const importer::item& item) -> troupe::result<void> {
    if (sync) sync->add(item, from.about());
    return stored.overwrites ? stored.overwrites->add(item, from.about()) : troupe::result<void>{};
  };
  const bool preview = o.dry_run || (sync && !from.about().key_field);
  auto checked = with_progress(o, "checking",
                               [&](sink shown) { return importer::check_items(from, shown, each, preview); });
  if (!checked) return bad_input(from.named(checked.error()));
  if (stored.overwrites)
    if (const auto harmless = stored.overwrites->finish(from.about(), *checked); !harmless)
      return stored.failure_of(from.named(harmless.error()));
  if (sync) {
    if (const auto fit = sync->accept(from.about(), *checked); !fit)
      return bad_input(from.named(fit.error()));
    if (const auto planned = sync->plan(from.about()); !planned) return stored.failure_of(planned.error());
  }
  return *std::move(checked);
}

void report_findings(const cli_options& o, const importer::source& from, std::uint64_t items) {
  constexpr std::size_t shown_max = 30;
  const auto& warnings = from.about().warnings;
  for (std::size_t i = 0; i < std::min(warnings.size(), shown_max); ++i)
    report(o, "warning", warnings[i]);
  if (warnings.size() > shown_max)
    report(o, "warning", "and " + std::to_string(warnings.size() - shown_max) + " more");
  if (items == 0 && from.about().form != importer::format::dump)
    report(o, "warning", from.name() + " has no records");
}

std::string place_in(const importer::source& from, importer::place where) {
  return from.name() + ": " + (where.line == 0 ? "" : to_string(where) + ": ");
}

result<void> check_limits(client& to, const importer::source& from, const importer::item& item) {
  return check_fits(to, item.operations, place_in(from, item.where));
}

bool is_within_default_limits(const importer::item& item) {
  const auto& usual = config::default_limits;
  return item.key().size() <= usual.key_bytes &&
         (!item.put() || item.put()->value.size() <= usual.value_bytes);
}

load_summary summary_of_import(const import_arguments& o, const importer::source& from,
                               const importer::checked_input& checked, const importer::prefix_sync* sync) {
  return {summary_text(from.about(), o.prefix) + suggestions_text(checked) +
              (o.dry_run ? preview_text(checked) : "") + (sync ? sync_text(sync->counts(), o.dry_run) : ""),
          [&, sync](net::json_writer& out) {
            add_summary(out, from.about());
            add_suggestions(out, checked);
            if (sync) add_sync(out, sync->counts(), o.dry_run);
            if (o.dry_run) add_preview(out, checked);
          }};
}

/// Needs a cluster only for sizes that the default limits refuse.
exit_code show_dry_run(const import_arguments& o, const importer::source& from,
                       const importer::checked_input& checked, const importer::prefix_sync* sync) {
  for (const auto& item : checked.largest) {
    if (is_within_default_limits(item)) continue;
    client to{o.endpoints, o.client};
    auto fits = check_limits(to, from, item);
    if (fits) continue;
    auto why = fits.error();
    if (why.kind != failure_kind::invalid)
      why.detail = place_in(from, item.where) +
                   "larger than the default limits allow, and the cluster did not " +
                   "say whether it has others: " + why.detail;
    return say(o, why);
  }
  return show_checked(o, checked.items, summary_of_import(o, from, checked, sync));
}

result<void> prepare_import_collection(const import_arguments& o, client& to,
                                       const std::vector<std::string>& points) {
  const auto own = to.access({true});
  if (!own) return own.error();
  const auto existing = to.collections(o.collection);
  if (!existing) return existing.error();
  const auto plan = importer::plan_collection(o.collection, o.prefix, points, *existing,
                                              importer::rights_in(*own).collections);
  if (!plan) return bad_input(plan.error());
  if (!plan->warning.empty()) report(o, "warning", plan->warning);
  if (plan->change)
    if (const auto made = to.put_collection(o.collection, *plan->change->settings); !made)
      return made.error();
  return {};
}

result<void> write_items(const import_arguments& o, const importer::options& reading, importer::source& from,
                         bulk_loader& loader, stored_keys& stored) {
  auto& sync = stored.sync;
  progress line{o, "writing", progress::unit::bytes};
  std::uint64_t first = 0; // lines of the items that wait in the loader
  std::uint64_t last = 0;
  const auto in_lines = [&](failure why) {
    if (first != 0)
      why.detail = "lines " + std::to_string(first) + " to " + std::to_string(last) + ": " + why.detail;
    return why;
  };
  if (auto rewound = from.rewind(); !rewound) return bad_input(from.named(rewound.error()));
  for (importer::item item;; line.show(from.position(), from.size())) {
    const auto more = from.next(item);
    if (!more) return bad_input(from.named(more.error()));
    if (!*more) break;
    const auto wanted = sync ? sync->must_write(item) : troupe::result<bool>{true};
    if (!wanted) return bad_input(from.named(wanted.error()));
    if (!*wanted) continue;
    importer::apply_write_options(item.operations, reading.vector, reading.existing);
    if (auto added = loader.add(std::move(item.operations)); !added) return in_lines(added.error());
    last = item.where.line;
    if (loader.waiting() == 1) first = last;
  }
  if (auto done = loader.flush(); !done) return in_lines(done.error());
  return sync ? stored.outcome_of(sync->delete_absent()) : result<void>{};
}

exit_code import_file(import_arguments o) {
  bool creates_collection = false;
  if (!o.collection.empty()) {
    const auto target = find_import_target(o, o.collection);
    if (!target) return say(o, target.error());
    o.prefix = target->prefix;
    creates_collection = !target->exists;
  }
  std::optional<client> cluster;
  dump_lines lines;
  if (!o.dry_run || o.sync || dry_run_reaches_cluster(o))
    lines.vectors.emplace(cluster.emplace(o.endpoints, options_for_loading(o)), o.prefix);
  auto reading = reading_options(o, lines);
  if (!reading) return say(o, reading.error());
  stored_keys stored;
  if (cluster)
    if (const auto begun = stored.begin(o, *cluster, *reading); !begun) return say(o, begun.error());
  const auto* sync = stored.sync ? &*stored.sync : nullptr;
  const auto opened = importer::open_source(o.file, *reading);
  if (!opened) return say(o, bad_input(opened.error()));
  auto& from = **opened;
  const auto checked = check_input(o, from, stored);
  if (!checked) return say(o, checked.error());
  report_findings(o, from, checked->items);
  report_superseded_vectors(o, lines.superseded_vectors);
  if (!cluster && from.about().record_count > 0)
    report(o, "note", "no cluster has answered, so the file is not compared with stored records");
  if (o.dry_run) return show_dry_run(o, from, *checked, sync);

  auto& to = *cluster;
  if (!sync || sync->counts().unchanged < checked->items)
    for (const auto& item : checked->largest)
      if (const auto fits = check_limits(to, from, item); !fits) return say(o, fits.error());
  if (const auto points = point_fields(from.about()); creates_collection || !points.empty())
    if (const auto made = prepare_import_collection(o, to, points); !made) return say(o, made.error());
  auto loader = make_loader(to, false);
  const auto done = write_items(o, *reading, from, loader, stored);
  for (const auto& warning : loader.warnings())
    report(o, "warning", warning);
  if (!done)
    return loading_stopped(o, loader, done.error(), "The command may be repeated with the same input",
                           sync ? sync->deleted_so_far() : 0);
  // Nothing was detected that the user of a dump does not know.
  const bool is_plain = from.about().form == importer::format::dump && o.prefix.empty();
  return show_written(o, loader, lines.vectors->expects_drops(),
                      is_plain ? load_summary{} : summary_of_import(o, from, *checked, sync));
}

exit_code run_import(const import_arguments& o) {
  if (!o.etcd.reading.connection.endpoint.empty()) return run_import_etcd(o, o.etcd, o.dry_run);
  if (o.source.empty()) return import_file(o);
  const auto token = o.source_token_file.empty() ? std::string{} : read_token(o.source_token_file);
  if (!token) return say(o, token.error());
  backup_arguments from{{split_at_commas(o.source), o.client, o.json_output}};
  from.client.token = *token; // that of this cluster is not for the other one
  from.wait_ms = o.wait_ms;
  return run_import_cluster(o, from);
}

/// Returns the options that it adds.
std::vector<CLI::Option*> add_reading_options(CLI::App& command, import_arguments& o) {
  auto& reading = o.reading;
  auto* key_field = command.add_option("--key-field", reading.key_field,
                                       "column that holds the keys; by default id, key, or the row number");
  return {
      key_field->type_name("NAME")->check(not_empty),
      command
          .add_option("--collection", o.collection,
                      "import into this collection, which is created if it does not exist")
          ->type_name("NAME")
          ->check(not_empty),
      command.add_flag("--row-numbers", reading.row_numbers, "use the row numbers 1, 2, 3 and so on as keys")
          ->excludes(key_field),
      command
          .add_flag("--sync", o.sync,
                    "write only what has changed, and delete the keys with the prefix that FILE lacks")
          ->excludes("--row-numbers"),
      command
          .add_option("--max-deletes", o.max_deletes,
                      "how many keys --sync may delete; by default half of them")
          ->transform(natural_number)
          ->type_name("NUMBER")
          ->needs("--sync"),
      command
          .add_flag_callback(
              "--keep-vector", [&] { reading.vector = importer::former_vector::keep; },
              "changed values keep the vectors that clients stored for them")
          ->excludes("--drop-vector"),
      command.add_flag("--merge", o.merge, "update only the fields that FILE has, and keep the others")
          ->excludes("--sync", "--row-numbers", "--drop-vector"),
      command.add_flag("--dry-run", o.dry_run,
                       "write nothing: check the input, and show its format and first records"),
      command
          .add_option("--type", o.types,
                      "text, boolean, number, decimal-comma, date, date-dmy, date-mdy, list or\n"
                      "point; may be repeated; the column * means all others")
          ->type_name("COLUMN=TYPE")
          ->allow_extra_args(false),
      command
          .add_option("--point", o.points,
                      "add a field with the place that two columns give; may be repeated")
          ->type_name("FIELD=LAT,LNG")
          ->allow_extra_args(false),
      command.add_option("--format", o.format, "format of FILE; detected by default")
          ->type_name("{csv,tsv,xlsx,json,jsonl,dump,directory}"),
      command
          .add_option("--delimiter", o.delimiter, "cell delimiter: a character, or tab; detected by default")
          ->type_name("CHARACTER"),
      command.add_option("--header-line", reading.header_line, "number of the line with the column names")
          ->check(CLI::PositiveNumber)
          ->transform(natural_number)
          ->type_name("NUMBER"),
      command.add_option("--columns", reading.columns, "column names for a table without a header")
          ->type_name("NAME,...")
          ->delimiter(',')
          ->allow_extra_args(false)
          ->excludes("--header-line"),
      command.add_option("--header-rows", reading.header_rows, "join so many rows to the column names")
          ->check(CLI::Range(std::size_t{1}, importer::header_rows_max))
          ->transform(natural_number)
          ->type_name("NUMBER")
          ->excludes("--columns"),
      command.add_option("--member", reading.member, "file of a ZIP archive; by default its only table")
          ->type_name("PATH")
          ->check(not_empty),
      command
          .add_option("--sheet", reading.sheet,
                      "sheet of a workbook, by name or number; by default the first")
          ->type_name("NAME")
          ->check(not_empty),
      command
          .add_option("--records", reading.records,
                      "array of a JSON file that holds the records, such as data.items")
          ->type_name("PATH")
          ->check(not_empty),
  };
}

} // namespace

void add_import_command(CLI::App& app, cli_actions& actions) {
  const auto given = std::make_shared<import_arguments>();
  auto& o = *given;
  auto* command = add_command(app, "import",
                              "import a file, a directory, another cluster or etcd\n"
                              "A file is CSV, TSV, an Excel workbook, JSON, JSON Lines, or the output of\n"
                              "scan --json. It may be compressed.\n"
                              "Each text file of a directory becomes one value.");
  auto* file = command->add_option("FILE", o.file, "standard input if it is -, or missing and piped in");
  file->check(not_empty);
  command
      ->add_option("--prefix", o.prefix,
                   "prefix to add to each key; with --from or --etcd: only keys with this prefix")
      ->check(not_empty);
  command->add_flag("--drop-vector", o.drop_vector,
                    "written values lose the vectors of clients, unless they bring one that fits");
  const auto of_files = add_reading_options(*command, o);
  auto* from =
      command->add_option("--from", o.source, "copy from another cluster, at one revision: its peer ports")
          ->type_name("HOST:PORT,...")
          ->check(not_empty)
          ->excludes(file);
  add_encoding_option(command, o.encoding);
  from->excludes("--encoding");
  for (auto* option : of_files)
    from->excludes(option);
  command->add_option("--from-token-file", o.source_token_file, "file with a token for the other cluster")
      ->check(not_empty)
      ->needs(from);
  auto* etcd = add_etcd_options(*command, o.etcd)->excludes(file)->excludes(from)->excludes("--encoding");
  for (auto* option : of_files)
    if (option->get_name() != "--dry-run") etcd->excludes(option);
  command->add_flag("--replace", o.replace, "overwrite the values that exist, with their expiry")
      ->excludes("--merge");
  command->add_flag("--expose-keys", o.expose_keys, "load the keys of a cluster with users into an open one")
      ->needs(from);
  add_wait(*command, o.wait_ms, "how long the other cluster may take to write its snapshot");
  actions[command] = run_with(given, run_import);
}

} // namespace troupe::client
