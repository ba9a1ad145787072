#include "search/engine/chosen_fields.hpp"

#include "search/documents/points.hpp"
#include "search/words/html_text.hpp"

#include <algorithm>

namespace troupe::search {

std::vector<std::string> html_fields(const collection_settings& settings) {
  auto names = settings.html;
  if (settings.html_text) names.emplace_back();
  std::ranges::sort(names);
  return names;
}

std::vector<std::string> searched_names(const collection_settings& settings) {
  std::vector<std::string> names;
  names.reserve(settings.fields.size());
  for (const auto& field : settings.fields)
    names.push_back(read_weighted_field(field).name);
  std::ranges::sort(names);
  return names;
}

std::vector<std::string> infix_names(const collection_settings& settings) {
  auto names = settings.fields.empty() ? settings.infix : std::vector<std::string>{};
  std::ranges::sort(names);
  return names;
}

extracted extract(const document& d, std::span<const std::string> fields, std::span<const std::string> html,
                  std::span<const std::string> geo, std::span<const std::string> infix) {
  auto content = extract_with_codes(d, fields.empty() ? infix : fields);
  if (!content.facts.empty()) add_points(d.value, geo, content.facts);
  if (content.is_unreadable)
    content.facts.push_back(
        {unreadable_field, field_fact::type::boolean, content.texts.empty() ? 1.0 : 0.0, {}});
  if (!fields.empty())
    std::erase_if(content.texts, [&](const text_part& part) {
      return std::ranges::find(fields, part.field.view()) == fields.end();
    });
  if (html.empty()) return content;
  for (auto& part : content.texts)
    if (std::ranges::find(html, part.field.view()) != html.end()) part.text = text_of_html(part.text);
  std::erase_if(content.texts, [](const text_part& part) { return part.text.empty(); });
  return content;
}

std::string embeddable_text(const document& d, std::span<const std::string> fields,
                            std::span<const std::string> html) {
  if (fields.empty() && html.empty()) return embeddable_text(d);
  std::string out;
  for (const auto& part : embeddable_parts(d, fields, html))
    out.append(out.empty() ? "" : embedded_separator).append(part.text);
  return out;
}

std::vector<text_part> embeddable_parts(const document& d, std::span<const std::string> fields,
                                        std::span<const std::string> html) {
  // Stored passages are offsets into the embedded text, so a text value stays one text unless fields are
  // chosen.
  auto read = d;
  read.may_be_json = d.may_be_json && (d.type != media_type::text || !fields.empty());
  const auto content = extract(read);
  std::vector<text_part> out;
  for (std::size_t i = 0; i < std::max<std::size_t>(fields.size(), 1); ++i)
    for (const auto& part : content.texts) {
      if (part.is_number || (!fields.empty() && part.field != fields[i])) continue;
      // Stored passages are offsets into this text, so it keeps the rules with which it was first embedded.
      const auto rules = part.field.empty() ? html_rules::boundaries : html_rules::plain;
      auto text =
          std::ranges::count(html, part.field.view()) > 0 ? text_of_html(part.text, rules) : part.text;
      if (!text.empty()) out.push_back({part.field, std::move(text)});
    }
  return out;
}

std::optional<std::string> text_to_embed(const index_scope& scope, const collection_table& collections,
                                         std::string_view key, std::string_view value, media_type type,
                                         feature_level level) {
  if (!scope.covers(key, type, value.size()) || is_kubernetes_secret(key, value)) return std::nullopt;
  const bool embeds_all = level >= levels::whole_embeddings;
  constexpr std::size_t former_default = 1 << 20; // of [search] value_bytes
  if (!embeds_all && scope.value_bytes_max == index_scope{}.value_bytes_max && value.size() > former_default)
    return std::nullopt;
  const auto policy = collections.policy_of(key);
  if (!policy.text_may_leave()) return std::nullopt;
  const auto& analysis = policy.analysis();
  auto text = embeddable_text({key, value, type, {}, {}, embeds_all && scope.json_values},
                              analysis.embedded_fields, html_fields(analysis));
  if (text.empty()) return std::nullopt;
  return text;
}

} // namespace troupe::search
