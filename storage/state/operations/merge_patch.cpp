// JSON Merge Patch (RFC 7396) on the bytes of a value, in one pass over the patch and one over the value.
//
// Every byte of the result is an apply rule, and a library's writer would not keep the bytes of numbers and
// strings.

#include "base/json_cursor.hpp"
#include "command/patch_warning.hpp"
#include "storage/state/operations/operations.hpp"

#include <list>
#include <map>

namespace troupe::storage {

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

  bool removes() const { return text == "null"; }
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
    const auto place = node.places.try_emplace(unescaped(name), node.members.size()).first->second;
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

target_node read_target(json_cursor& in, const patch_node& patch) {
  target_node node;
  if (!patch.text.empty() || !in.take('{')) {
    node.may_lose_strings = has_quotes(in.value());
    return node;
  }
  std::map<const patch_node*, std::list<target_node::part>::iterator> patched;
  std::size_t begin = in.place(); // of the member
  std::optional<std::size_t> run; // where the members that stay, before it, begin
  node.tail = in.blanks();
  if (in.take('}')) return node;
  for (node.indent = node.tail;; node.indent = in.blanks()) {
    const auto name = in.name();
    if (in.failed()) return node;
    if (const auto found = patch.places.find(unescaped(name)); found != patch.places.end()) {
      const auto& member = patch.members[found->second];
      const auto head = in.since(begin);
      const auto repeated = patched.find(&member);
      if (repeated != patched.end()) node.parts.erase(repeated->second);
      node.parts.push_back({head, &member, read_target(in, member)});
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

struct merged_value {
  std::string bytes;
  std::string warning;
  bool has_same_strings = false; ///< False says nothing.
};

/// `before` is null for an absent key.
outcome merge(const version* before, const merge_patch_operation& op, merged_value& out) {
  json_cursor patch_text{op.patch.view()};
  patch_text.blanks();
  auto members_left = merge_patch_operation::members_max;
  const auto patch = read_patch(patch_text, merge_patch_operation::depth_max, members_left);
  if (!patch_text.finish()) return outcome::bad_patch;
  const auto former = before ? before->value.loaded() : blob{};
  json_cursor target_text{before ? former.view() : "null"};
  target_text.blanks();
  const auto target = read_target(target_text, patch);
  if (!target_text.finish()) return outcome::not_json;
  out.warning = dotted_members{op.patch.view()}.warning_for(former.view());
  out.has_same_strings = !target.may_lose_strings && !patch.may_add_strings();
  append_merged(out.bytes, target, patch, op.value_bytes_max);
  return out.bytes.size() > op.value_bytes_max ? outcome::value_too_large : outcome::applied;
}

} // namespace

merge_patch_result apply_operation(write_transaction& txn, merge_patch_operation& op) {
  const auto* before = txn.keys().find(op.key);
  if (before && !txn.budget().spend_bytes(before->value.size())) return {};
  merged_value merged;
  const auto code = merge(before, op, merged);
  txn.warn(op.key, std::move(merged.warning));
  if (!txn.budget().spend_bytes(merged.bytes.size())) return {};
  if (code != outcome::applied) {
    txn.refuse(code);
    return {};
  }
  return {txn.put(op.key, blob{merged.bytes}, before ? before->type() : media_type::json, key_end::kept(),
                  true, merged.has_same_strings)};
}

} // namespace troupe::storage
