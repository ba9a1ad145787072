#include "search/documents/json_scanner.hpp"

#include "base/json_cursor.hpp"

#include <absl/container/inlined_vector.h>

#include <cstdint>
#include <utility>

namespace troupe::search {

namespace {

class scalar_scanner {
public:
  scalar_scanner(std::string_view text, json_listener& listener) : in_(text), listener_(listener) {}

  bool run() {
    in_.blanks();
    while ((begin_value() || next_value()) && !in_.failed()) {
      in_.blanks();
      if (closers_.back() == '}') enter_member();
    }
    in_.blanks();
    return !in_.failed() && in_.rest().empty();
  }

private:
  struct member {
    std::uint16_t outer_path_bytes = 0;
    bool has_object = false;
  };

  /// Returns true inside an array or object that has elements, and false after a whole value.
  bool begin_value() {
    const bool is_object = in_.sees('{');
    if (!is_object && !in_.sees('[')) {
      read_scalar();
      return false;
    }
    if (is_object && std::exchange(members_.back().has_object, true)) listener_.on_further_object(path_);
    const char closer = is_object ? '}' : ']';
    in_.skip(1);
    in_.blanks();
    if (in_.take(closer)) {
      listener_.on_empty(path_);
      return false;
    }
    closers_ += closer;
    return true;
  }

  /// Closes what ends here. Returns whether another element follows.
  bool next_value() {
    for (; !closers_.empty() && !in_.failed(); closers_.pop_back()) {
      if (closers_.back() == '}') leave_member();
      in_.blanks();
      if (in_.take(',')) return true;
      in_.expect(closers_.back());
    }
    return false;
  }

  void read_scalar() {
    const auto text = in_.sees('"') ? in_.string() : in_.value();
    if (in_.failed()) return;
    switch (text.front()) {
    case '"': return listener_.on_string(path_, characters_of(text));
    case 'n': return listener_.on_empty(path_);
    case 't':
    case 'f': return listener_.on_boolean(path_, text.front() == 't');
    default:
      const auto number = parse_json_number(text);
      return number ? listener_.on_number(path_, *number) : listener_.on_string(path_, text);
    }
  }

  /// The result is valid until the next call.
  std::string_view characters_of(std::string_view quoted) {
    if (!quoted.contains('\\')) return quoted.substr(1, quoted.size() - 2);
    unescaped_ = unescaped(quoted);
    for (auto at = unescaped_.find('\xED'); at != std::string::npos; at = unescaped_.find('\xED', at + 1))
      if (!decode_utf8(unescaped_, at).valid) unescaped_.replace(at, 3, "\uFFFD");
    return unescaped_;
  }

  void enter_member() {
    const auto quoted = in_.name();
    if (in_.failed()) return;
    members_.push_back({static_cast<std::uint16_t>(path_.size())});
    if (cut_at_ != 0) return;
    const auto name = characters_of(quoted);
    if (members_.size() > 2) path_.push_back('.');
    if (path_.size() + name.size() > field_bytes_max) cut_at_ = members_.size();
    path_.append(cut_at_ != 0 ? "…" : name);
  }

  void leave_member() {
    if (cut_at_ == members_.size()) cut_at_ = 0;
    path_.resize(members_.back().outer_path_bytes);
    members_.pop_back();
  }

  json_cursor in_;
  json_listener& listener_;
  std::string closers_; ///< of the open arrays and objects
  /// Those on the path, behind one that stands for the whole text.
  absl::InlinedVector<member, 16> members_{member{}};
  std::string path_;
  std::size_t cut_at_ = 0; ///< how many members there were with the one whose name did not fit; 0: all fit
  std::string unescaped_;
};

} // namespace

bool scan_json(std::string_view text, json_listener& listener) {
  return scalar_scanner{without_utf8_mark(text), listener}.run();
}

} // namespace troupe::search
