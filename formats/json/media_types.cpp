#include "formats/json/media_types.hpp"

#include "base/utf8.hpp"
#include "formats/json/json.hpp"

namespace troupe::net {

std::string_view trim(std::string_view text) {
  const auto blank = " \t";
  const auto begin = text.find_first_not_of(blank);
  if (begin == std::string_view::npos) return {};
  return text.substr(begin, text.find_last_not_of(blank) - begin + 1);
}

std::string essence(std::string_view value, std::string_view* parameters) {
  const auto semicolon = value.find(';');
  if (parameters)
    *parameters = semicolon == std::string_view::npos ? std::string_view{} : value.substr(semicolon + 1);
  std::string name{trim(value.substr(0, semicolon))};
  for (auto& c : name)
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  return name;
}

result<void> validate_value(media_type type, std::string_view bytes, std::size_t depth_max) {
  if (type == media_type::json) return check_json(bytes, depth_max);
  if (type == media_type::text && !is_utf8(bytes))
    return error{errc::invalid_argument, "the text is not UTF-8 at " +
                                             describe_position(bytes, valid_utf8_prefix(bytes)) +
                                             "; convert it to UTF-8"};
  return {};
}

} // namespace troupe::net
