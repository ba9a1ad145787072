// JSON Merge Patch (RFC 7396) on the bytes of a value, in one pass over the patch and one over the value.
//
// Every byte of the result is an apply rule, and a library's writer would not keep the bytes of numbers and
// strings.

#include "command/json_merge.hpp"

#include "base/json_cursor.hpp"
#include "command/key_ranges.hpp"
#include "command/mistaken_patch.hpp"

#include <list>
#include <map>

namespace troupe {

namespace {

bool has_quotes(std::string_view json) {
  return json.find('"') != std::string_view::npos;
}

/// A value of the patch.
struct patch_node {
  std::string_view name; ///< of a member, with its quotes
  std::string_view text; ///< empty for an object
  std::vector<patch_node> members;
  std::map<std::string, std::size_t> places; ///< in `members`, by name
  bool has_dotted_names = false;

  bool removes() const { return text == "null"; }
  bool has_dotted_names_within() const {
    return has_dotted_names || std::ranges::any_of(members, &patch_node::has_dotted_names_within);
  }
  bool may_add_strings() const {
    return has_quotes(text) || std::ranges::any_of(members, &patch_node::may_add_strings);
  }
};

patch_node read_patch(json_cursor& in, std::size_t depth_left, std::size_t& members_left) {
  patch_node node;
  if (!in.take('{')) {
    node.text = in.value();
    return node;
  }
  if (depth_left == 0) in.fail();
  in.blanks();
  if (in.take('}')) return node;
  do {
    in.blanks();
    const auto name = in.name();
    if (members_left == 0) in.fail();
    if (in.failed()) return node;
    --members_left;
    auto member = read_patch(in, depth_left - 1, members_left);
    member.name = name;
    const auto& [plain_name, place] = *node.places.try_emplace(unescaped(name), node.members.size()).first;
    node.has_dotted_names = node.has_dotted_names || plain_name.find('.') != std::string::npos;
    node.members.resize(node.places.size());
    node.members[place] = std::move(member);
    in.blanks();
  } while (in.take(','));
  in.expect('}');
  return node;
}

/// A value of the target, read as far as the patch looks into it. Of another value than an object: empty.
struct target_node {
  struct part;
  std::list<part> parts;   ///< to be joined with commas
  std::string_view indent; ///< before the last member
  std::string_view tail;   ///< the blanks before the closing brace
  bool may_lose_strings = false;
};
struct target_node::part {
  /// Members that stay as they are; or, of a patched one, what comes before its value.
  std::string_view text;
  const patch_node* patch = nullptr;
  target_node value = {};
};

using patched_members = std::map<const patch_node*, std::list<target_node::part>::iterator>;

/// Returns a text if the patch would add a stray member beside one of these objects and arrays.
std::string stray_member(const patch_node& patch, const std::map<std::string, bool>& is_array_by_name,
                         const patched_members& patched) {
  for (const auto& [head, is_array] : is_array_by_name) {
    const auto end = patch.places.lower_bound(head + static_cast<char>('.' + 1));
    for (auto one = patch.places.lower_bound(head + '.'); one != end; ++one) {
      if (patched.contains(&patch.members[one->second])) continue;
      return describe_stray_member(one->first, head) +
             (is_array ? "; a patch replaces a whole array"
                       : "; write {" + quoted_key(head) + ": {" +
                             quoted_key(one->first.substr(head.size() + 1)) + ": ...}}");
    }
  }
  return {};
}

/// Sets `misfit` to the first stray_member().
target_node read_target(json_cursor& in, const patch_node& patch, std::string& misfit) {
  target_node node;
  if (!patch.text.empty() || !in.take('{')) {
    node.may_lose_strings = has_quotes(in.value());
    return node;
  }
  patched_members patched;
  std::map<std::string, bool> containers;
  std::size_t begin = in.place(); // of the member
  std::optional<std::size_t> run; // where the members that stay, before it, begin
  node.tail = in.blanks();
  if (in.take('}')) return node;
  for (node.indent = node.tail;; node.indent = in.blanks()) {
    const auto name = in.name();
    if (in.failed()) return node;
    if (patch.has_dotted_names && (in.sees('{') || in.sees('['))) containers[unescaped(name)] = in.sees('[');
    if (const auto found = patch.places.find(unescaped(name)); found != patch.places.end()) {
      const auto& member = patch.members[found->second];
      const auto head = in.since(begin);
      const auto repeated = patched.find(&member);
      if (repeated != patched.end()) node.parts.erase(repeated->second);
      node.parts.push_back({head, &member, read_target(in, member, misfit)});
      node.may_lose_strings |= repeated != patched.end() || node.parts.back().value.may_lose_strings;
      patched[&member] = std::prev(node.parts.end());
      run.reset();
    } else {
      in.value();
      if (!run) {
        run = begin;
        node.parts.emplace_back();
      }
      node.parts.back().text = in.since(*run);
    }
    node.tail = in.blanks();
    if (!in.take(',')) break;
    begin = in.place();
  }
  in.expect('}');
  if (misfit.empty()) misfit = stray_member(patch, containers, patched);
  return node;
}

/// MergePatch of RFC 7396, section 2. Stops early once `out` has more than `bytes_max`.
void append_merged(std::string& out, const target_node& target, const patch_node& patch,
                   std::size_t bytes_max) {
  if (!patch.text.empty()) {
    out += patch.text;
    return;
  }
  out += '{';
  const auto empty = out.size();
  std::vector<bool> seen(patch.members.size());
  for (const auto& part : target.parts) {
    if (part.patch) seen[static_cast<std::size_t>(part.patch - patch.members.data())] = true;
    if (part.patch && part.patch->removes()) continue;
    out.append(out.size() == empty ? "" : ",").append(part.text);
    if (part.patch) append_merged(out, part.value, *part.patch, bytes_max);
  }
  for (std::size_t i = 0; i < seen.size() && out.size() <= bytes_max; ++i) {
    const auto& member = patch.members[i];
    if (seen[i] || member.removes()) continue;
    out.append(out.size() == empty ? "" : ",").append(target.indent).append(member.name).append(":");
    append_merged(out, {}, member, bytes_max);
  }
  out.append(target.tail).append("}");
}

/// Appends the paths of the members that the patch sets, and of the objects around them.
void add_set_fields(const patch_node& patch, const std::string& inside, std::vector<std::string>& out) {
  for (const auto& [name, place] : patch.places) {
    if (patch.members[place].removes() || out.size() == limits::patched_fields_max ||
        inside.size() + name.size() > limits::collection_field_bytes_max)
      continue;
    out.push_back(inside + name);
    add_set_fields(patch.members[place], inside + name + '.', out);
  }
}

std::optional<patch_node> read_whole_patch(std::string_view text) {
  json_cursor in{text};
  in.blanks();
  auto members_left = merge_patch_operation::members_max;
  auto patch = read_patch(in, merge_patch_operation::depth_max, members_left);
  if (!in.finish()) return std::nullopt;
  return patch;
}

} // namespace

merged_json merge_json(std::string_view value, std::string_view patch_text, std::size_t bytes_max) {
  const auto patch = read_whole_patch(patch_text);
  if (!patch) return {outcome::bad_patch};
  merged_json out;
  json_cursor in{value};
  in.blanks();
  const bool is_object = in.sees('{');
  if (is_object != patch->text.empty() && !in.sees('n'))
    out.misfit = is_object ? "the value is an object and the patch is none, so it would replace all of it"
                           : "the patch is an object and the value is none, so it would replace all of it";
  const auto target = read_target(in, *patch, out.misfit);
  if (!in.finish()) return {outcome::not_json};
  out.has_same_strings = !target.may_lose_strings && !patch->may_add_strings();
  append_merged(out.bytes, target, *patch, bytes_max);
  if (out.bytes.size() > bytes_max) out.code = outcome::value_too_large;
  return out;
}

bool has_dotted_name(std::string_view patch_text) {
  const auto patch = read_whole_patch(patch_text);
  return patch && patch->has_dotted_names_within();
}

std::vector<std::string> fields_set_by(std::string_view patch_text) {
  std::vector<std::string> paths;
  if (const auto patch = read_whole_patch(patch_text)) add_set_fields(*patch, {}, paths);
  return paths;
}

} // namespace troupe
