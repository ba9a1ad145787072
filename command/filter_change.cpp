#include "command/filter_change.hpp"

#include "base/json_cursor.hpp"
#include "command/json_merge.hpp"
#include "command/json_patch.hpp"
#include "command/key_ranges.hpp"
#include "command/limits.hpp"
#include "command/mistaken_patch.hpp"
#include "command/patch_work.hpp"

namespace troupe {

namespace {

bool begins_json_object(std::string_view text) {
  json_cursor in{text};
  in.blanks();
  return in.sees('{');
}

/// At least those of its compare and its operation.
std::size_t bytes_in_batch(const filter_change& change, std::string_view key) {
  return 64 + 2 * key.size() + (change.patch ? change.patch->size() : 0);
}

/// Null unless the patch is a JSON Patch.
using filter_steps = const std::vector<patch_step>*;

search_request next_listing(const filter_change& change, filter_steps steps) {
  search_request out;
  out.collection = change.selected.collection;
  out.prefix = change.selected.prefix;
  out.filter = change.selected.filter;
  out.query = "*";
  out.limit = static_cast<std::uint32_t>(
      std::clamp<std::size_t>(change.batch_bytes_max / bytes_in_batch(change, {}), 1, change.batch_keys));
  out.strict = change.selected.strict;
  out.values = change.patch || out.strict;
  out.now_ms = change.progress.now_ms;
  out.matches_from = change.progress.next_key;
  if (change.patch && out.matches_from->empty())
    out.patched_fields = steps != nullptr ? fields_set_by(*steps) : fields_set_by(change.patch->view());
  return out;
}

void note_warnings(filter_progress& progress, const std::vector<std::string>& texts) {
  auto& all = progress.warnings;
  for (const auto& text : texts)
    if (all.size() <= filter_progress::warnings_max && std::ranges::count(all, text) == 0)
      all.push_back(all.size() < filter_progress::warnings_max ? text : "further warnings are left out");
}

bool is_too_new(const filter_change& change, const search_hit& hit) {
  return change.selected.until && hit.mod_revision > *change.selected.until;
}

operation change_of(const filter_change& change, filter_steps steps, const std::string& key) {
  if (!change.patch) return delete_operation{key};
  if (steps != nullptr) return json_patch_operation{key, *change.patch, limits::command_bytes_max};
  return merge_patch_operation{key, *change.patch, limits::command_bytes_max};
}

bool may_add_stray_member(const filter_change& change, filter_steps steps) {
  if (steps == nullptr) return change.patch && has_dotted_name(change.patch->view());
  return std::ranges::any_of(
      *steps, [](const patch_step& step) { return !step.path.empty() && step.path.back().contains('.'); });
}

bool is_json_object(const search_hit& hit) {
  return hit.type == media_type::json && begins_json_object(hit.value.view());
}

/// Applies either kind of patch to a copy of the value. Of a merge patch it tells only whether it misfits.
patched_json try_patch(const filter_change& change, filter_steps steps, const search_hit& hit) {
  if (steps != nullptr) return patch_json(hit.value.view(), *steps, limits::command_bytes_max);
  auto misfit = merge_json(hit.value.view(), change.patch->view(), 0).misfit;
  return {misfit.empty() ? outcome::applied : outcome::patch_misfits, {}, std::move(misfit)};
}

/// Returns what will keep the patch from changing a value, other than a `test`. May be empty.
std::string foreseen_trouble(const filter_change& change, const search_hit& hit, const patched_json& tried) {
  if (tried.code == outcome::applied || tried.code == outcome::test_failed) return {};
  if (tried.code == outcome::patch_misfits && change.selected.dry_run)
    return "patch: it will be refused, because " + tried.cause;
  if (tried.code == outcome::path_misfits || tried.code == outcome::patch_misfits)
    return "patch: it does not fit some values: " + tried.cause;
  return "patch: it will be refused for " + quoted_key(hit.key) + ": " +
         std::string{explain_refusal(tried.code).value().text};
}

/// Looks for a stray member in the next page of the matches. After the last page, the change begins.
bool check_next_page(filter_change& change, filter_steps steps, const filter_change::lister& list) {
  auto page = list(next_listing(change, steps));
  if (!page) return false;
  for (const auto& hit : page->hits) {
    if (is_too_new(change, hit) || !is_json_object(hit)) continue;
    if (const auto tried = try_patch(change, steps, hit); tried.code == outcome::patch_misfits) {
      change.misfit = "for the key " + quoted_key(hit.key) + ", " + tried.cause;
      return false;
    }
  }
  change.progress.now_ms = page->now_ms;
  change.progress.is_checked = page->cursor.empty();
  change.progress.next_key = std::move(page->cursor);
  return true;
}

struct filter_batch {
  transaction write;
  std::uint64_t unfit = 0; ///< values that are left out, because the patch fails on them
};

/// Cuts the page where the batch is full. It warns of a patch that does not fit a value, and in a dry run
/// also of a patch that would be refused.
///
/// A patch that can fail is tried on each value here, since one failure would refuse the whole batch. The
/// compares see to it that the log finds the same values.
filter_batch batch_of_page(const filter_change& change, filter_steps steps, search_result& page) {
  filter_batch out;
  std::size_t bytes = 0;
  std::size_t work = 0;
  const bool needs_objects = change.patch || change.selected.strict;
  const bool may_fail = steps != nullptr || may_add_stray_member(change, steps);
  for (std::size_t i = 0; i < page.hits.size(); ++i) {
    const auto& hit = page.hits[i];
    if (is_too_new(change, hit)) continue;
    if (needs_objects && !is_json_object(hit)) continue;
    bytes += bytes_in_batch(change, hit.key);
    std::optional<patched_json> tried;
    if (may_fail) tried = try_patch(change, steps, hit);
    work += tried ? tried->work : 0;
    if ((bytes > change.batch_bytes_max || work > patch_work::bytes_max / 2) && i > 0) {
      page.cursor = hit.key;
      page.hits.resize(i);
      break;
    }
    const bool misfits =
        tried && (tried->code == outcome::path_misfits || tried->code == outcome::patch_misfits);
    if (tried && (change.selected.dry_run || misfits))
      if (auto trouble = foreseen_trouble(change, hit, *tried); !trouble.empty())
        page.warnings.push_back(std::move(trouble));
    if (misfits || (tried && tried->code == outcome::test_failed)) {
      ++out.unfit;
      continue;
    }
    out.write.compares.push_back(
        {hit.key, compare_target::mod_revision, compare_op::equal, {}, hit.mod_revision.value});
    out.write.success.push_back(change_of(change, steps, hit.key));
  }
  return out;
}

} // namespace

std::string problem_of_filter_patch(std::string_view patch) {
  if (is_json_patch(patch)) {
    const auto steps = read_json_patch(patch);
    return steps ? "" : "the JSON Patch is invalid: " + steps.error().detail;
  }
  json_cursor in{patch};
  in.blanks();
  if (in.value().starts_with('{') && in.finish()) return problem_of_merge_patch(patch);
  return R"(the patch must be a JSON object, such as {"in_stock":false}, or an array of operations)";
}

std::string describe_stop(const filter_progress& reached, std::size_t uncertain) {
  return "stopped after changing " + std::to_string(reached.changed) + " of the values" +
         (uncertain == 0 ? "" : ", and perhaps " + std::to_string(uncertain) + " more") +
         ". The next step failed: ";
}

// A batch is written as a whole or not at all, since the answer to a repeated write may lack the results of
// its parts. After a conflict a smaller page is listed, which checks the new values.
bool filter_change::step(const lister& list, const writer& write) {
  // problem_of_filter_patch() has accepted the patch, so only a merge patch is not read here.
  const auto read = read_json_patch(patch ? patch->view() : "");
  const filter_steps steps = read ? &*read : nullptr;
  progress.is_checked = progress.is_checked || selected.dry_run || !may_add_stray_member(*this, steps);
  if (!progress.is_checked) return check_next_page(*this, steps, list);
  for (unsigned attempts = 0;;) {
    auto page = list(next_listing(*this, steps));
    if (!page) return false;
    progress.now_ms = page->now_ms;
    progress.revision = std::max(progress.revision, page->indexed_revision);
    auto [batch, unfit] = batch_of_page(*this, steps, *page);
    const auto keys = static_cast<std::uint32_t>(batch.success.size());
    note_warnings(progress, page->warnings);
    for (const auto& one : batch.compares)
      if (selected.dry_run && progress.first_keys.size() < filter_progress::first_keys_max)
        progress.first_keys.push_back(one.key);
    if (keys > 0 && !selected.dry_run) {
      const auto written = write(std::move(batch));
      if (!written) return false;
      if (!written->succeeded && (keys > 1 || ++attempts < attempts_max)) {
        batch_keys = std::max(keys / 4, 1U);
        continue;
      }
      (written->succeeded ? progress.changed : progress.conflicts) += keys;
      progress.revision = written->revision;
    }
    batch_keys = std::min(2 * batch_keys, batch_keys_max);
    progress.matched += page->hits.size();
    const auto too_new = static_cast<std::uint64_t>(
        std::ranges::count_if(page->hits, [this](const search_hit& hit) { return is_too_new(*this, hit); }));
    progress.conflicts += too_new + unfit;
    progress.skipped += page->hits.size() - keys - too_new - unfit;
    progress.done = page->cursor.empty();
    progress.next_key = std::move(page->cursor);
    return true;
  }
}

} // namespace troupe
