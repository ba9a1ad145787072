#include "net/api/watch_text.hpp"

#include "net/api/common.hpp"
#include "net/api/documents.hpp"
#include "net/json/text.hpp"

#include <algorithm>

namespace troupe::net {

namespace {

std::string_view name_of(key_event::kind what) {
  switch (what) {
  case key_event::kind::deleted: return "delete";
  case key_event::kind::expired: return "expire";
  case key_event::kind::put: break;
  }
  return "put";
}

std::string_view name_of(key_event::match matching) {
  switch (matching) {
  case key_event::match::begins: return "begins";
  case key_event::match::changes: return "changes";
  case key_event::match::ends: return "ends";
  case key_event::match::none: break;
  }
  return {};
}

void append_change(std::string& out, const watch_view& view, const key_event& change) {
  out += "{\"kind\":\"";
  out += name_of(change.what);
  out += '"';
  if (change.what == key_event::kind::put) {
    const auto brace = out.size();
    api::append_envelope(out, change.now, !view.values);
    out[brace] = ','; // its members belong to this object
    out.pop_back();
  } else {
    out += ",\"key\":";
    append_json_bytes(out, change.now.key);
  }
  if (view.previous) {
    out += ",\"previous\":";
    if (change.before)
      api::append_envelope(out, *change.before, !view.values);
    else
      out += "null";
  }
  if (const auto match = name_of(change.matching); !match.empty()) {
    out += ",\"match\":\"";
    out += match;
    out += '"';
  }
  out += '}';
}

} // namespace

revision_t watched_until(std::optional<revision_t> from, const watch_result& result) {
  const revision_t before{from && from->value > 0 ? from->value - 1 : 0};
  return std::max(before, result.revision);
}

void append_revision(std::string& out, const watch_view& view, const revision_events& events) {
  append_field(out, "{\"revision\":", events.revision.value);
  out += ",\"changes\":[";
  for (auto& change : events.changes) {
    if (&change != &events.changes.front()) out += ',';
    append_change(out, view, change);
  }
  out += "]}";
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

std::string revision_document(const watch_request& asked, const revision_events& events) {
  std::string document;
  append_revision(document, watch_view{asked}, events);
  return document;
}

std::string change_document(const watch_request& asked, revision_t revision, const key_event& change) {
  std::string document;
  append_field(document, "{\"revision\":", revision.value);
  const auto brace = document.size();
  append_change(document, watch_view{asked}, change);
  document[brace] = ','; // its members belong to this object
  return document;
}

} // namespace troupe::net
