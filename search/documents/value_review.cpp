#include "search/documents/value_review.hpp"

#include "base/utf8.hpp"
#include "command/key_ranges.hpp"
#include "search/documents/document.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

namespace troupe::search {

namespace {

using review = std::optional<value_warning>;

/// Whether a Content-Type that is stored as bytes names a textual format, like application/xml.
bool names_textual_format(std::string_view content_type) {
  if (content_type.empty() || content_type == "application/octet-stream") return false;
  std::string name{content_type.substr(0, content_type.find(';'))};
  for (auto& c : name)
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  const auto is_in_name = [&](std::string_view part) { return name.find(part) != std::string::npos; };
  constexpr std::array<std::string_view, 8> formats{"json", "xml", "yaml",     "toml",
                                                    "csv",  "sql", "markdown", "javascript"};
  return name.starts_with("application/") && std::ranges::any_of(formats, is_in_name);
}

value_warning warning_about(const put_operation& put, warning_cause cause, const std::string& what) {
  return {cause, "the value of " + quoted_key(put.key) + " " + what};
}

review review_encoding(const put_operation& put, const value_source& source) {
  if (put.type == media_type::bytes || source.utf8_checked || is_utf8(put.value.view())) return std::nullopt;
  return warning_about(put, warning_cause::encoding,
                       "is not UTF-8, so search does not find its words; convert it, as with iconv -t UTF-8");
}

review review_bytes(const index_scope& scope, const put_operation& put, const value_source& source) {
  const auto value = put.value.view();
  if (!names_textual_format(source.content_type) || value.empty() || !is_utf8(value) ||
      value.find('\0') != std::string_view::npos)
    return std::nullopt;
  if (!scope.covers(put.key, media_type::text, 0) || is_untyped_record({put.key, value, put.type, {}}))
    return std::nullopt;
  return warning_about(put, warning_cause::media_type,
                       "is stored as bytes, which are not searched, because it was sent as " +
                           quoted_key(source.content_type) + "; send it as text/plain");
}

/// Which branch of a nested transaction will run is not known here, so both count.
void review_puts(const std::vector<operation>& operations, const put_reviewer& review_put,
                 write_warnings::branch& out) {
  for (const auto& op : operations) {
    if (const auto* nested = std::get_if<transaction>(&op)) {
      review_puts(nested->success, review_put, out);
      review_puts(nested->failure, review_put, out);
    }
    const auto* put = std::get_if<put_operation>(&op);
    auto warning = put ? review_put(*put) : std::nullopt;
    if (!warning) continue;
    ++out.counts[static_cast<std::size_t>(warning->cause)];
    if (out.texts.size() < write_warnings_max) out.texts.push_back(std::move(warning->text));
  }
}

void count_untold(write_warnings::branch& out) {
  const auto more =
      std::accumulate(out.counts.begin(), out.counts.end(), std::uint64_t{0}) - out.texts.size();
  if (more > 0) out.texts.push_back("values with further warnings in this write: " + std::to_string(more));
}

} // namespace

std::optional<value_warning> review_value(const index_scope& scope, const put_operation& put,
                                          const value_source& source) {
  const auto value = put.value.view();
  const bool is_bytes = put.type == media_type::bytes;
  if (scope.covers(put.key, is_bytes ? media_type::text : put.type, 0)) {
    if (auto warning = review_encoding(put, source)) return warning;
    if (!is_bytes && value.size() > scope.value_bytes_max)
      return warning_about(put, warning_cause::size,
                           "is not searched: it has " + std::to_string(value.size()) +
                               " bytes, and [search] value_bytes is " +
                               std::to_string(scope.value_bytes_max) + "; split it, or raise that setting");
  }
  return is_bytes ? review_bytes(scope, put, source) : std::nullopt;
}

std::shared_ptr<const write_warnings> review_write(const transaction& write, const put_reviewer& review_put) {
  write_warnings found;
  review_puts(write.success, review_put, found.success);
  if (!write.failure.empty()) review_puts(write.failure, review_put, found.failure);
  if (found.success.texts.empty() && found.failure.texts.empty()) return nullptr;
  count_untold(found.success);
  count_untold(found.failure);
  return std::make_shared<const write_warnings>(std::move(found));
}

} // namespace troupe::search
