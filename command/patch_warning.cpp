#include "command/patch_warning.hpp"

#include "base/json_cursor.hpp"
#include "command/key_ranges.hpp"

namespace troupe {

namespace {

// Each member and each level costs a pass over the JSON.
constexpr std::size_t dotted_members_max = 4;
constexpr std::size_t dotted_depth_max = 4;

/// Calls use(name, value) for each member, if the JSON is an object.
template <class Use>
void each_patched_member(std::string_view json, const Use& use) {
  json_cursor in{json};
  in.blanks();
  if (!in.sees('{')) return;
  in.elements([&] {
    const auto name = in.name();
    const auto value = in.value();
    if (!in.failed()) use(unescaped(name), value);
    return true;
  });
}

std::string_view patched_member(std::string_view object, std::string_view wanted) {
  std::string_view found;
  each_patched_member(object, [&](const std::string& name, std::string_view value) {
    if (name == wanted) found = value;
  });
  return found;
}

} // namespace

dotted_members::dotted_members(std::string_view patch) {
  std::vector<std::string> parents;
  collect(patch, parents);
}

void dotted_members::collect(std::string_view object, std::vector<std::string>& parents) {
  if (parents.size() == dotted_depth_max || object.find('.') == std::string_view::npos) return;
  each_patched_member(object, [&](const std::string& name, std::string_view value) {
    if (members_.size() == dotted_members_max) return;
    if (name.find('.') != std::string::npos) members_.push_back({parents, name, value == "null"});
    parents.push_back(name);
    collect(value, parents);
    parents.pop_back();
  });
}

std::string dotted_members::warning_for(std::string_view value) const {
  for (const auto& one : members_) {
    auto object = value;
    for (const auto& parent : one.parents)
      object = patched_member(object, parent);
    const auto head = one.name.substr(0, one.name.find('.'));
    const auto meant = patched_member(object, head);
    if (!meant.starts_with('{') && !meant.starts_with('[')) continue;
    if (one.removes && !patched_member(object, one.name).empty()) continue;
    return "patch: " + quoted_key(one.name) + " names a member with a dot, and does not change " +
           quoted_key(head) +
           (meant.starts_with('[') ? "; a patch replaces a whole array"
                                   : "; for that write {" + quoted_key(head) + ": {" +
                                         quoted_key(one.name.substr(head.size() + 1)) + ": ...}}");
  }
  return {};
}

} // namespace troupe
