#include "command/json_draft.hpp"

#include "base/json_cursor.hpp"
#include "command/mistaken_patch.hpp"

#include <format>
#include <list>
#include <map>
#include <utility>

namespace troupe {

/// The beginnings of the paths of a patch that lead further.
struct json_draft::path_tree {
  std::map<std::string_view, path_tree> below;

  void add(json_path path) {
    auto* tree = this;
    for (std::size_t i = 0; i + 1 < path.size(); ++i)
      tree = &tree->below[path[i]];
  }
};

struct json_draft::container {
  /// One member or element, or a run of them with the commas between them.
  struct part {
    std::string_view indent = {};
    std::string_view name = {}; ///< of a single member: up to its value
    node value = {};
    std::string_view after = {}; ///< the blanks before the comma
    std::size_t count = 1;
  };
  using place = std::list<part>::iterator;

  bool is_object = false;
  std::list<part> parts = {};
  std::string_view indent = {}; ///< before the last member or element, when it was opened
  std::string_view tail = {};   ///< the blanks before the closing bracket
  /// Of an object: the members whose names the patch has. Equal names keep their order.
  std::multimap<std::string_view, place> members = {};
  std::size_t size = 0; ///< of an array
  /// Of an array: where the last search ended, and the index there. Patches mostly go on nearby.
  place finger = parts.end();
  std::size_t finger_index = 0;

  /// Appends what was just read. With `joins_run` it becomes one with the last part, which it follows in the
  /// text.
  void append(part next, bool joins_run, patch_work& work) {
    indent = next.indent;
    if (!joins_run) {
      work.spend(patch_work::of_record);
      parts.push_back(std::move(next));
      return;
    }
    auto& run = parts.back();
    run.value.text = {run.value.text.begin(), next.value.text.end()};
    run.after = next.after;
    ++run.count;
  }

  /// Returns the part that is exactly this element, or the end for `size`, and leaves the finger there.
  place element(std::size_t index, patch_work& work) {
    const auto distance = std::max(index, finger_index) - std::min(index, finger_index);
    if (std::min(index, size - index) <= distance) {
      finger = index < size - index ? parts.begin() : parts.end();
      finger_index = index < size - index ? 0 : size;
    }
    for (; finger_index > index; work.spend(1))
      finger_index -= (--finger)->count;
    for (; finger != parts.end() && finger_index + finger->count <= index; work.spend(1))
      finger_index += (finger++)->count;
    if (finger_index < index) {
      split(finger++, index - finger_index, work);
      --finger;
      finger_index = index;
    }
    if (finger != parts.end() && finger->count > 1) split(finger, 1, work);
    return finger;
  }

  /// Leaves the first `count` elements of a run in it, and makes the others the next part.
  void split(place run, std::size_t count, patch_work& work) {
    json_cursor in{run->value.text};
    std::string_view kept;
    std::string_view after;
    std::string_view next_indent;
    for (std::size_t i = 0; i < count; ++i) {
      in.value();
      kept = in.since(0);
      after = in.blanks();
      in.expect(',');
      next_indent = in.blanks();
    }
    work.spend(in.place() + patch_work::of_record);
    parts.insert(std::next(run), {next_indent, {}, {in.rest()}, run->after, run->count - count});
    *run = {run->indent, {}, {kept}, after, count};
  }
};

namespace {

/// Stops early once `out` has more than `bytes_max`.
void append_draft(std::string& out, const json_draft::node& value, std::size_t bytes_max) {
  out += value.text;
  if (!value.opened) return;
  const auto& opened = *value.opened;
  out += opened.is_object ? '{' : '[';
  for (const auto& part : opened.parts) {
    if (out.size() > bytes_max) return;
    out.append(part.indent).append(part.name);
    append_draft(out, part.value, bytes_max);
    if (&part != &opened.parts.back()) out.append(part.after).append(",");
  }
  out.append(opened.tail).append(opened.is_object ? "}" : "]");
}

/// In quotes and with the colon. It has only the escapes that JSON demands.
std::string member_head(std::string_view name) {
  std::string head = "\"";
  for (const char c : name) {
    if (c == '"' || c == '\\') head += '\\';
    if (static_cast<unsigned char>(c) < ' ')
      head += std::format("\\u{:04x}", static_cast<int>(c));
    else
      head += c;
  }
  return head + "\":";
}

/// Visits what a name has before each of its dots.
template <class Visitor>
void for_each_head(std::string_view name, patch_work& work, const Visitor& visit) {
  for (auto dot = name.find('.'); dot != name.npos && work.spend(dot); dot = name.find('.', dot + 1))
    visit(name.substr(0, dot));
}

std::string describe_parent(json_path path) {
  return path.size() == 1 ? "the value" : describe_path(path.first(path.size() - 1));
}

std::string no_such_element(json_path path, std::size_t size) {
  return describe_path(path) + " does not exist: " + describe_parent(path) + " is an array of length " +
         std::to_string(size);
}

} // namespace

void json_draft::container_deleter::operator()(container* opened) const {
  std::default_delete<container>{}(opened);
}

json_draft::json_draft(std::string_view value, std::span<const patch_step> steps, patch_work& work,
                       bool sees_strays)
    : work_(work) {
  path_tree paths;
  for (const auto& step : steps)
    for (const auto* path : {&step.path, &step.from}) {
      paths.add(*path);
      names_.insert(path->begin(), path->end());
      if (sees_strays && path == &step.path && !path->empty())
        for_each_head(path->back(), work_, [this](std::string_view head) { names_.insert(head); });
    }
  work_.spend(value.size());
  json_cursor in{value};
  before_ = in.blanks();
  root_ = read(in, &paths);
  after_ = in.blanks();
  is_json_ = in.finish();
}

/// Opens the value, unless `paths` is null.
json_draft::node json_draft::read(json_cursor& in, const path_tree* paths) {
  if (paths == nullptr || !(in.sees('{') || in.sees('['))) return {in.value()};
  node out{{}, {new container{.is_object = in.sees('{')}, {}}};
  auto& opened = *out.opened;
  work_.spend(2 * patch_work::of_record);
  in.skip(1);
  const char closer = opened.is_object ? '}' : ']';
  if (auto ahead = in; ahead.blanks(), ahead.sees(closer))
    opened.tail = in.blanks();
  else if (opened.is_object)
    read_members(in, opened, *paths);
  else
    read_elements(in, opened, *paths);
  if (!opened.parts.empty()) opened.tail = std::exchange(opened.parts.back().after, {});
  opened.finger_index = opened.size;
  in.expect(closer);
  return out;
}

void json_draft::read_members(json_cursor& in, container& object, const path_tree& paths) {
  bool is_in_run = false;
  do {
    container::part next{in.blanks()};
    const auto begin = in.place();
    const auto quoted = in.name();
    if (in.failed()) return;
    const auto named = names_.find(unescaped(quoted));
    const bool is_named = named != names_.end();
    if (is_named) {
      next.name = in.since(begin);
      const auto further = paths.below.find(*named);
      next.value = read(in, further != paths.below.end() ? &further->second : nullptr);
    } else {
      in.value();
      next.value.text = in.since(begin);
    }
    next.after = in.blanks();
    object.append(std::move(next), is_in_run && !is_named, work_);
    if (is_named) object.members.emplace(*named, std::prev(object.parts.end()));
    is_in_run = !is_named;
  } while (!work_.exceeded() && in.take(','));
}

void json_draft::read_elements(json_cursor& in, container& array, const path_tree& paths) {
  std::map<std::size_t, const path_tree*> wanted;
  for (const auto& [token, further] : paths.below)
    if (const auto index = array_index_in(token)) wanted.emplace(*index, &further);
  work_.spend(paths.below.size() * patch_work::of_record);
  auto next_wanted = wanted.begin();
  std::optional<std::size_t> run; // where the one that may still grow begins
  do {
    const auto begin = in.place();
    const bool is_wanted = next_wanted != wanted.end() && next_wanted->first == array.size;
    container::part next{in.blanks()};
    next.value = read(in, is_wanted ? (next_wanted++)->second : nullptr);
    if (is_wanted || (run && in.place() - *run > run_bytes)) run.reset();
    next.after = in.blanks();
    array.append(std::move(next), run.has_value(), work_);
    if (!run && !is_wanted) run = begin;
    ++array.size;
  } while (!work_.exceeded() && in.take(','));
}

/// Null unless the value is an array or an object.
json_draft::container* json_draft::open(node& value) {
  if ((value.text.starts_with('{') || value.text.starts_with('[')) && work_.spend(value.text.size())) {
    json_cursor in{value.text};
    const path_tree no_further;
    value = read(in, &no_further);
  }
  return work_.exceeded() ? nullptr : value.opened.get();
}

bool json_draft::is_object(node& value) {
  const auto* opened = open(value);
  return opened != nullptr && opened->is_object;
}

json_draft::container* json_draft::open_parent(json_path path, purpose why) {
  auto* parent = find(path.first(path.size() - 1), why);
  if (parent == nullptr) return nullptr;
  auto* opened = open(*parent);
  if (opened == nullptr) misfit_ = describe_parent(path) + " is neither an object nor an array";
  return opened;
}

/// Finds what the last token of the path names.
json_draft::node* json_draft::find_in(container& parent, json_path path, purpose why) {
  if (!parent.is_object) {
    const auto index = array_index_in(path.back());
    if (index && *index < parent.size) return &parent.element(*index, work_)->value;
    misfit_ = no_such_element(path, parent.size);
    return nullptr;
  }
  auto first = parent.members.lower_bound(path.back());
  const auto end = parent.members.upper_bound(path.back());
  if (first == end) {
    misfit_ = describe_path(path) + " does not exist";
    return nullptr;
  }
  const auto last = std::prev(end);
  for (; why == purpose::writing && first != last; first = parent.members.erase(first)) {
    parent.parts.erase(first->second);
    has_dropped_namesakes_ = true;
  }
  return &last->second->value;
}

json_draft::node* json_draft::find(json_path path, purpose why) {
  if (path.empty()) return &root_;
  auto* parent = open_parent(path, why);
  return parent != nullptr ? find_in(*parent, path, why) : nullptr;
}

bool json_draft::add(json_path path, node value) {
  if (path.empty()) {
    root_ = std::move(value);
    return true;
  }
  auto* parent = open_parent(path, purpose::writing);
  if (parent == nullptr) return false;
  work_.spend(patch_work::of_record);
  const auto& token = path.back();
  if (!parent->is_object) {
    const auto index = token == "-" ? parent->size : array_index_in(token);
    if (!index || *index > parent->size) {
      misfit_ = no_such_element(path, parent->size);
      return false;
    }
    const auto next = parent->element(*index, work_);
    parent->finger = parent->parts.insert(next, {parent->indent, {}, std::move(value)});
    ++parent->size;
  } else if (parent->members.contains(token)) {
    *find_in(*parent, path, purpose::writing) = std::move(value);
  } else {
    parent->parts.push_back({parent->indent, keep(member_head(token)), std::move(value)});
    parent->members.emplace(token, std::prev(parent->parts.end()));
  }
  return true;
}

std::string json_draft::stray_member(json_path path) {
  if (path.empty() || !path.back().contains('.')) return {};
  const std::string_view name = path.back();
  const auto* parent = open_parent(path, purpose::reading);
  if (parent == nullptr || parent->members.contains(name)) return {};
  std::string why;
  for_each_head(name, work_, [&](std::string_view head) {
    const auto [first, end] = parent->members.equal_range(head);
    if (first == end || !why.empty()) return;
    const auto& beside = std::prev(end)->second->value;
    if (beside.opened || beside.text.starts_with('{') || beside.text.starts_with('['))
      why = describe_stray_member(name, head) + "; in a path, write / for the dot";
  });
  return why;
}

std::optional<json_draft::node> json_draft::take(json_path path) {
  auto* parent = open_parent(path, purpose::writing);
  auto* found = parent != nullptr ? find_in(*parent, path, purpose::writing) : nullptr;
  if (found == nullptr) return std::nullopt;
  auto taken = std::move(*found);
  if (parent->is_object) {
    parent->parts.erase(parent->members.extract(path.back()).mapped());
  } else {
    parent->finger = parent->parts.erase(parent->finger);
    --parent->size;
  }
  return taken;
}

std::string_view json_draft::text_of(const node& value) {
  if (!value.opened) return value.text;
  std::string text;
  append_draft(text, value, work_.left());
  work_.spend(text.size());
  return keep(std::move(text));
}

std::string json_draft::written(std::size_t bytes_max) {
  std::string text{before_};
  append_draft(text, root_, bytes_max);
  text += after_;
  work_.spend(text.size());
  return text;
}

} // namespace troupe
