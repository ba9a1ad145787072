#include "command/json_patch_steps.hpp"

#include "base/json_cursor.hpp"
#include "command/decimal_sum.hpp"
#include "command/key_ranges.hpp"
#include "command/operations/json_patch.hpp"

#include <array>
#include <utility>

namespace troupe {

namespace {

/// In the order of patch_step::kind.
constexpr std::array<std::string_view, 7> step_names{"add",  "remove", "replace", "move",
                                                     "copy", "test",   "incr"};

error step_mistake(std::string text) {
  return {errc::invalid_argument, std::move(text)};
}

/// The members of a step, as JSON. Those that it lacks are empty.
struct step_members {
  std::string_view op, path, from, value;
};

/// Precondition: the text is valid JSON.
result<step_members> members_of_step(json_cursor& in) {
  if (!in.sees('{')) return step_mistake(R"(it must be an object, such as {"op":"remove","path":"/a"})");
  step_members found;
  std::string name;
  const bool is_read = in.elements([&] {
    name = unescaped(in.name());
    const auto text = in.value();
    auto* member = name == "op"      ? &found.op
                   : name == "path"  ? &found.path
                   : name == "from"  ? &found.from
                   : name == "value" ? &found.value
                                     : nullptr;
    return member == nullptr || std::exchange(*member, text).empty();
  });
  if (!is_read) return step_mistake(quoted_key(name) + " is given twice");
  return found;
}

result<json_pointer> read_pointer(std::string_view json, std::string_view member) {
  const auto mistake = [&](const std::string& what) { return step_mistake(quoted_key(member) + what); };
  if (json.empty()) return mistake(" is missing");
  if (!json.starts_with('"')) return mistake(R"( must be a string, such as "/tags/0")");
  const auto text = unescaped(json);
  if (!is_utf8(text)) return mistake(" has half of a surrogate pair");
  if (!text.empty() && !text.starts_with('/'))
    return mistake(R"( must have a slash before each name and index, as in "/tags/0")");
  json_pointer tokens;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] == '/') {
      if (tokens.size() == json_patch_operation::depth_max) return mistake(" has more than 128 levels");
      tokens.emplace_back();
    } else if (text[at] != '~') {
      tokens.back() += text[at];
    } else if (at + 1 < text.size() && (text[at + 1] == '0' || text[at + 1] == '1')) {
      tokens.back() += text[++at] == '0' ? '~' : '/';
    } else {
      return mistake(" has a ~ that is neither ~0, for a tilde, nor ~1, for a slash");
    }
  }
  return tokens;
}

result<void> read_source(patch_step& step, std::string_view json) {
  auto from = read_pointer(json, "from");
  if (!from) return from.error();
  step.from = *std::move(from);
  if (step.what == patch_step::kind::move && step.from.size() < step.path.size() &&
      std::ranges::equal(step.from, json_path{step.path}.first(step.from.size())))
    return step_mistake("a value cannot be moved into itself");
  return {};
}

result<void> read_operand(patch_step& step, std::string_view json) {
  if (json.empty()) return step_mistake(R"("value" is missing)");
  if (nesting_of(json) > json_patch_operation::depth_max)
    return step_mistake(R"("value" has more than 128 levels)");
  if (step.what == patch_step::kind::incr && !decimal_sum(json, "0"))
    return step_mistake(R"("value" must be a number of at most 1,000 digits)");
  step.value = json;
  return {};
}

result<patch_step> read_patch_step(json_cursor& in) {
  const auto given = members_of_step(in);
  if (!given) return given.error();
  const auto named = std::ranges::find(step_names, given->op.starts_with('"') ? unescaped(given->op) : "");
  if (named == step_names.end())
    return step_mistake(R"("op" must be add, remove, replace, move, copy, test or incr)");
  auto path = read_pointer(given->path, "path");
  if (!path) return path.error();
  patch_step step{static_cast<patch_step::kind>(named - step_names.begin()), *std::move(path)};
  if (step.what == patch_step::kind::remove) {
    if (step.path.empty()) return step_mistake("the whole value cannot be removed; delete the key");
  } else if (auto rest =
                 step.has_source() ? read_source(step, given->from) : read_operand(step, given->value);
             !rest) {
    return rest.error();
  }
  return step;
}

bool is_whole_json(std::string_view text) {
  json_cursor in{text};
  in.blanks();
  in.value();
  return in.finish();
}

} // namespace

bool is_json_patch(std::string_view patch) {
  json_cursor in{patch};
  in.blanks();
  return in.sees('[');
}

result<std::vector<patch_step>> read_json_patch(std::string_view patch) {
  if (!is_whole_json(patch)) return step_mistake("the patch is not JSON");
  if (!is_json_patch(patch))
    return step_mistake(R"(a JSON Patch is an array, such as [{"op":"add","path":"/tags/-","value":"new"}])");
  std::vector<patch_step> steps;
  std::size_t tokens = 0;
  std::string mistake;
  json_cursor in{patch};
  in.blanks();
  in.elements([&] {
    auto step = read_patch_step(in);
    if (!step)
      mistake = "operation " + std::to_string(steps.size() + 1) + ": " + step.error().detail;
    else if (steps.size() == json_patch_operation::steps_max)
      mistake = "the patch has more than 10,000 operations";
    else if (tokens += step->path.size() + step->from.size(); tokens > json_patch_operation::tokens_max)
      mistake = "the paths of the patch have more than 100,000 names and indexes";
    else
      steps.push_back(*std::move(step));
    return mistake.empty();
  });
  if (!mistake.empty()) return step_mistake(std::move(mistake));
  return steps;
}

std::string describe_step(const patch_step& step, std::size_t place) {
  return "operation " + std::to_string(place + 1) + " (" +
         std::string{step_names[std::to_underlying(step.what)]} + " " + describe_path(step.path) + ")";
}

std::string describe_path(json_path path) {
  std::string text;
  for (const auto& token : path) {
    text += '/';
    for (const char c : token)
      text += c == '~' ? "~0" : c == '/' ? "~1" : std::string_view{&c, 1};
  }
  return quoted_key(text, 128);
}

std::optional<std::size_t> array_index_in(std::string_view token) {
  std::size_t index = 0;
  const auto [end, failed] = std::from_chars(token.begin(), token.end(), index);
  if (failed != std::errc{} || end != token.end() || (token.size() > 1 && token.front() == '0'))
    return std::nullopt;
  return index;
}

std::size_t nesting_of(std::string_view json) {
  std::size_t depth = 0;
  std::size_t deepest = 0;
  for (json_cursor in{json}; !in.rest().empty();) {
    if (in.sees('"')) {
      in.string();
      continue;
    }
    const char c = in.skip(1).front();
    if (c == '[' || c == '{') deepest = std::max(deepest, ++depth);
    if (c == ']' || c == '}') --depth;
  }
  return deepest;
}

} // namespace troupe
