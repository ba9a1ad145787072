#include "search/words/ascii_forms.hpp"

#include "base/utf8.hpp"

#include <algorithm>
#include <cstring>
#include <unicode/normalizer2.h>
#include <unicode/uchar.h>

namespace troupe::search {

namespace {

/// Returns the offset of the first byte from `at` on that is not ASCII, or the size of the text.
std::size_t end_of_ascii(std::string_view text, std::size_t at) {
  std::uint64_t eight = 0;
  // The last step may overlap the one before it.
  for (; text.size() >= sizeof eight && at < text.size(); at = std::min(at + sizeof eight, text.size())) {
    std::memcpy(&eight, &text[std::min(at, text.size() - sizeof eight)], sizeof eight);
    if ((eight & 0x8080808080808080) != 0) break;
  }
  while (at < text.size() && (text[at] & 0x80) == 0)
    ++at;
  return at;
}

/// Unicode's boundaries join the words on either side of these. Only in Catalan's l·l is that right.
bool only_separates(char32_t c, std::string_view text, std::size_t at) {
  if (c == U'\u00B7')
    return at == 0 || at + 2 == text.size() || (text[at - 1] | ' ') != 'l' || (text[at + 2] | ' ') != 'l';
  return c == U'\u0387' || c == U'\u2027' || c == U'\u203F' || c == U'\u2040' || c == U'\u2054';
}

} // namespace

char32_t ascii_form_of(char32_t c) {
  // The letters of most scripts are outside of these ranges.
  if (c != 0xA0 && (c < 0x2000 || (c > 0x3000 && c < 0xFB00))) return c;
  const auto point = static_cast<UChar32>(c);
  const auto type = u_getIntPropertyValue(point, UCHAR_DECOMPOSITION_TYPE);
  if (type == U_DT_NONE || type == U_DT_SUPER || type == U_DT_SUB || type == U_DT_CIRCLE ||
      type == U_DT_SQUARE)
    return c;
  auto status = U_ZERO_ERROR;
  icu::UnicodeString form;
  // An analyzer is made only if ICU has this data.
  icu::Normalizer2::getNFKCInstance(status)->getDecomposition(point, form);
  return form.length() == 1 && form[0] < 0x80 ? form[0] : c;
}

ascii_forms::ascii_forms(std::string_view source) : source_(source) {
  std::size_t copied = 0;
  for (auto at = end_of_ascii(source, 0); at < source.size(); at = end_of_ascii(source, at)) {
    const auto c = decode_utf8(source, at);
    const auto form = !c.valid                              ? c.value
                      : only_separates(c.value, source, at) ? U' '
                                                            : ascii_form_of(c.value);
    if (form != c.value) {
      replaced_.append(source.substr(copied, at - copied)).push_back(static_cast<char>(form));
      copied = at + c.size;
      shifts_.emplace_back(replaced_.size(), copied);
    }
    at += c.size;
  }
  if (differs()) replaced_.append(source.substr(copied));
}

std::uint32_t ascii_forms::source_offset(std::uint32_t at) const {
  const auto next = std::ranges::upper_bound(shifts_, at, {}, [](const auto& one) { return one.first; });
  return next == shifts_.begin() ? at : std::prev(next)->second + at - std::prev(next)->first;
}

} // namespace troupe::search
