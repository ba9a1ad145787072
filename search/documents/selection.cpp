#include "search/documents/selection.hpp"

#include "search/documents/document.hpp"

#include <boost/json/parse.hpp>

#include <algorithm>
#include <optional>

namespace troupe::search {

namespace {

/// Copies pieces of the text, because a parser and a writer would change how numbers are spelt. It looks only
/// for the structure; clients of the peer port can store JSON that has none.
class member_copier {
public:
  member_copier(std::string_view text, std::span<const std::string> paths) : text_(text), paths_(paths) {}

  std::optional<std::string> run() {
    if (!at_container() || !copy_container("", 0)) return std::nullopt;
    return std::move(out_);
  }

private:
  char peek() {
    at_ = std::min(text_.find_first_not_of(" \t\r\n", at_), text_.size());
    return at_ < text_.size() ? text_[at_] : '\0';
  }
  bool take(char c) {
    if (peek() != c) return false;
    ++at_;
    return true;
  }
  bool at_container() { return peek() == '{' || peek() == '['; }

  void skip_string() {
    for (++at_; at_ < text_.size() && text_[at_] != '"'; ++at_)
      if (text_[at_] == '\\') ++at_;
    at_ = std::min(at_ + 1, text_.size());
  }
  /// Empty: there is no value.
  std::string_view take_value() {
    peek();
    const auto begin = at_;
    for (std::size_t depth = 0; at_ < text_.size();) {
      const char c = text_[at_];
      if (depth == 0 && std::string_view{",:]} \t\r\n"}.find(c) != std::string_view::npos) break;
      if (c == '"') {
        skip_string();
        continue;
      }
      if (c == '{' || c == '[') ++depth;
      if (c == '}' || c == ']') --depth;
      ++at_;
    }
    return text_.substr(begin, at_ - begin);
  }

  static std::optional<std::string> name_in(std::string_view quoted) {
    if (quoted.size() < 2 || quoted.front() != '"') return std::nullopt;
    if (quoted.find('\\') == std::string_view::npos) return std::string{quoted.substr(1, quoted.size() - 2)};
    boost::json::error_code failed;
    const auto name = boost::json::parse({quoted.data(), quoted.size()}, failed);
    if (failed) return std::nullopt;
    return std::string{name.get_string().data(), name.get_string().size()};
  }

  /// `inside`: its path and a dot; empty for the value itself.
  bool copy_container(const std::string& inside, std::size_t depth) {
    const bool is_object = peek() == '{';
    const char close = is_object ? '}' : ']';
    out_ += text_[at_++];
    for (bool more = peek() != close; more; more = take(','))
      if (!(is_object ? copy_member(inside, depth) : copy_inner("", inside, depth))) return false;
    if (out_.back() == ',') out_.pop_back();
    out_ += close;
    return take(close);
  }

  bool copy_member(const std::string& inside, std::size_t depth) {
    const auto quoted = take_value();
    const auto name = name_in(quoted);
    if (!name || !take(':')) return false;
    const auto path = inside + *name;
    const auto label = std::string{quoted} + ':';
    const auto is_wanted = [&](const std::string& one) {
      return path.starts_with(one) && (path.size() == one.size() || path[one.size()] == '.');
    };
    if (std::ranges::any_of(paths_, is_wanted)) {
      const auto value = take_value();
      out_.append(label).append(value) += ',';
      return !value.empty();
    }
    const auto below = path + '.';
    if (std::ranges::none_of(paths_, [&](const std::string& one) { return one.starts_with(below); }))
      return !take_value().empty();
    return copy_inner(label, below, depth);
  }

  /// A value of which only members are wanted.
  bool copy_inner(std::string_view label, const std::string& inside, std::size_t depth) {
    if (!at_container() || depth == json_depth_max) return !take_value().empty();
    out_ += label;
    if (!copy_container(inside, depth + 1)) return false;
    out_ += ',';
    return true;
  }

  std::string_view text_;
  std::span<const std::string> paths_;
  std::size_t at_ = 0;
  std::string out_;
};

} // namespace

void select_members(search_hit& hit, std::span<const std::string> paths) {
  if (paths.empty() || hit.type != media_type::json) return;
  if (auto some = member_copier{hit.value.view(), paths}.run()) hit.value = blob{*some};
}

} // namespace troupe::search
