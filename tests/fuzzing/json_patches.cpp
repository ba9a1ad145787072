// A JSON Patch, a line end, and the value that it is applied to.

#include "command/json_equal.hpp"
#include "command/json_patch.hpp"
#include "tests/fuzzing/fuzz_target.hpp"

namespace troupe::fuzzing {

namespace json_patches_target {
namespace {

constexpr std::size_t result_bytes_max = 64 << 10;

std::string_view without_outer_blanks(std::string_view json) {
  const auto begin = json.find_first_not_of(" \t\r\n");
  return json.substr(begin, json.find_last_not_of(" \t\r\n") + 1 - begin);
}

/// Applies each step to the text that the one before it has made.
void check_one_by_one(std::string value, std::span<const patch_step> steps, std::string_view expected) {
  for (const auto& step : steps) {
    auto done = patch_json(value, {&step, 1}, result_bytes_max);
    if (done.code == outcome::value_too_large || done.code == outcome::scan_too_large) return;
    require(done.code == outcome::applied, "the steps of a patch also apply one by one");
    value = std::move(done.bytes);
  }
  patch_work work;
  require(json_equal(without_outer_blanks(value), without_outer_blanks(expected), work) || work.exceeded(),
          "one by one they make the same value");
}

void run(std::string_view input) {
  const auto patch = input.substr(0, input.find('\n'));
  const auto value = input.substr(std::min(patch.size() + 1, input.size()));
  forecast_json_patch(patch, value.size());
  const auto steps = read_json_patch(patch);
  if (!steps) return;
  require(fields_set_by(*steps).size() <= limits::patched_fields_max, "the fields are bounded");
  const auto done = patch_json(value, *steps, result_bytes_max);
  if (done.code != outcome::applied) return;
  require(done.bytes.size() <= result_bytes_max, "the result is bounded");
  require(patch_json(done.bytes, {}, result_bytes_max).bytes == done.bytes,
          "the result is JSON, whose bytes an empty patch keeps");
  if (nesting_of(value) > json_patch_operation::depth_max) return;
  require(nesting_of(done.bytes) <= json_patch_operation::depth_max, "the depth is bounded");
  check_one_by_one(std::string{value}, *steps, done.bytes);
}

} // namespace
} // namespace json_patches_target

constinit const target json_patches{"json_patches", json_patches_target::run};

} // namespace troupe::fuzzing
