#include "backup/s3/s3_text.hpp"

#include "base/ascii.hpp"

#include <boost/url/encode.hpp>
#include <boost/url/pct_string_view.hpp>
#include <boost/url/rfc/unreserved_chars.hpp>

#include <algorithm>
#include <charconv>

namespace troupe::backup {

std::string uri_encoded(std::string_view text, const char* kept) {
  return boost::urls::encode(text, boost::urls::unreserved_chars + boost::urls::grammar::lut_chars{kept});
}

std::string query_text(const s3_fields& query) {
  std::string out;
  // No name of S3 needs encoding, so the map has the order that the signature wants.
  for (const auto& [name, value] : query)
    out.append(out.empty() ? "" : "&").append(name).append("=").append(uri_encoded(value));
  return out;
}

std::optional<std::string> url_decoded(std::string_view text) {
  const auto encoded = boost::urls::make_pct_string_view(text);
  if (!encoded) return std::nullopt;
  boost::urls::encoding_opts options;
  options.space_as_plus = true;
  return encoded->decode(options);
}

std::optional<std::uint64_t> whole_number(std::string_view text) {
  std::uint64_t number = 0;
  const auto read = std::from_chars(text.data(), text.data() + text.size(), number);
  if (read.ec != std::errc{} || read.ptr != text.data() + text.size()) return std::nullopt;
  return number;
}

bool is_made_of(std::string_view text, std::string_view others) {
  return std::ranges::all_of(text, [others](char c) {
    return ascii::is_letter(c) || ascii::is_digit(c) || others.find(c) != std::string_view::npos;
  });
}

} // namespace troupe::backup
