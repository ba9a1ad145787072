#include "command/json_equal.hpp"

#include "base/json_cursor.hpp"
#include "command/decimal.hpp"

#include <map>

namespace troupe {

namespace {

std::map<std::string, std::string_view> members_by_name(std::string_view object, patch_work& work) {
  std::map<std::string, std::string_view> members;
  json_cursor in{object};
  in.elements([&] {
    auto name = unescaped(in.name());
    members[std::move(name)] = in.value();
    return work.spend(patch_work::of_record / 4);
  });
  return members;
}

bool have_equal_members(std::string_view left, std::string_view right, patch_work& work) {
  const auto ours = members_by_name(left, work);
  const auto theirs = members_by_name(right, work);
  return !work.exceeded() && std::ranges::equal(ours, theirs, [&](const auto& one, const auto& other) {
    return one.first == other.first && json_equal(one.second, other.second, work);
  });
}

bool have_equal_elements(std::string_view left, std::string_view right, patch_work& work) {
  json_cursor ours{left};
  json_cursor theirs{right};
  theirs.expect('[');
  theirs.blanks();
  const bool all_found = ours.elements([&] {
    if (theirs.sees(']') || !json_equal(ours.value(), theirs.value(), work)) return false;
    theirs.blanks();
    theirs.take(',');
    theirs.blanks();
    return true;
  });
  return all_found && theirs.sees(']');
}

} // namespace

bool json_equal(std::string_view left, std::string_view right, patch_work& work) {
  // Comparing bytes is so much faster than reading JSON that the pass which has found them pays for it.
  if (left == right) return true;
  if (!work.spend(left.size() + right.size())) return false;
  if (left.front() == right.front()) {
    if (left.front() == '{') return have_equal_members(left, right, work);
    if (left.front() == '[') return have_equal_elements(left, right, work);
    if (left.front() == '"') return unescaped(left) == unescaped(right);
  }
  const auto ours = decimal::read(left);
  const auto theirs = decimal::read(right);
  return ours && theirs && std::is_eq(ours->compare_to(*theirs));
}

} // namespace troupe
