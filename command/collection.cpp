#include "command/collection.hpp"

#include "base/excess.hpp"
#include "base/utf8.hpp"
#include "command/access.hpp"
#include "command/key_ranges.hpp"
#include "command/limits.hpp"
#include "command/sort_text.hpp"

#include <algorithm>
#include <array>

namespace troupe {

namespace {

/// The stemmers of Snowball 2.2. Whether a command is valid must not depend on the library of a node.
constexpr std::array<std::string_view, 30> collection_languages{
    "none",    "arabic",     "armenian", "basque",    "catalan", "danish",     "dutch",      "english",
    "finnish", "french",     "german",   "greek",     "hindi",   "hungarian",  "indonesian", "irish",
    "italian", "lithuanian", "nepali",   "norwegian", "porter",  "portuguese", "romanian",   "russian",
    "serbian", "spanish",    "swedish",  "tamil",     "turkish", "yiddish"};

error wrong_setting(std::string_view setting, const std::string& why) {
  return {errc::invalid_argument, std::string{setting} + ": " + why};
}

result<void> check_field_name(std::string_view setting, std::string_view name) {
  if (name.empty() || !is_utf8(name)) return wrong_setting(setting, "a field needs a name, in UTF-8");
  if (name.size() > limits::collection_field_bytes_max)
    return wrong_setting(
        setting, describe_excess("the name of a field", name.size(), limits::collection_field_bytes_max));
  return {};
}

result<void> check_field_names(std::string_view setting, std::vector<std::string> names) {
  if (names.size() > limits::search_fields_max)
    return wrong_setting(setting,
                         describe_excess("the list", names.size(), limits::search_fields_max, "fields"));
  for (const auto& name : names)
    if (auto ok = check_field_name(setting, name); !ok) return ok;
  std::ranges::sort(names);
  if (const auto twice = std::ranges::adjacent_find(names); twice != names.end())
    return wrong_setting(setting, quoted_key(*twice) + " is given twice");
  return {};
}

result<void> check_searched_fields(const std::vector<std::string>& fields) {
  std::vector<std::string> names;
  for (const auto& field : fields) {
    auto read = read_weighted_field(field);
    const auto sign = field.rfind('^');
    const bool has_number = sign != std::string::npos && sign != 0 &&
                            field.find_first_not_of("0123456789.-", sign + 1) == std::string::npos;
    if (has_number && read.name == field)
      return wrong_setting("fields",
                           "the weight in " + quoted_key(field) + " has to be above 0 and at most 1000");
    names.push_back(std::move(read.name));
  }
  return check_field_names("fields", std::move(names));
}

result<void> check_language(const std::string& language) {
  if (language.empty() || std::ranges::count(collection_languages, language) > 0) return {};
  std::string known;
  for (const auto name : collection_languages)
    known.append(known.empty() ? "" : ", ").append(name);
  return wrong_setting("language", quoted_key(language) + " is not one of " + known);
}

result<void> check_synonyms(const std::vector<std::string>& rules) {
  if (rules.size() > limits::collection_synonyms_max)
    return wrong_setting("synonyms",
                         describe_excess("the list", rules.size(), limits::collection_synonyms_max, "rules"));
  for (const auto& rule : rules)
    if (!is_utf8(rule) || rule.find('\n') != std::string::npos)
      return wrong_setting("synonyms", "each rule is one line of UTF-8, such as \"tv, television\"");
  return {};
}

result<void> check_tie_break(const sort_key& key) {
  if (key.field.starts_with('@') && key.field != sort_by_revision)
    return wrong_setting("tie_break",
                         "the only field that starts with @ is " + std::string{sort_by_revision});
  return check_field_name("tie_break", key.field);
}

} // namespace

result<void> validate(const collection_change& change) {
  if (auto ok = validate_name(change.name, "a collection"); !ok || !change.settings) return ok;
  const auto& s = *change.settings;
  if (s.prefix.size() > limits::collection_prefix_bytes_max)
    return wrong_setting("prefix",
                         describe_excess("it", s.prefix.size(), limits::collection_prefix_bytes_max));
  if (const auto bytes = charge_of(s); bytes > limits::collection_bytes_max)
    return error{errc::invalid_argument,
                 describe_excess("the collection", bytes, limits::collection_bytes_max, "bytes of settings")};
  if (auto ok = check_searched_fields(s.fields); !ok) return ok;
  if (!s.embed && !s.embedded_fields.empty())
    return wrong_setting("embed", "either some fields are embedded, or nothing");
  if (auto ok = check_field_names("embed", s.embedded_fields); !ok) return ok;
  if (auto ok = check_language(s.language); !ok) return ok;
  if (auto ok = check_synonyms(s.synonyms); !ok) return ok;
  return s.tie_break ? check_tie_break(*s.tie_break) : result<void>{};
}

std::string describe(const collection_change& change) {
  if (!change.settings) return "remove collection " + change.name;
  const auto& s = *change.settings;
  return "put collection " + change.name +
         " prefix=" + quoted_key(s.prefix, limits::collection_prefix_bytes_max) +
         (s.index ? " index=true" : " index=false") + (s.embeds() ? " embed=true" : " embed=false");
}

std::size_t charge_of(const collection_settings& s) {
  auto bytes = s.prefix.size() + s.language.size() + (s.tie_break ? s.tie_break->field.size() : 0);
  for (const auto* texts : {&s.fields, &s.embedded_fields, &s.synonyms})
    for (const auto& text : *texts)
      bytes += text.size() + sizeof(std::uint32_t);
  return bytes;
}

result<sort_key> read_tie_break(std::string_view text) {
  search_request read;
  if (const auto why = read_sort(text, read); !why.empty()) return wrong_setting("tie_break", why);
  const auto keys = sort_keys_of(read);
  if (keys.size() != 1) return wrong_setting("tie_break", "it is one field, as in popularity:desc");
  return keys.front();
}

std::string tie_break_text(const sort_key& key) {
  const std::string direction = key.descending ? ":desc" : ":asc";
  if (const auto read = read_tie_break(key.field + direction); read && *read == key)
    return key.field + direction;
  std::string quoted = "\"";
  for (const char c : key.field)
    quoted.append(c == '"' || c == '\\' ? 1 : 0, '\\').push_back(c);
  return quoted + '"' + direction;
}

double collection_status::progress() const {
  constexpr double nearly_done = 0.99;
  if (ready) return 1;
  return documents == 0 ? 0
                        : std::min(static_cast<double>(built) / static_cast<double>(documents), nearly_done);
}

} // namespace troupe
