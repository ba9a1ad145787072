#include "net/json/watch_documents.hpp"

#include "net/json/documents.hpp"
#include "net/json/text.hpp"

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
    append_envelope(out, change.now, !view.values);
    out[brace] = ','; // its members belong to this object
    out.pop_back();
  } else {
    out += ",\"key\":";
    append_json_bytes(out, change.now.key);
  }
  if (view.previous) {
    out += ",\"previous\":";
    if (change.before)
      append_envelope(out, *change.before, !view.values);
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

void append_revision(std::string& out, const watch_view& view, const revision_events& events) {
  append_field(out, "{\"revision\":", events.revision.value);
  out += ",\"changes\":[";
  for (auto& change : events.changes) {
    if (&change != &events.changes.front()) out += ',';
    append_change(out, view, change);
  }
  out += "]}";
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
