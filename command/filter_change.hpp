#pragma once

// Deletes and patches by filter. A node lists the matches page by page (search_request::matches_from), and
// each page becomes a transaction that compares their revisions. So no filter enters the log.

#include "command/outcome.hpp"
#include "command/search.hpp"

#include <functional>

namespace troupe {

/// Needs `collection` or `prefix`.
struct filter_selection {
  std::string collection = {};
  std::string prefix = {};
  std::string filter;
  bool dry_run = false; ///< only count
  /// This refuses a filter that matches words, and skips the values that are no JSON objects.
  bool strict = true;
  /// Values that were written after it count as conflicts. None: there is no such bound.
  std::optional<revision_t> until = {};
};

struct filter_progress {
  std::uint64_t matched = 0;
  std::uint64_t changed = 0;
  /// Matches that were left alone, because others kept writing them, or because a JSON Patch fails on them.
  std::uint64_t conflicts = 0;
  std::uint64_t skipped = 0; ///< matches that were left alone, because they are no JSON objects
  revision_t revision;       ///< all changes have at most this one
  bool done = false;
  std::string next_key;    ///< the keys before it are done
  std::int64_t now_ms = 0; ///< what the filter has taken for now since the first page
  /// False while the matches are still being tried with a patch that could add a stray member. Nothing is
  /// written before that.
  bool is_checked = false;

  static constexpr std::size_t first_keys_max = 10;
  static constexpr std::size_t warnings_max = 20;
  std::vector<std::string> first_keys = {}; ///< A dry run lists the first keys that it would change.
  std::vector<std::string> warnings = {};   ///< Beyond warnings_max, one more says that others are left out.
};

/// Empty for a JSON object, which is a merge patch, and for an array that is a valid JSON Patch.
std::string problem_of_filter_patch(std::string_view patch);
/// The beginning of the message of a failure. `uncertain`: the values of a write whose outcome is unknown.
std::string describe_stop(const filter_progress& reached, std::size_t uncertain);

struct filter_change {
  /// Both wait for the answer of a node. None: it has failed, and the caller keeps the reason.
  using lister = std::function<std::optional<search_result>(search_request)>;
  using writer = std::function<std::optional<command_result>(transaction)>;

  /// Of one transaction, which other writes have to wait for.
  static constexpr std::uint32_t batch_keys_max = 1'000;
  /// A value that is written so often between its check and its own transaction counts as a conflict.
  static constexpr unsigned attempts_max = 3;

  filter_selection selected;
  std::optional<blob> patch = {};                       ///< none: it deletes
  std::size_t batch_bytes_max = std::size_t{256} << 10; ///< unless it has only one key
  filter_progress progress = {};
  std::uint32_t batch_keys = batch_keys_max; ///< fewer after a conflict
  std::string misfit = {};                   ///< why the patch is refused before anything is written

  /// Checks or changes the next batch. False: `misfit` is set, or else `list` or `write` has failed, and it
  /// may be called again.
  bool step(const lister& list, const writer& write);
  /// Returns `misfit` as a node would have answered.
  command_result refusal() const {
    return {.code = outcome::patch_misfits, .revision = {}, .session = {}, .results = {}, .cause = misfit};
  }
};

} // namespace troupe
