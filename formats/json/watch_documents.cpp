#include "formats/json/watch_documents.hpp"

#include "formats/json/documents.hpp"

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

void add_change(json_writer& out, const watch_view& view, const key_event& change) {
  out.add("kind", name_of(change.what));
  if (change.what == key_event::kind::put)
    add_item(out, change.now, !view.values);
  else
    out.add("key", json_bytes{change.now.key});
  if (view.previous && !change.before) out.add("previous", nullptr);
  if (view.previous && change.before)
    out.member("previous").object([&] { add_item(out, *change.before, !view.values); });
  if (const auto match = name_of(change.matching); !match.empty()) out.add("match", match);
}

} // namespace

void add_events(json_writer& out, const watch_view& view, const revision_events& events) {
  out.add("revision", events.revision.value);
  out.objects("changes", events.changes, [&](auto& change) { add_change(out, view, change); });
}

std::string revision_document(const watch_request& asked, const revision_events& events) {
  return json_object([&](json_writer& out) { add_events(out, watch_view{asked}, events); });
}

std::string change_document(const watch_request& asked, revision_t revision, const key_event& change) {
  return json_object(
      [&](json_writer& out) { add_change(out.add("revision", revision.value), watch_view{asked}, change); });
}

} // namespace troupe::net
