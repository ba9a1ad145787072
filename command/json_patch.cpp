#include "command/json_patch.hpp"

#include "base/json_number.hpp"
#include "command/decimal_sum.hpp"
#include "command/json_draft.hpp"
#include "command/json_equal.hpp"
#include "command/json_merge.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace troupe {

namespace {

/// Carries out the steps of one patch. Each function returns outcome::applied, or why it has failed.
class patch_run {
public:
  patch_run(json_draft& draft, patch_work& work, std::size_t bytes_max, bool refuses_strays)
      : draft_(draft), work_(work), bytes_max_(bytes_max), refuses_strays_(refuses_strays) {}

  outcome apply(const patch_step& step) {
    using enum patch_step::kind;
    keeps_strings_ = keeps_strings_ && (step.what == test || step.what == incr || step.what == replace);
    switch (step.what) {
    case add: return add_value(step.path, {step.value}, nesting_of(step.value));
    case remove: return draft_.take(step.path) ? outcome::applied : misfit();
    case replace: return replace_value(step);
    case move: return move_value(step);
    case copy: return copy_value(step);
    case test: return test_value(step);
    case incr: return increment(step);
    }
    std::unreachable();
  }

  /// What the outcome of the failed step leaves unsaid; may be empty.
  const std::string& reason() const { return reason_; }
  bool keeps_strings() const { return keeps_strings_ && !draft_.has_dropped_namesakes(); }

private:
  using enum json_draft::purpose;

  outcome fail(outcome code, std::string reason) {
    reason_ = std::move(reason);
    return code;
  }
  outcome misfit() { return fail(outcome::path_misfits, draft_.misfit()); }

  outcome add_value(json_path path, json_draft::node value, std::size_t nesting) {
    if (path.size() + nesting > json_patch_operation::depth_max) return outcome::value_too_deep;
    if (auto stray = refuses_strays_ ? draft_.stray_member(path) : ""; !stray.empty())
      return fail(outcome::patch_misfits, std::move(stray));
    return draft_.add(path, std::move(value)) ? outcome::applied : misfit();
  }

  outcome replace_value(const patch_step& step) {
    auto* found = draft_.find(step.path, writing);
    if (found == nullptr) return misfit();
    if (step.path.size() + nesting_of(step.value) > json_patch_operation::depth_max)
      return outcome::value_too_deep;
    keeps_strings_ = keeps_strings_ && is_word(found->text) && is_word(step.value);
    *found = {step.value};
    return outcome::applied;
  }
  /// Whether it is a number, true, false or null.
  static bool is_word(std::string_view json) {
    return !json.empty() && !std::string_view{"\"[{"}.contains(json.front());
  }

  /// What comes to lie no deeper than it was need not be measured, and counts as 0.
  std::size_t nesting_after(const patch_step& step, const json_draft::node& value) {
    if (step.path.size() <= step.from.size()) return 0;
    const auto text = draft_.text_of(value);
    return work_.spend(text.size()) ? nesting_of(text) : 0;
  }

  outcome move_value(const patch_step& step) {
    if (step.from == step.path) return draft_.find(step.from, reading) ? outcome::applied : misfit();
    auto taken = draft_.take(step.from);
    if (!taken) return misfit();
    const auto nesting = nesting_after(step, *taken);
    return add_value(step.path, *std::move(taken), nesting);
  }

  outcome copy_value(const patch_step& step) {
    const auto* found = draft_.find(step.from, reading);
    if (found == nullptr) return misfit();
    json_draft::node copied{draft_.text_of(*found)};
    if (copied.text.size() > bytes_max_) return outcome::value_too_large;
    const auto nesting = nesting_after(step, copied);
    return add_value(step.path, std::move(copied), nesting);
  }

  outcome test_value(const patch_step& step) {
    const auto* found = draft_.find(step.path, reading);
    if (found == nullptr) return fail(outcome::test_failed, draft_.misfit());
    const auto text = draft_.text_of(*found);
    if (!work_.exceeded() && json_equal(text, step.value, work_)) return outcome::applied;
    return fail(outcome::test_failed, "the value is another one");
  }

  outcome increment(const patch_step& step) {
    auto* found = draft_.find(step.path, writing);
    if (found == nullptr) {
      auto* parent = draft_.find(json_path{step.path}.first(step.path.size() - 1), writing);
      if (parent == nullptr || !draft_.is_object(*parent)) return misfit();
      return add_value(step.path, {step.value}, 0);
    }
    auto sum = decimal_sum(found->text, step.value);
    if (!sum)
      return fail(outcome::path_misfits, is_json_number(found->text)
                                             ? "the sum would have more than 1,000 digits"
                                             : "the value there is no number");
    work_.spend(sum->size());
    found->text = draft_.keep(*std::move(sum));
    return outcome::applied;
  }

  json_draft& draft_;
  patch_work& work_;
  std::size_t bytes_max_;
  bool refuses_strays_;
  std::string reason_;
  bool keeps_strings_ = true;
};

patched_json run_steps(std::string_view value, std::span<const patch_step> steps, std::size_t bytes_max,
                       patch_work& work, bool refuses_strays) {
  json_draft draft{value, steps, work, refuses_strays};
  if (!draft.is_json()) return {outcome::not_json};
  patch_run run{draft, work, bytes_max, refuses_strays};
  for (std::size_t i = 0; i < steps.size() && !work.exceeded(); ++i)
    if (const auto code = run.apply(steps[i]); code != outcome::applied)
      return {code, {}, describe_step(steps[i], i) + (run.reason().empty() ? "" : ": " + run.reason())};
  if (work.exceeded()) return {outcome::scan_too_large};
  auto bytes = draft.written(bytes_max);
  if (bytes.size() > bytes_max) return {outcome::value_too_large};
  return {.bytes = std::move(bytes), .has_same_strings = run.keeps_strings()};
}

bool is_element_token(const std::string& token) {
  return token == "-" || array_index_in(token).has_value();
}

} // namespace

patched_json patch_json(std::string_view value, std::span<const patch_step> steps, std::size_t bytes_max,
                        feature_level level) {
  patch_work work;
  auto out = run_steps(value, steps, bytes_max, work, level >= levels::checked_writes);
  if (work.exceeded())
    out = {outcome::scan_too_large, {}, "the operations read or copy large parts of the value too often"};
  out.work = work.spent();
  return out;
}

patch_forecast forecast_json_patch(std::string_view patch, std::size_t value_bytes) {
  const auto steps = read_json_patch(patch);
  if (!steps) return {patch.size()};
  const auto given = value_bytes + patch.size();
  auto size = given;
  std::size_t work = 2 * patch.size() + value_bytes;
  std::size_t reopened = 0;          // levels that the first pass may leave closed
  std::set<std::string_view> filled; // the outermost members that have got a copied or moved value
  bool is_root_filled = false;
  for (const auto& step : *steps) {
    const auto levels = step.path.size() + step.from.size();
    const auto indexes = static_cast<std::size_t>(std::ranges::count_if(step.path, is_element_token) +
                                                  std::ranges::count_if(step.from, is_element_token));
    work += (1 + levels) * patch_work::of_record +
            indexes * (std::min(size, json_draft::run_bytes) + size / json_draft::run_bytes + steps->size());
    if (indexes > 0 && levels > 2 && steps->size() > 1) reopened = std::max(reopened, levels - 2);
    if (step.what == patch_step::kind::test) work += 2 * nesting_of(step.value) * size;
    if (!step.has_source()) continue;
    work += (2 + levels) * size;
    // Only a copy of what has been copied before can be larger than all that was given.
    const bool may_compound = is_root_filled || step.from.empty() || filled.contains(step.from.front()) ||
                              is_element_token(step.from.front());
    if (step.what == patch_step::kind::copy)
      size = std::min(size + (may_compound ? size : given), patch_work::bytes_max);
    if (step.path.empty())
      is_root_filled = true;
    else
      filled.insert(step.path.front());
  }
  return {std::min(work + reopened * size, patch_work::bytes_max + 2 * patch.size()), size - value_bytes};
}

std::vector<std::string> fields_set_by(std::span<const patch_step> steps) {
  std::set<std::string> fields;
  const auto note = [&](const std::string& field) {
    if (fields.size() < limits::patched_fields_max && field.size() <= limits::collection_field_bytes_max)
      fields.insert(field);
  };
  for (const auto& step : steps) {
    if (step.what == patch_step::kind::test || step.what == patch_step::kind::remove) continue;
    std::string inside;
    for (const auto& token : step.path) {
      // Filters name the elements of an array as the array.
      if (is_element_token(token) || inside.size() > limits::collection_field_bytes_max) continue;
      note(inside + token);
      inside += token + '.';
    }
    for (const auto& field : fields_set_by(step.value))
      note(inside + field);
  }
  return {fields.begin(), fields.end()};
}

} // namespace troupe
