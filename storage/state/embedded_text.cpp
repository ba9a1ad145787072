#include "storage/state/embedded_text.hpp"

#include "base/json_cursor.hpp"

#include <algorithm>
#include <optional>
#include <vector>

namespace troupe::storage {

namespace {

/// Collects the strings of a JSON value by field. A field is the path of member names, joined with dots.
class embedded_strings {
public:
  /// For each field its strings, each after its length. Nothing for what is no JSON.
  static std::optional<std::vector<std::string>>
  of(std::string_view json, std::span<const std::string> fields, feature_level level) {
    embedded_strings reader{json, fields, level};
    reader.read(depth_max);
    if (!reader.in_.finish()) return std::nullopt;
    return std::move(reader.found_);
  }

private:
  /// What lies deeper is compared by its bytes. Below levels::whole_embeddings it is not embedded.
  static constexpr std::size_t depth_max = 64;

  embedded_strings(std::string_view json, std::span<const std::string> fields, feature_level level)
      : in_(json), fields_(fields), level_(level), found_(std::max<std::size_t>(fields.size(), 1)) {}

  void read(std::size_t depth_left) {
    in_.blanks();
    if (const bool is_object = in_.sees('{'); depth_left > 0 && (is_object || in_.sees('['))) {
      in_.elements([&, outer = path_.size()] {
        if (is_object) {
          const auto name = in_.name();
          if (in_.failed()) return false;
          path_.append(".").append(unescaped(name));
        }
        read(depth_left - 1);
        path_.resize(outer);
        return true;
      });
    } else if (const auto passed = in_.value(); !in_.failed() && passed.starts_with('"')) {
      add(passed);
    } else if (level_ >= levels::whole_embeddings && (passed.starts_with('{') || passed.starts_with('['))) {
      found_.front().append(passed);
    }
    in_.blanks();
  }

  void add(std::string_view quoted) {
    const auto field = std::string_view{path_}.substr(path_.empty() ? 0 : 1);
    const auto place = static_cast<std::size_t>(std::ranges::find(fields_, field) - fields_.begin());
    if (place == found_.size()) return;
    if (const auto text = unescaped(quoted); !text.empty())
      found_[place].append(std::to_string(text.size())).append(":").append(text);
  }

  json_cursor in_;
  std::span<const std::string> fields_;
  feature_level level_;
  std::vector<std::string> found_;
  std::string path_; ///< with a dot before each name
};

} // namespace

bool same_embedded_text(std::string_view a, std::string_view b, std::span<const std::string> fields,
                        feature_level level) {
  if (a == b) return true;
  const auto strings = embedded_strings::of(a, fields, level);
  return strings && strings == embedded_strings::of(b, fields, level);
}

} // namespace troupe::storage
