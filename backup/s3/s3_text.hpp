#pragma once

// The encodings of S3's protocol.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace troupe::backup {

/// Query parameters or headers, not encoded. The names of headers are in lower case.
using s3_fields = std::map<std::string, std::string>;

/// Signature V4's UriEncode: "%XX" for all but letters, digits, "-._~" and the characters of `kept`.
std::string uri_encoded(std::string_view text, const char* kept = "");

/// "a=1&b=", in the canonical form of Signature V4, so that what is sent is what is signed.
std::string query_text(const s3_fields& query);

/// A key of a listing with encoding-type=url, in which '+' is a space. Nothing if it is malformed.
std::optional<std::string> url_decoded(std::string_view text);

/// Nothing unless the whole text is a number.
std::optional<std::uint64_t> whole_number(std::string_view text);

/// Whether the text has only ASCII letters, digits and the characters of `others`.
bool is_made_of(std::string_view text, std::string_view others);

} // namespace troupe::backup
