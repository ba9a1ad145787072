#include "client/cli/where.hpp"

#include "client/cli/progress.hpp"
#include "command/json_merge.hpp"
#include "command/json_patch_steps.hpp"
#include "formats/json/filter_progress.hpp"

namespace troupe::client {

CLI::Option* add_filter_options(CLI::App& command, filter_selection& selected) {
  auto* filter =
      command.add_option("--filter", selected.filter,
                         "all values of --collection or --prefix that pass this filter, in batches");
  filter->check(not_empty)->excludes("--if-revision");
  command.add_option("--collection", selected.collection, "with --filter: the values of this collection")
      ->check(not_empty)
      ->needs(filter);
  command.add_flag("--dry-run", selected.dry_run, "with --filter: only count the values, and name the first")
      ->needs(filter);
  auto* strict = command.add_flag(
      "--strict", selected.strict,
      "with --filter: refuse to match words, and skip values that are no JSON objects (the default)");
  strict->needs(filter);
  command
      .add_flag_callback(
          "--no-strict", [&selected] { selected.strict = false; }, "with --filter: turn --strict off")
      ->needs(filter)
      ->excludes(strict);
  command
      .add_option_function<std::uint64_t>(
          "--until-revision", [&selected](std::uint64_t until) { selected.until = revision_t{until}; },
          "with --filter: leave values that were written after this revision, so that a repetition is safe")
      ->transform(natural_number)
      ->needs(filter);
  return filter;
}

exit_code run_where(const cli_options& o, const filter_selection& selected,
                    std::optional<std::string_view> patch) {
  client store{o.endpoints, o.client};
  std::optional<progress> bar{std::in_place, o, selected.dry_run ? "counting" : "changing",
                              progress::unit::keys};
  const auto seen = [&](const filter_progress& p) { bar->show(p.matched, 0); };
  const auto done = patch ? store.patch_where(selected, *patch, seen) : store.erase_where(selected, seen);
  bar.reset();
  if (!done) return say(o, done.error());
  warn(o, done->warnings);
  if (!o.json_output && !done->first_keys.empty()) {
    const auto in_full = [](const std::string& key) { return quoted_key(key, key.size()); };
    report(o, "note", "the first keys are " + CLI::detail::join(done->first_keys, in_full, ", "));
  }
  auto text = std::to_string(done->matched) + " matched, " + std::to_string(done->changed) +
              (patch ? " patched" : " deleted");
  if (done->conflicts > 0)
    text +=
        ", " + std::to_string(done->conflicts) + " left because " +
        (patch && (is_json_patch(*patch) || has_dotted_name(*patch)) ? "the patch fails on them, or " : "") +
        (selected.until ? "they were written later" : "others kept writing them");
  if (done->skipped > 0)
    text += ", " + std::to_string(done->skipped) + " left because they are no JSON objects";
  if (selected.dry_run) text += " (dry run)";
  if (o.json_output)
    text = net::json_object([&](net::json_writer& out) { net::add_filter_progress(out, *done); });
  const auto code = done->matched > 0 && done->conflicts + done->skipped == 0 ? exit_code::ok : exit_code::no;
  return done->changed > 0 ? show_change(o, text + "\n", code) : show(o, text + "\n", code);
}

} // namespace troupe::client
