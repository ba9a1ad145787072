#include "net/api/watch_text.hpp"

#include "net/json/text.hpp"

#include <algorithm>

namespace troupe::net {

revision_t watched_until(std::optional<revision_t> from, const watch_result& result) {
  const revision_t before{from && from->value > 0 ? from->value - 1 : 0};
  return std::max(before, result.revision);
}

std::string watch_events_text(const watch_view& view, const std::vector<revision_events>& events) {
  std::string text;
  for (auto& one : events) {
    append_field(text, "id: ", one.revision.value);
    text += "\ndata: ";
    const auto data = text.size();
    append_revision(text, view, one);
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
  append_field(text, "\nevent: progress\ndata: {\"revision\":", revision.value);
  return text + ",\"changes\":[]}\n\n";
}

std::string watch_compacted_text(revision_t revision) {
  std::string text;
  append_field(text, "event: compacted\ndata: {\"revision\":", revision.value);
  return text + "}\n\n";
}

} // namespace troupe::net
