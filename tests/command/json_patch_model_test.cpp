// Random JSON Patches against RFC 6902 on a plain tree.

#include "command/json_patch.hpp"
#include "tests/rounds.hpp"
#include "tests/seed.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <format>

namespace troupe::json_patch_model_tests {
namespace {

struct tree {
  enum class kind : std::uint8_t { number, text, array, object };
  kind is = kind::number;
  std::int64_t number = 0; ///< also tells texts apart
  std::vector<tree> children = {};
  std::string name = {}; ///< of a member

  /// The place of a child; children.size() or more if there is none.
  std::size_t place_of(const std::string& token) const {
    if (is == kind::object)
      return static_cast<std::size_t>(std::ranges::find(children, token, &tree::name) - children.begin());
    return token.find_first_not_of("0123456789") == std::string::npos ? std::stoul(token) : SIZE_MAX;
  }
  tree* find(json_path path) {
    if (path.empty()) return this;
    const auto place = place_of(path.front());
    return place < children.size() ? children[place].find(path.subspan(1)) : nullptr;
  }
  bool add(json_path path, tree value) {
    if (path.empty()) {
      *this = std::move(value);
      return true;
    }
    auto* parent = find(path.first(path.size() - 1));
    if (parent == nullptr || parent->is < kind::array) return false;
    auto& all = parent->children;
    const auto place =
        parent->is == kind::array && path.back() == "-" ? all.size() : parent->place_of(path.back());
    if (place > all.size()) return false;
    value.name = path.back();
    if (parent->is == kind::object && place < all.size())
      all[place] = std::move(value);
    else
      all.insert(all.begin() + static_cast<std::ptrdiff_t>(place), std::move(value));
    return true;
  }
  bool remove(json_path path) {
    const auto* found = find(path);
    if (found == nullptr) return false;
    auto& all = find(path.first(path.size() - 1))->children;
    all.erase(all.begin() + (found - all.data()));
    return true;
  }
  bool equals(const tree& other) const {
    if (is != other.is || number != other.number || children.size() != other.children.size()) return false;
    for (std::size_t i = 0; i < children.size(); ++i) {
      const auto place = is == kind::object ? other.place_of(children[i].name) : i;
      if (place >= children.size() || !children[i].equals(other.children[place])) return false;
    }
    return true;
  }
};

struct model_step {
  std::string op;
  json_pointer path;
  json_pointer from;
  tree value;
};

bool apply_to(tree& root, const model_step& s) {
  auto* target = root.find(s.path);
  if (s.op == "add") return root.add(s.path, s.value);
  if (s.op == "remove") return root.remove(s.path);
  if (s.op == "test") return target != nullptr && target->equals(s.value);
  if (s.op == "replace") {
    if (target != nullptr) *target = {s.value.is, s.value.number, s.value.children, target->name};
    return target != nullptr;
  }
  if (s.op == "incr") {
    if (target != nullptr) target->number += s.value.number;
    if (target != nullptr) return target->is == tree::kind::number;
    const auto* parent = root.find(json_path{s.path}.first(s.path.size() - 1));
    return parent != nullptr && parent->is == tree::kind::object && root.add(s.path, s.value);
  }
  const auto* source = root.find(s.from);
  if (source == nullptr) return false;
  auto carried = *source;
  if (s.op == "move" && s.from == s.path) return true;
  return (s.op == "copy" || root.remove(s.from)) && root.add(s.path, std::move(carried));
}

class json_patch_model : public ::testing::Test {
protected:
  std::size_t below(std::size_t end) { return random_() % end; }
  std::string some_name() { return {static_cast<char>('a' + below(8))}; }

  tree some_tree(std::size_t depth) {
    tree out{static_cast<tree::kind>(below(depth == 0 ? 2 : 4))};
    if (out.is < tree::kind::array) {
      out.number = static_cast<std::int64_t>(below(2'001)) - 1'000;
      return out;
    }
    // A long array has several runs.
    const bool is_long = out.is == tree::kind::array && depth > 1 && below(4) == 0;
    for (auto count = below(is_long ? 400 : 6); count > 0; --count) {
      const json_pointer place{out.is == tree::kind::array ? "-" : some_name()};
      out.add(place, some_tree(is_long ? below(2) : depth - 1));
    }
    return out;
  }

  /// Mostly one that exists.
  json_pointer some_path(const tree& root) {
    json_pointer path;
    for (const auto* at = &root; !at->children.empty() && below(path.empty() ? 30 : 3) != 0;) {
      const auto place = below(at->children.size());
      path.push_back(at->is == tree::kind::array ? std::to_string(place) : at->children[place].name);
      at = &at->children[place];
    }
    const std::string others[]{"-", some_name(), std::to_string(below(6))};
    if (below(4) == 0) path.push_back(others[below(3)]);
    return path;
  }

  model_step some_step(tree& root) {
    const std::string ops[]{"add", "add", "remove", "replace", "move", "copy", "test", "incr"};
    model_step s{ops[below(8)], some_path(root), some_path(root), some_tree(2)};
    if (s.op == "incr") s.value = {tree::kind::number, static_cast<std::int64_t>(below(2'001)) - 1'000};
    if (const auto* found = root.find(s.path); s.op == "test" && found != nullptr && below(4) != 0) {
      s.value = *found;
      if (s.value.is == tree::kind::object || below(4) == 0) std::ranges::shuffle(s.value.children, random_);
    }
    const bool into_itself = s.from.size() < s.path.size() && std::ranges::starts_with(s.path, s.from);
    return (s.op == "move" && into_itself) || (s.op == "remove" && s.path.empty()) ? some_step(root) : s;
  }

  /// With random blanks between its tokens.
  std::string json_of(const tree& t) {
    if (t.is == tree::kind::number) return std::to_string(t.number);
    if (t.is == tree::kind::text) return std::format(R"("]\",{}")", t.number);
    const auto gap = [this] { return std::string(below(4) == 0 ? below(3) : 0, ' '); };
    std::string out;
    for (const auto& child : t.children) {
      out.append(out.empty() ? "" : ",").append(gap());
      if (t.is == tree::kind::object) out.append('"' + child.name + '"').append(gap()).append(":" + gap());
      out.append(json_of(child)).append(gap());
    }
    return t.is == tree::kind::array ? '[' + out + gap() + ']' : '{' + out + gap() + '}';
  }
  std::string json_of(const model_step& s) {
    const auto pointer = [](const json_pointer& path) {
      std::string text;
      for (const auto& token : path)
        text += '/' + token;
      return text;
    };
    return std::format(R"({{"op":"{}","path":"{}","from":"{}","value":{}}})", s.op, pointer(s.path),
                       pointer(s.from), json_of(s.value));
  }

private:
  std::mt19937_64 random_{test_seed()};
};

std::string without_blanks(std::string text) {
  std::erase(text, ' ');
  return text;
}

TEST_F(json_patch_model, random_patches_give_what_the_model_gives) {
  std::size_t applied = 0;
  for (int round = 0; round < rounds(1'000); ++round) {
    auto root = some_tree(3);
    const auto value = json_of(root);
    std::string patch;
    std::size_t count = 0;
    bool fails = false;
    for (const auto wanted = below(40); count < wanted && !fails;) {
      const auto s = some_step(root);
      auto next = root;
      fails = !apply_to(next, s);
      if (fails && below(40) != 0) {
        fails = false;
        continue;
      }
      root = std::move(next);
      patch.append(count++ == 0 ? "" : ",").append(json_of(s));
    }
    patch.insert(0, 1, '[') += ']';
    const auto done = patch_json(value, read_json_patch(patch).value(), SIZE_MAX);
    if (fails) {
      ASSERT_TRUE(done.cause.starts_with(std::format("operation {} ", count))) << value << '\n' << patch;
      continue;
    }
    ++applied;
    ASSERT_EQ(without_blanks(done.bytes), without_blanks(json_of(root))) << value << '\n' << patch;
    ASSERT_LE(done.bytes.size(), value.size() + forecast_json_patch(patch, value.size()).growth) << patch;
  }
  EXPECT_GT(applied, rounds(500U));
  EXPECT_LT(applied, rounds(950U));
}

} // namespace
} // namespace troupe::json_patch_model_tests
