#include "search/words/ascii_forms.hpp"

#include "base/utf8.hpp"

#include <algorithm>
#include <unicode/normalizer2.h>
#include <unicode/uchar.h>

namespace troupe::search {

namespace {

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
  return form.length() == 1 && form[0] < 0x80 ? static_cast<char32_t>(form.char32At(0)) : c;
}

ascii_forms::ascii_forms(std::string_view source) : source_(source) {
  std::size_t copied = 0;
  for (std::size_t at = 0; at < source.size();) {
    if ((source[at] & 0x80) == 0) {
      ++at;
      continue;
    }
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
