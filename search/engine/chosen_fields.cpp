#include "search/engine/chosen_fields.hpp"

#include <algorithm>

namespace troupe::search {

extracted extract(const document& d, std::span<const std::string> fields) {
  auto content = extract(d);
  if (!fields.empty())
    std::erase_if(content.texts, [&](const text_part& part) {
      return std::ranges::find(fields, part.field) == fields.end();
    });
  return content;
}

std::string embeddable_text(const document& d, std::span<const std::string> fields) {
  if (fields.empty()) return embeddable_text(d);
  const auto content = extract(d);
  std::string out;
  for (const auto& field : fields)
    for (const auto& part : content.texts)
      if (!part.is_number && part.field == field) out.append(out.empty() ? "" : ". ").append(part.text);
  return out;
}

} // namespace troupe::search
