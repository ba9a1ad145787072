#include "search/words/html_text.hpp"

#include "base/ascii.hpp"
#include "base/utf8.hpp"
#include "search/words/word_lists.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <utility>

namespace troupe::search {

namespace {

constexpr std::string_view html_spaces = " \t\n\f\r";

bool is_inline_element(std::string_view name) {
  constexpr auto names = std::to_array<std::string_view>(
      {"a",      "abbr",   "b",   "bdi", "bdo",  "big",  "cite", "code", "data", "del",   "dfn",
       "em",     "font",   "i",   "ins", "kbd",  "mark", "q",    "s",    "samp", "small", "span",
       "strike", "strong", "sub", "sup", "time", "tt",   "u",    "var",  "wbr"});
  return std::ranges::any_of(names, [&](auto one) { return ascii::equal_ignoring_case(one, name); });
}

bool is_small_letter(char c) {
  return c >= 'a' && c <= 'z';
}

bool may_be_in_word(char c) {
  return ascii::is_letter(c) || ascii::is_digit(c) || (c & 0x80) != 0;
}

/// Whether raised or lowered text is a note, and no part of the word before it as in 1st, km2 and H2O.
bool is_footnote(std::string_view before, bool is_raised, std::string_view text) {
  constexpr std::size_t symbol_letters_max = 2;
  std::size_t small = 0;
  for (; small <= symbol_letters_max && !before.empty() && is_small_letter(before.back()); ++small)
    before.remove_suffix(1);
  if (small > symbol_letters_max) return true;
  if (!is_raised || text.empty()) return false;
  const char last = before.empty() ? ' ' : before.back();
  if (small > 0) return may_be_in_word(last) && !ascii::is_digit(last);
  return !ascii::is_digit(last) || !is_small_letter(text.front());
}

class html_reader {
public:
  html_reader(std::string_view html, html_rules rules) : rest_(html), rules_(rules) {}

  std::string run() {
    while (!rest_.empty()) {
      if ((rest_.front() == '<' && take_markup()) || (rest_.front() == '&' && take_reference())) continue;
      add(rest_.substr(0, 1));
      rest_.remove_prefix(1);
    }
    end_paragraph();
    if (out_.ends_with(' ')) out_.pop_back();
    return std::move(out_);
  }

private:
  /// Where text within a ruby element goes.
  enum class ruby_part : std::uint8_t { base, reading, parenthesis };

  void add(std::string_view text) {
    if (ruby_part_ == ruby_part::reading && (text.size() != 1 || html_spaces.find(text.front()) == text.npos))
      readings_ += text;
    if (ruby_part_ != ruby_part::base) return;
    // Neighbouring readings are those of one word.
    if (!in_ruby_ && !readings_.empty() && readings_.back() != ' ') readings_ += ' ';
    if (std::exchange(at_boundary_, false) && !text.empty() && may_be_in_word(text.front())) add(" ");
    if (text.size() != 1 || html_spaces.find(text.front()) == std::string_view::npos)
      out_ += text;
    else if (!out_.empty() && out_.back() != ' ')
      out_ += ' ';
  }

  void end_paragraph() {
    ruby_part_ = ruby_part::base;
    in_ruby_ = false;
    add(" ");
    out_ += std::exchange(readings_, {});
  }

  /// Returns false if it is no tag of ruby. The end tags of rt and rp may be left out.
  bool take_ruby(std::string_view name, bool closes) {
    const auto is = [&](std::string_view element) { return ascii::equal_ignoring_case(name, element); };
    const bool is_reading = is("rt") || is("rtc");
    if (rules_ != html_rules::ruby || !(is("ruby") || is("rb") || is("rp") || is_reading)) return false;
    if (is("ruby")) in_ruby_ = !closes;
    ruby_part_ = closes       ? ruby_part::base
                 : is_reading ? ruby_part::reading
                 : is("rp")   ? ruby_part::parenthesis
                              : ruby_part::base;
    return true;
  }

  void skip(std::size_t bytes) { rest_.remove_prefix(std::min(bytes, rest_.size())); }

  void skip_past(std::string_view end) {
    skip(rest_.find(end));
    skip(end.size());
  }

  /// False if the < is text, as in "a < b".
  bool take_markup() {
    if (rest_.starts_with("<![CDATA[")) {
      skip(9);
      for (const char& c : rest_.substr(0, rest_.find("]]>")))
        add({&c, 1});
      skip_past("]]>");
    } else if (rest_.starts_with("<!--")) {
      skip(2);
      skip_past("-->");
    } else if (rest_.starts_with("<!") || rest_.starts_with("<?")) {
      skip_past(">");
    } else {
      return take_tag();
    }
    return true;
  }

  bool take_tag() {
    const bool closes = rest_.starts_with("</");
    const auto inside = rest_.substr(closes ? 2 : 1);
    if (inside.empty() || !ascii::is_letter(inside.front())) return false;
    const auto name = inside.substr(0, inside.find_first_of(" \t\n\f\r/>"));
    rest_ = inside.substr(name.size());
    // A quoted value may contain >.
    for (skip(rest_.find_first_of("=>")); rest_.starts_with('='); skip(rest_.find_first_of("=>"))) {
      skip(rest_.find_first_not_of(html_spaces, 1));
      if (!rest_.starts_with('"') && !rest_.starts_with('\'')) continue;
      const auto quote = rest_.substr(0, 1);
      skip(1);
      skip_past(quote);
    }
    const bool is_empty = *(rest_.data() - 1) == '/';
    skip(1);
    if (take_ruby(name, closes)) return true;
    if (!is_inline_element(name)) end_paragraph();
    const auto is = [&](std::string_view element) { return ascii::equal_ignoring_case(name, element); };
    const bool is_shifted = is("sup") || is("sub");
    if (is_shifted && !closes) in_footnote_ = is_footnote(out_, is("sup"), rest_);
    const bool is_apart = is_shifted ? in_footnote_
                                     : is("q") || is("s") || is("del") || is("strike") ||
                                           (closes && is("a") && rest_.starts_with("<a"));
    at_boundary_ = at_boundary_ || (rules_ != html_rules::plain && is_apart);
    if (!closes && !is_empty && (is("script") || is("style") || is("template"))) skip_content_of(name);
    return true;
  }

  void skip_content_of(std::string_view name) {
    for (skip(rest_.find("</")); !rest_.empty(); skip(rest_.find("</", 2)))
      if (ascii::equal_ignoring_case(rest_.substr(2, name.size()), name)) return;
  }

  /// False if the & is text, as in "R&D".
  bool take_reference() {
    if (rest_.starts_with("&#")) return take_number();
    constexpr std::size_t name_bytes_max = 32;
    const auto after = rest_.substr(1, name_bytes_max + 1);
    const auto name = after.substr(0, after.find(';'));
    const auto all = html_entities();
    const auto found = std::ranges::lower_bound(all, name, {}, &html_entity::name);
    if (found == all.end() || found->name != name) return false;
    add(name == "nbsp" ? " " : found->text);
    skip(name.size() + 2);
    return true;
  }

  bool take_number() {
    const bool is_hex = rest_.starts_with("&#x") || rest_.starts_with("&#X");
    const auto digits = rest_.substr(is_hex ? 3 : 2);
    std::uint32_t code = 0;
    const auto read = std::from_chars(digits.data(), digits.data() + digits.size(), code, is_hex ? 16 : 10);
    if (read.ptr == digits.data()) return false;
    rest_ = digits.substr(static_cast<std::size_t>(read.ptr - digits.data()));
    if (rest_.starts_with(';')) skip(1);
    // Browsers read these numbers as Windows-1252.
    constexpr std::u32string_view from_128 = U"€ ‚ƒ„…†‡ˆ‰Š‹Œ Ž  ‘’“”•–—˜™š›œ žŸ ";
    if (code >= 128 && code - 128 < from_128.size()) code = from_128[code - 128];
    if (code == 0 || code > 0x10FFFF || (code >= 0xD800 && code <= 0xDFFF)) code = 0xFFFD;
    std::string text;
    append_utf8(code, text);
    add(text);
    return true;
  }

  std::string_view rest_;
  html_rules rules_;
  bool in_ruby_ = false;
  ruby_part ruby_part_ = ruby_part::base;
  std::string readings_; ///< of the current paragraph
  bool in_footnote_ = false;
  bool at_boundary_ = false; ///< a word that follows needs a space
  std::string out_;
};

} // namespace

std::string text_of_html(std::string_view html, html_rules rules) {
  return html_reader{html, rules}.run();
}

} // namespace troupe::search
