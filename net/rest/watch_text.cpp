#include "net/rest/watch_text.hpp"

#include "formats/json/documents.hpp"
#include "net/rest/answer_renderer.hpp"

#include <algorithm>

namespace troupe::net {

std::string watch_events_text(const watch_view& view, const std::vector<revision_events>& events) {
  std::string text;
  for (auto& one : events) {
    append_field(text, "id: ", one.revision.value);
    text += "\ndata: ";
    const auto data = text.size();
    append_json_object(text, [&](json_writer& out) { add_events(out, view, one); });
    // A line end would end the data. JSON has them only between tokens, where a blank means the same.
    std::replace_if(
        text.begin() + static_cast<std::ptrdiff_t>(data), text.end(),
        [](char c) { return c == '\n' || c == '\r'; }, ' ');
    text += "\n\n";
  }
  return text;
}

std::string watch_mark_text(revision_t revision) {
  std::string text;
  append_field(text, "id: ", revision.value);
  return text + "\nevent: progress\ndata: " + revision_document({}, {revision, {}}) + "\n\n";
}

std::string watch_end_text(const answer_body& why) {
  const auto* refused = std::get_if<refusal>(&why);
  if (refused && (refused->kind == refusal_kind::unauthenticated || refused->kind == refusal_kind::forbidden))
    return "event: denied\ndata: " + std::string{api::render_refusal(*refused).body.view()} + "\n";
  const auto* result = std::get_if<watch_result>(&why);
  if (!result || result->code != watch_outcome::compacted) return {};
  const auto data = json_object([&](json_writer& out) { out.add("revision", result->revision.value); });
  return "event: compacted\ndata: " + data + "\n\n";
}

} // namespace troupe::net
