#pragma once

// The encoding of watches, and of what reads say about the expiry of keys (command/command_archive.hpp).

#include "base/archive.hpp"
#include "command/limits.hpp"
#include "command/query.hpp"
#include "command/watch.hpp"

namespace troupe {

constexpr bool is_valid(key_event::kind v) {
  return v <= key_event::kind::expired;
}
constexpr bool is_valid(key_event::match v) {
  return v <= key_event::match::ends;
}
constexpr bool is_valid(watch_outcome v) {
  return v <= watch_outcome::bad_filter;
}

template <class Archive>
void serialize(Archive& ar, item_end& v, unsigned) {
  ar& v.item;
  ar& v.left_ms;
  ar& v.lease;
}
template <class Archive>
void serialize(Archive& ar, lease_status& v, unsigned) {
  ar& v.id;
  ar& v.ttl_ms;
  ar& v.keys;
  ar& v.left_ms;
}
template <class Archive>
void serialize(Archive& ar, watch_request& v, unsigned) {
  ar& v.start;
  ar& v.end;
  ar& v.from;
  ar& v.filter;
  ar& v.wait;
  ar& v.values;
  ar& v.previous;
}
template <class Archive>
void serialize(Archive& ar, key_event& v, unsigned) {
  ar& v.what;
  ar& v.matching;
  ar& v.now;
  ar& v.before;
  ar& v.position;
}
template <class Archive>
void serialize(Archive& ar, revision_events& v, unsigned) {
  ar& v.revision;
  ar& v.changes;
}
template <class Archive>
void serialize(Archive& ar, watch_result& v, unsigned) {
  ar& v.code;
  ar& v.revision;
  ar& v.detail;
  std::vector<revision_events> events;
  if constexpr (Archive::is_loading::value) {
    ar& events;
    if (!events.empty()) v.events = std::make_shared<const std::vector<revision_events>>(std::move(events));
  } else {
    ar&(v.events ? *v.events : events);
  }
}
} // namespace troupe
