#include "search/words/connectives.hpp"

#include "base/ascii.hpp"

namespace troupe::search {

namespace {

class connective_marker {
public:
  connective_marker(std::vector<lexeme>& all, bool in_filter) : all_(all), in_filter_(in_filter) {}

  void run() {
    for (std::size_t i = 0; all_[i].tag != type::end; ++i) {
      if (!is_free_word(i)) continue;
      auto& one = all_[i];
      const auto& text = one.text;
      if (text == "&&" || text == "||") {
        if (in_filter_ || (ends_item(i) && begins_item(i + 1)))
          one.tag = text == "&&" ? type::both : type::either;
      } else if (ascii::equal_ignoring_case(text, "and") || text == "&") {
        if (follows_condition(i) && begins_condition(i + 1)) one.tag = type::both;
      } else if (ascii::equal_ignoring_case(text, "or") || text == "|") {
        if (follows_condition(i) && begins_condition(i + 1)) one.tag = type::either;
      } else if (negates(i)) {
        one.tag = type::without;
      }
    }
  }

private:
  using type = lexeme::type;

  bool binds(std::size_t i) const { return all_[i].tag == type::compare || all_[i].tag == type::colon; }
  bool touches_next(std::size_t i) const { return all_[i].end == all_[i + 1].begin; }
  /// Neither a name nor a value.
  bool is_free_word(std::size_t i) const {
    return all_[i].tag == type::word && !binds(i + 1) && !(i > 0 && binds(i - 1));
  }
  bool is_negation(std::size_t i) const {
    const auto& text = all_[i].text;
    return is_free_word(i) && (text == "!" || text == "~" || ascii::equal_ignoring_case(text, "not"));
  }
  bool ends_item(std::size_t next) const {
    if (next == 0) return false;
    const auto tag = all_[next - 1].tag;
    return tag == type::word || tag == type::quoted || tag == type::close;
  }
  bool begins_item(std::size_t i) const {
    const auto tag = all_[i].tag;
    return tag != type::end && tag != type::close && tag != type::both && tag != type::either;
  }

  /// A comparison, `field:word`, or parentheses with one of them.
  bool begins_condition(std::size_t i) const {
    if (all_[i].tag == type::minus || all_[i].tag == type::without || is_negation(i)) ++i;
    if (all_[i].tag != type::open) return all_[i].tag != type::end && binds(i + 1);
    for (int depth = 1; depth > 0 && all_[++i].tag != type::end;) {
      if (binds(i)) return true;
      depth += static_cast<int>(all_[i].tag == type::open) - static_cast<int>(all_[i].tag == type::close);
    }
    return false;
  }
  bool follows_condition(std::size_t next) const {
    if (next < 2) return false;
    auto i = next - 1;
    for (int depth = all_[i].tag == type::close ? 1 : 0; depth > 0 && i > 0;) {
      if (binds(--i)) return true;
      depth += static_cast<int>(all_[i].tag == type::close) - static_cast<int>(all_[i].tag == type::open);
    }
    return i > 0 && binds(i - 1);
  }

  bool negates(std::size_t i) const {
    if (!is_negation(i)) return false;
    const auto next = all_[i + 1].tag;
    if (all_[i].text == "!" && touches_next(i) &&
        (next == type::open || (in_filter_ && next == type::quoted)))
      return true;
    return begins_condition(i + 1) &&
           (!ends_item(i) || follows_condition(i) || (all_[i].text == "!" && touches_next(i)));
  }

  std::vector<lexeme>& all_;
  bool in_filter_;
};

} // namespace

void mark_connectives(std::vector<lexeme>& lexemes, bool in_filter) {
  connective_marker{lexemes, in_filter}.run();
}

} // namespace troupe::search
