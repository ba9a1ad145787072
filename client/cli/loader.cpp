#include "client/cli/loader.hpp"
#include "formats/import/overwrite_check.hpp"

#include <utility>

namespace troupe::client {

exit_code report_refused_vectors(const cli_options& o, std::uint64_t count, bool was_expected) {
  if (count > 0) report(o, was_expected ? "note" : "warning", importer::refused_vectors_text(count));
  return count > 0 && !was_expected ? exit_code::no : exit_code::ok;
}

void report_superseded_vectors(const cli_options& o, std::uint64_t count) {
  if (count > 0)
    report(o, "warning",
           std::to_string(count) +
               " lines have \"vector_superseded\", so their values get no vector: the keys "
               "changed during the scan. `troupe backup` copies all vectors");
}

bulk_loader make_loader(client& store, bool only_absent) {
  return bulk_loader{
      [&store, only_absent](transaction bulk, std::size_t, command_result& out) -> result<void> {
        for (const auto& one : bulk.success)
          if (const auto* put = std::get_if<put_operation>(&one); put != nullptr && only_absent)
            bulk.compares.push_back({put->key, compare_target::exists, compare_op::equal, {}, 0});
        auto done = store.transact(std::move(bulk));
        if (!done) return done.error();
        if (!done->succeeded)
          return failure{failure_kind::conflict, "a client has created one of the next keys meanwhile"};
        out = *std::move(done);
        return {};
      }};
}

result<void> check_empty(client& to, const std::string& prefix, const std::string& source) {
  range_query first;
  first.start = prefix;
  first.end = prefix_end(prefix);
  first.limit = 1;
  first.keys_only = true;
  auto found = to.scan(first);
  if (!found) return found.error();
  if (found->items.empty()) return {};
  return failure{failure_kind::conflict, "the cluster has keys" +
                                             (prefix.empty() ? std::string{} : " with this prefix") +
                                             "; nothing was changed. --replace overwrites those that " +
                                             source + " has, and keeps the others"};
}

result<void> check_stored_vectors(const load_arguments& o, client& to,
                                  const std::function<result<void>(const item_visitor&)>& list_items) {
  if (!o.replace || o.drop_vector) return {};
  const auto listed = to.collections();
  const auto takes_vectors = [](const collection_status& one) {
    return one.settings.model && one.settings.model->clients_make_vectors();
  };
  if (const auto status = to.status(); listed && status && status->search.client_dimension == 0 &&
                                       std::ranges::none_of(listed->collections, takes_vectors))
    return {};
  const auto own = to.access({.own = true});
  if (!own) return own.error();
  std::optional<failure> failed;
  const auto read = [&](const range_query& range) -> troupe::result<query_result> {
    auto page = to.scan(range);
    if (page) return *std::move(page);
    return error{errc::unavailable, failed.emplace(page.error()).detail};
  };
  importer::options given;
  given.prefix = o.prefix;
  given.existing = importer::existing_records::replace;
  given.offers_only_dropping = true;
  importer::overwrite_check guard{read, importer::rights_in(*own), given};
  const importer::description whole_values;
  auto passed = guard.begin();
  const auto add = [&](std::vector<operation> item) {
    if (passed) passed = guard.add({std::move(item), {}}, whole_values);
  };
  if (auto all = list_items(add); !all) return all;
  if (passed) passed = guard.finish(whole_values, {});
  if (passed) return {};
  return failed.value_or(failure{failure_kind::conflict, passed.error().detail});
}

result<void> check_fits(client& to, std::vector<operation> item, const std::string& place) {
  // A node checks both branches of a transaction against its limits. One without compares never runs its
  // `failure` branch.
  transaction trial;
  trial.failure = std::move(item);
  if (auto* put = std::get_if<put_operation>(&trial.failure.front())) put->end = {};
  const auto tried = to.transact(std::move(trial));
  if (tried) return {};
  auto why = tried.error();
  if (why.kind == failure_kind::invalid) why.detail = place + why.detail;
  if (why.kind == failure_kind::outcome_unknown)
    why = {failure_kind::unavailable, "timed out; nothing was written"};
  return why;
}

client_options options_for_loading(const cli_options& o) {
  auto options = o.client;
  options.prefer_leader = true;
  return options;
}

exit_code loading_stopped(const cli_options& o, const bulk_loader& loader, const failure& why,
                          const std::string& hint, std::uint64_t deleted) {
  if (loader.written() + deleted == 0) return say(o, why);
  report(o, to_string(why.kind),
         why.detail + "; " + std::to_string(loader.written()) + " items are written" +
             (deleted > 0 ? ", and " + std::to_string(deleted) + " keys are deleted. " : ". ") + hint);
  return why.kind == failure_kind::outcome_unknown ? exit_code::unknown : exit_code::no;
}

exit_code show_written(const cli_options& o, const bulk_loader& loader, bool expects_drops,
                       const load_summary& summary) {
  const auto code = report_refused_vectors(o, loader.refused_vectors(), expects_drops);
  if (!o.json_output)
    return show_change(o, summary.lines + std::to_string(loader.written()) + " items written\n", code);
  const auto fill = [&](net::json_writer& out) { summary.members(out.add("written", loader.written())); };
  return show_change(o, net::json_object(fill) + '\n', code);
}

exit_code show_checked(const cli_options& o, std::uint64_t items, const load_summary& summary) {
  if (!o.json_output)
    return show(o, summary.lines + std::to_string(items) + " items checked; nothing was written\n");
  const auto fill = [&](net::json_writer& out) {
    summary.members(out.add("written", 0).add("items", items));
  };
  return show(o, net::json_object(fill) + '\n');
}

} // namespace troupe::client
