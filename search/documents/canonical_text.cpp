#include "search/documents/canonical_text.hpp"

#include "base/assert.hpp"

#include <unicode/bytestream.h>
#include <unicode/normalizer2.h>

#include <cstdint>

namespace troupe::search {

std::string to_nfc(std::string_view text) {
  std::string out;
  icu::StringByteSink<std::string> sink{&out};
  UErrorCode status = U_ZERO_ERROR;
  if (const auto* nfc = icu::Normalizer2::getNFCInstance(status))
    nfc->normalizeUTF8(0, {text.data(), static_cast<std::int32_t>(text.size())}, sink, nullptr, status);
  TROUPE_ASSERT(U_SUCCESS(status) != 0, "ICU has the data for NFC built in");
  return out;
}

} // namespace troupe::search
