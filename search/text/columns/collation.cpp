#include "search/text/columns/collation.hpp"

#include "search/documents/scalars.hpp"
#include "search/text/columns/sort_value.hpp"

#include <algorithm>
#include <unicode/coll.h>
#include <unicode/locid.h>

namespace troupe::search {

namespace {

constexpr char time_key_mark = 1;
constexpr char text_key_mark = 2;

icu::StringPiece piece_of(std::string_view text) {
  return {text.data(), static_cast<std::int32_t>(text.size())};
}

/// The empty one is that of collation::common.
bool is_iso_language(std::string_view language) {
  for (const auto* known = icu::Locale::getISOLanguages(); *known != nullptr; ++known)
    if (language == *known) return true;
  return language.empty();
}

} // namespace

struct collation::impl {
  std::unique_ptr<icu::Collator> collator;
};

std::optional<collation> collation::of_language(std::string_view tag) {
  std::string dashed{tag};
  std::ranges::replace(dashed, '_', '-');
  UErrorCode status = U_ZERO_ERROR;
  const auto locale = icu::Locale::forLanguageTag(dashed, status);
  if (U_FAILURE(status) || !is_iso_language(locale.getLanguage())) return std::nullopt;
  std::unique_ptr<icu::Collator> collator{icu::Collator::createInstance(locale, status)};
  if (U_FAILURE(status)) return std::nullopt;
  collation made;
  made.impl_ = std::make_shared<const impl>(impl{std::move(collator)});
  return made;
}

std::string collation::key_of(std::string_view text) const {
  // As a word, "infinity" follows all times too.
  if (time_of_string(text) && text != "infinity") return time_key_mark + value_of_string(text).text;
  const auto unicode = icu::UnicodeString::fromUTF8(piece_of(text));
  std::string key(3 * text.size() + 16, text_key_mark);
  for (bool fitted = false; !fitted;) {
    const auto room = static_cast<std::int32_t>(key.size() - 1);
    const auto size = impl_->collator->getSortKey(unicode, reinterpret_cast<std::uint8_t*>(&key[1]), room);
    fitted = size <= room;
    key.resize(1 + static_cast<std::size_t>(size));
  }
  return key.append(text); // ICU's key has one zero byte, at its end
}

bool collation::may_reach(std::string_view text, std::string_view key, bool descending) const {
  if (key.front() == time_key_mark || time_of_string(text)) return true;
  UErrorCode status = U_ZERO_ERROR;
  const auto order =
      impl_->collator->compareUTF8(piece_of(text), piece_of(key.substr(key.find('\0') + 1)), status);
  return U_FAILURE(status) || order != (descending ? UCOL_LESS : UCOL_GREATER);
}

} // namespace troupe::search
