#include "command/collection.hpp"

#include "base/excess.hpp"
#include "base/utf8.hpp"
#include "command/access.hpp"
#include "command/key_ranges.hpp"
#include "command/limits.hpp"
#include "command/ranking_options.hpp"
#include "command/sort_text.hpp"

#include <algorithm>
#include <array>
#include <utility>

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

result<void> check_rule(const query_rule& rule, std::string_view prefix) {
  if (rule.query.empty() || !is_utf8(rule.query) || rule.query.size() > limits::search_query_bytes_max)
    return wrong_setting("rules",
                         "each needs a query of at most 8 KiB of UTF-8; * is a search without words");
  const auto of_rule = "the rule for " + quoted_key(rule.query);
  if (rule.pin.empty() && rule.hide.empty())
    return wrong_setting("rules", of_rule + " needs keys to pin or to hide");
  for (const auto* keys : {&rule.pin, &rule.hide}) {
    if (keys->size() > limits::rule_keys_max)
      return wrong_setting("rules", describe_excess(of_rule, keys->size(), limits::rule_keys_max, "keys"));
    for (const auto& key : *keys)
      if (!key.starts_with(prefix))
        return wrong_setting("rules", of_rule + " has the key " + quoted_key(key) +
                                          ", which does not begin with " + quoted_key(prefix));
  }
  return {};
}

/// `prefix` is the one that the keys of rules must have.
result<void> check_level_16_settings(const collection_settings& s, std::string_view prefix) {
  for (const auto& [name, fields] : {std::pair{"geo", &s.geo}, {"html", &s.html}, {"infix", &s.infix}})
    if (auto ok = check_field_names(name, *fields); !ok) return ok;
  const auto name_of = [](const std::string& field) { return read_weighted_field(field).name; };
  for (const auto& field : s.infix)
    if (!s.fields.empty() && std::ranges::count(s.fields, field, name_of) == 0)
      return wrong_setting("infix", quoted_key(field) + " is not searched; add it to fields");
  if (const auto why = problem_of_boosts(s.boosts); !why.empty()) return wrong_setting("boost", why);
  if (const auto why = problem_of_collation(s.collation); !why.empty())
    return wrong_setting("collation", why);
  if (s.rules.size() > limits::collection_rules_max)
    return wrong_setting("rules",
                         describe_excess("the list", s.rules.size(), limits::collection_rules_max, "rules"));
  for (const auto& rule : s.rules)
    if (auto ok = check_rule(rule, prefix); !ok) return ok;
  return {};
}

template <auto... Members>
void copy_settings(const collection_settings& from, collection_settings& to) {
  ((to.*Members = from.*Members), ...);
}

struct named_setting {
  std::string_view name;
  void (*copy)(const collection_settings& from, collection_settings& to);
};

/// The place of a setting is its bit in a setting_set, and so a part of the encoding.
constexpr auto named_settings = [] {
  using s = collection_settings;
  return std::to_array<named_setting>({{"prefix", copy_settings<&s::prefix>},
                                       {"index", copy_settings<&s::index>},
                                       {"fields", copy_settings<&s::fields>},
                                       {"embed", copy_settings<&s::embed, &s::embedded_fields>},
                                       {"language", copy_settings<&s::language>},
                                       {"synonyms", copy_settings<&s::synonyms>},
                                       {"tie_break", copy_settings<&s::tie_break>},
                                       {"geo", copy_settings<&s::geo>},
                                       {"html", copy_settings<&s::html>},
                                       {"infix", copy_settings<&s::infix>},
                                       {"boost", copy_settings<&s::boosts>},
                                       {"rules", copy_settings<&s::rules>},
                                       {"collation", copy_settings<&s::collation>},
                                       {"html_text", copy_settings<&s::html_text>}});
}();
static_assert(all_settings + 1 == 1U << named_settings.size());

} // namespace

setting_set setting_named(std::string_view name) {
  const auto place = std::ranges::find(named_settings, name, &named_setting::name) - named_settings.begin();
  return 1U << place & all_settings;
}

std::vector<std::string> setting_names() {
  std::vector<std::string> names;
  names.reserve(named_settings.size());
  for (const auto& one : named_settings)
    names.emplace_back(one.name);
  return names;
}

void fill_kept_settings(collection_change& change, const collection_settings* present) {
  const auto kept = std::exchange(change.kept, 0);
  if (!change.settings || present == nullptr) return;
  for (const auto& one : named_settings)
    if ((kept & setting_named(one.name)) != 0) one.copy(*present, *change.settings);
  auto& model = change.settings->model;
  if ((kept & metric_setting) != 0 && model && model->clients_make_vectors() && present->model &&
      present->model->clients_make_vectors())
    model->metric = present->model->metric;
}

definition_tag tag_of(const collection_settings& settings, feature_level level) {
  const auto& s = settings;
  tag_builder print{level};
  const auto tie_break = s.tie_break ? tie_break_text(*s.tie_break) : "";
  print.strings(std::array<std::string_view, 4>{s.prefix, s.language, tie_break, s.collation});
  for (const auto* list : {&s.fields, &s.embedded_fields, &s.synonyms, &s.geo, &s.html, &s.infix, &s.boosts})
    print.strings(*list);
  for (const bool flag : {s.index, s.embed, s.html_text, s.model.has_value()})
    print.number(flag ? 1 : 0);
  if (s.model) {
    print.bytes(s.model->alias);
    print.number(s.model->dimension);
    print.number(static_cast<std::uint64_t>(s.model->metric));
  }
  for (const auto& rule : s.rules) {
    print.bytes(rule.query);
    print.number(rule.contains ? 1 : 0);
    print.strings(rule.pin);
    print.strings(rule.hide);
  }
  return print.tag();
}

bool needs_level_16(const collection_settings& s) {
  return !(s.geo.empty() && s.html.empty() && s.infix.empty() && s.boosts.empty() && s.rules.empty() &&
           s.collation.empty());
}

result<void> validate(const collection_change& change) {
  if (auto ok = validate_name(change.name, "a collection"); !ok || !change.settings) return ok;
  if (change.kept > (all_settings | metric_setting))
    return error{errc::invalid_argument, "an unknown setting is to be kept"};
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
  const bool keeps_prefix = (change.kept & setting_named("prefix")) != 0;
  if (auto ok = check_level_16_settings(s, keeps_prefix ? "" : s.prefix); !ok) return ok;
  if (const auto& m = s.model) {
    if (auto ok = validate_model(*m); !ok)
      return wrong_setting(m->alias.empty() ? "client_vectors" : "model", ok.error().detail);
    if (m->alias.empty() && *m != embedding_model{} && *m != client_vectors(m->dimension, m->metric))
      return wrong_setting("model", "it needs the name of a table in [embedding.models]");
  }
  if (s.html_text && !s.fields.empty() && !(s.embed && s.embedded_fields.empty()))
    return wrong_setting(
        "html_text",
        "it is for whole text values, which fields and embed leave out; name fields with HTML in html");
  return s.tie_break ? check_tie_break(*s.tie_break) : result<void>{};
}

std::string describe(const collection_change& change) {
  std::string more = change.drop_vectors ? " drop_vectors=true" : "";
  if (change.expose_keys) more += " expose_keys=true";
  if (!change.settings) return "remove collection " + change.name + more;
  const auto& s = *change.settings;
  if (s.model)
    more += s.model->clients_make_vectors() ? " client_vectors=" + std::to_string(s.model->dimension)
                                            : " model=" + s.model->alias;
  return "put collection " + change.name +
         " prefix=" + quoted_key(s.prefix, limits::collection_prefix_bytes_max) +
         (s.index ? " index=true" : " index=false") + (s.embeds() ? " embed=true" : " embed=false") + more;
}

std::size_t charge_of(const collection_settings& s) {
  auto bytes = s.prefix.size() + s.language.size() + (s.tie_break ? s.tie_break->field.size() : 0);
  const auto add = [&](std::initializer_list<const std::vector<std::string>*> lists) {
    for (const auto* texts : lists)
      for (const auto& text : *texts)
        bytes += text.size() + sizeof(std::uint32_t);
  };
  add({&s.fields, &s.embedded_fields, &s.synonyms, &s.geo, &s.html, &s.infix, &s.boosts});
  bytes += s.collation.size();
  for (const auto& rule : s.rules) {
    bytes += rule.query.size() + 4 * sizeof(std::uint32_t);
    add({&rule.pin, &rule.hide});
  }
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
