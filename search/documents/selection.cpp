#include "search/documents/selection.hpp"

#include "base/json_cursor.hpp"
#include "search/documents/document.hpp"

#include <algorithm>
#include <optional>

namespace troupe::search {

namespace {

/// Copies pieces of the text, because a parser and a writer would change how numbers are spelt.
class member_copier {
public:
  member_copier(std::string_view text, std::span<const std::string> paths) : in_(text), paths_(paths) {}

  /// None for other JSON than an array or object, and for what is no JSON: clients of the peer port can store
  /// that.
  std::optional<std::string> run() {
    in_.blanks();
    copy_container("", 0);
    return in_.failed() ? std::nullopt : std::optional{std::move(out_)};
  }

private:
  /// `inside`: its path and a dot; empty for the value itself.
  void copy_container(const std::string& inside, std::size_t depth) {
    const bool is_object = in_.sees('{');
    out_ += is_object ? '{' : '[';
    in_.elements([&] {
      is_object ? copy_member(inside, depth) : copy_inner("", inside, depth);
      return true;
    });
    if (out_.back() == ',') out_.pop_back();
    out_ += is_object ? '}' : ']';
  }

  void copy_member(const std::string& inside, std::size_t depth) {
    const auto quoted = in_.name();
    if (in_.failed()) return;
    const auto path = inside + unescaped(quoted);
    const auto label = std::string{quoted} + ':';
    const auto below = path + '.';
    if (std::ranges::any_of(paths_,
                            [&](auto& one) { return below.starts_with(one) && below[one.size()] == '.'; }))
      out_.append(label).append(in_.value()) += ',';
    else if (std::ranges::any_of(paths_, [&](auto& one) { return one.starts_with(below); }))
      copy_inner(label, below, depth);
    else
      in_.value();
  }

  /// A value of which only members are wanted.
  void copy_inner(std::string_view label, const std::string& inside, std::size_t depth) {
    if (depth < json_recursion_max && (in_.sees('{') || in_.sees('['))) {
      out_ += label;
      copy_container(inside, depth + 1);
      out_ += ',';
    } else {
      in_.value();
    }
  }

  json_cursor in_;
  std::span<const std::string> paths_;
  std::string out_;
};

} // namespace

void select_members(search_hit& hit, std::span<const std::string> paths) {
  if (paths.empty()) return;
  const auto value = hit.value.loaded();
  if (hit.type != media_type::json && !is_untyped_record({hit.key, value.view(), hit.type, {}})) return;
  if (auto some = member_copier{without_utf8_mark(value.view()), paths}.run()) hit.value = blob{*some};
}

} // namespace troupe::search
