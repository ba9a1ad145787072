#include "search/model/model_json.hpp"

#include "base/excess.hpp"
#include "base/utf8.hpp"

#include <boost/json/serialize.hpp>
#include <boost/json/stream_parser.hpp>

#include <algorithm>

namespace troupe::search {

result<void> check_not_lfs_pointer(std::string_view bytes) {
  if (!bytes.starts_with("version https://git-lfs")) return {};
  return error{errc::corrupt, "is a Git LFS pointer and not the file itself; run git lfs pull"};
}

result<boost::json::value> parse_model_json(std::string_view text) {
  if (text.size() > model_json_bytes_max)
    return error{errc::too_large, describe_excess("the JSON", text.size(), model_json_bytes_max)};
  if (auto whole = check_not_lfs_pointer(text); !whole) return whole.error();
  if (text.starts_with("\xFF\xFE") || text.starts_with("\xFE\xFF"))
    return error{errc::corrupt, "is in UTF-16; save it as UTF-8"};
  if (text.starts_with("\xEF\xBB\xBF")) text.remove_prefix(3);
  boost::json::stream_parser parser;
  boost::json::error_code failed;
  const auto read = text.substr(0, parser.write(text.data(), text.size(), failed));
  if (!failed) parser.finish(failed);
  if (!failed) return parser.release();
  return error{errc::corrupt, "is not JSON in UTF-8: " + failed.message() + " in line " +
                                  std::to_string(std::ranges::count(read, '\n') + 1)};
}

const boost::json::value& json_at(const boost::json::value& root,
                                  std::initializer_list<std::string_view> path) {
  static const boost::json::value none;
  const auto* found = &root;
  for (const auto name : path) {
    const auto* members = found->if_object();
    found = members != nullptr ? members->if_contains(name) : nullptr;
    if (found == nullptr) return none;
  }
  return *found;
}

std::string_view json_text(const boost::json::value& value) {
  const auto* text = value.if_string();
  return text != nullptr ? std::string_view{text->data(), text->size()} : std::string_view{};
}

std::optional<std::uint64_t> json_count(const boost::json::value& value) {
  boost::json::error_code failed;
  const auto count = value.to_number<std::uint64_t>(failed);
  return failed ? std::nullopt : std::optional{count};
}

bool json_flag(const boost::json::value& value, bool otherwise) {
  return value.is_bool() ? value.get_bool() : otherwise;
}

std::string json_shown(const boost::json::value& value) {
  constexpr std::size_t shown_max = 80;
  return value.is_null() ? "missing" : std::string{cut_utf8(boost::json::serialize(value), shown_max)};
}

error in_model_file(std::string_view name, const error& e) {
  return {e.code, std::string{name} + ": " + e.detail};
}

} // namespace troupe::search
