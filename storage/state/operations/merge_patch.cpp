// JSON Merge Patch (RFC 7396) on the bytes of a value, in one pass over the patch and one over the value.
//
// What counts as JSON here, and every byte of the result, is an apply rule. So no library decides it, whose
// version could differ between nodes; and a library's writer would not keep the bytes of numbers and strings.

#include "base/json_number.hpp"
#include "base/utf8.hpp"
#include "storage/state/operations/operations.hpp"

#include <charconv>
#include <list>
#include <map>

namespace troupe::storage {

namespace {

/// Passes over JSON (RFC 8259) and returns the bytes it passed. After a mistake it is at the end.
class json_cursor {
public:
  explicit json_cursor(std::string_view text) : text_(text) {}

  /// Whether all of the text was passed without a mistake.
  bool finish() {
    blanks();
    return !failed_ && at_ == text_.size() && is_utf8(text_);
  }
  void fail() {
    failed_ = true;
    at_ = text_.size();
  }
  bool failed() const { return failed_; }
  std::size_t place() const { return at_; }
  std::string_view since(std::size_t begin) const { return text_.substr(begin, at_ - begin); }
  bool sees(char c) const { return at_ < text_.size() && text_[at_] == c; }
  bool take(char c) {
    if (!sees(c)) return false;
    ++at_;
    return true;
  }
  void expect(char c) {
    if (!take(c)) fail();
  }
  std::string_view blanks() { return run_of(" \t\r\n"); }

  /// The name of a member, with its quotes. Goes on to the member's value.
  std::string_view name() {
    const auto quoted = string();
    blanks();
    expect(':');
    blanks();
    return quoted;
  }

  /// Without recursion, since a stored value may have any depth.
  std::string_view value() {
    const auto begin = at_;
    std::string closers;
    while (!failed_) {
      if (!begin_value(closers) && !next_value(closers)) break;
      blanks();
      if (closers.back() == '}') name();
    }
    return since(begin);
  }

private:
  /// Returns true inside an array or object that has elements, false after a whole value.
  bool begin_value(std::string& closers) {
    if (sees('{') || sees('[')) {
      const char closer = text_[at_++] == '{' ? '}' : ']';
      blanks();
      if (take(closer)) return false;
      closers += closer;
      return true;
    }
    if (sees('"')) {
      string();
    } else if (const auto word = run_of("0123456789+-.Eeaflnrstu");
               word != "true" && word != "false" && word != "null" && !is_json_number(word)) {
      fail();
    }
    return false;
  }

  /// Closes what ends here. Returns whether another element follows.
  bool next_value(std::string& closers) {
    for (; !closers.empty(); closers.pop_back()) {
      blanks();
      if (take(',')) return true;
      expect(closers.back());
    }
    return false;
  }

  std::string_view string() {
    const auto begin = at_;
    expect('"');
    while (!failed_ && !take('"')) {
      if (!take('\\')) {
        step_if(at_ < text_.size() && static_cast<unsigned char>(text_[at_]) >= ' ');
      } else if (!take('u')) {
        step_if(sees_one_of("\"\\/bfnrt"));
      } else {
        for (int digit = 0; digit < 4; ++digit)
          step_if(sees_one_of("0123456789abcdefABCDEF"));
      }
    }
    return since(begin);
  }

  void step_if(bool valid) {
    if (valid)
      ++at_;
    else
      fail();
  }
  bool sees_one_of(std::string_view set) const {
    return at_ < text_.size() && set.find(text_[at_]) != std::string_view::npos;
  }
  std::string_view run_of(std::string_view set) {
    const auto begin = at_;
    while (sees_one_of(set))
      ++at_;
    return since(begin);
  }

  std::string_view text_;
  std::size_t at_ = 0;
  bool failed_ = false;
};

/// The characters of a string that json_cursor has passed, so that "a" and "\u0061" are one name.
std::string unescaped_name(std::string_view quoted) {
  const auto unit_at = [&](std::size_t at) {
    std::uint32_t unit = 0;
    std::from_chars(quoted.data() + at, quoted.data() + at + 4, unit, 16);
    return unit;
  };
  std::string name;
  for (std::size_t at = 1; at + 1 < quoted.size(); ++at) {
    if (quoted[at] != '\\') {
      name += quoted[at];
    } else if (quoted[++at] != 'u') {
      const auto control = std::string_view{"bfnrt"}.find(quoted[at]);
      name += control == std::string_view::npos ? quoted[at] : "\b\f\n\r\t"[control];
    } else {
      auto code = unit_at(at + 1);
      at += 4;
      if (code >> 10 == 0xd800 >> 10 && quoted.substr(at + 1).starts_with("\\u") &&
          unit_at(at + 3) >> 10 == 0xdc00 >> 10) {
        code = 0x10000 + ((code & 0x3ff) << 10) + (unit_at(at + 3) & 0x3ff);
        at += 6;
      }
      append_utf8(code, name);
    }
  }
  return name;
}

/// A value of the patch.
struct patch_node {
  std::string_view name; ///< of a member, with its quotes
  std::string_view text; ///< empty for an object
  std::vector<patch_node> members;
  std::map<std::string, std::size_t> places; ///< in `members`, by name

  bool removes() const { return text == "null"; }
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
    const auto place = node.places.try_emplace(unescaped_name(name), node.members.size()).first->second;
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
    in.value();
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
    if (const auto found = patch.places.find(unescaped_name(name)); found != patch.places.end()) {
      const auto& member = patch.members[found->second];
      const auto head = in.since(begin);
      if (const auto repeated = patched.find(&member); repeated != patched.end())
        node.parts.erase(repeated->second);
      patched[&member] = node.parts.insert(node.parts.end(), {head, &member, read_target(in, member)});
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

/// `before` is null for an absent key.
outcome merge(const version* before, const merge_patch_operation& op, std::string& out) {
  json_cursor patch_text{op.patch.view()};
  patch_text.blanks();
  auto members_left = merge_patch_operation::members_max;
  const auto patch = read_patch(patch_text, merge_patch_operation::depth_max, members_left);
  if (!patch_text.finish()) return outcome::bad_patch;
  json_cursor target_text{before ? before->value.view() : "null"};
  target_text.blanks();
  const auto target = read_target(target_text, patch);
  if (!target_text.finish()) return outcome::not_json;
  append_merged(out, target, patch, op.value_bytes_max);
  return out.size() > op.value_bytes_max ? outcome::value_too_large : outcome::applied;
}

} // namespace

merge_patch_result apply_operation(write_transaction& txn, merge_patch_operation& op) {
  const auto* before = txn.keys().find(op.key);
  if (before && !txn.budget().spend_bytes(before->value.size())) return {};
  std::string merged;
  const auto code = merge(before, op, merged);
  if (!txn.budget().spend_bytes(merged.size())) return {};
  if (code != outcome::applied) {
    txn.refuse(code);
    return {};
  }
  return {txn.put(op.key, blob{merged}, before ? before->type() : media_type::json, key_end::kept())};
}

} // namespace troupe::storage
