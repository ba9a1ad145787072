#include "net/etcd/translation/watch_events.hpp"

#include "base/assert.hpp"

#include <algorithm>

namespace troupe::net::etcd {

namespace {

void fill_event(pb::Event& to, const key_event& from) {
  if (from.what == key_event::kind::put) {
    fill(*to.mutable_kv(), from.now);
  } else {
    to.set_type(pb::Event::DELETE);
    to.mutable_kv()->set_key(from.now.key);
    to.mutable_kv()->set_mod_revision(to_etcd(from.now.mod_revision));
  }
  if (from.before) fill(*to.mutable_prev_kv(), *from.before);
}

/// Calls use(event, its encoding) for each.
template <class Use>
void each_event(const std::string& encoded, Use use) {
  pb::WatchResponse all;
  const bool parsed = all.ParseFromString(encoded);
  TROUPE_ASSERT(parsed, "events are encoded by this node");
  pb::WatchResponse one;
  auto& current = *one.add_events();
  for (auto& event : *all.mutable_events()) {
    current.Swap(&event);
    use(current, one.SerializeAsString());
  }
}

} // namespace

std::string encode_events(const std::vector<revision_events>& events, event_kinds wanted) {
  pb::WatchResponse response;
  std::vector<const key_event*> ordered;
  for (const auto& revision : events) {
    ordered.clear();
    for (const auto& change : revision.changes)
      if (change.what == key_event::kind::put ? wanted.puts : wanted.deletes) ordered.push_back(&change);
    if (!std::ranges::is_sorted(ordered, {}, &key_event::position))
      std::ranges::stable_sort(ordered, {}, &key_event::position);
    for (const auto* change : ordered)
      fill_event(*response.add_events(), *change);
  }
  return response.SerializeAsString();
}

std::pair<std::string, std::string> split_events(const std::string& encoded, revision_t last) {
  std::pair<std::string, std::string> parts;
  each_event(encoded, [&](const pb::Event& event, const std::string& bytes) {
    (event.kv().mod_revision() <= to_etcd(last) ? parts.first : parts.second) += bytes;
  });
  return parts;
}

std::vector<std::string> fragment_events(const std::string& encoded, std::size_t bytes_max) {
  std::vector<std::string> parts;
  each_event(encoded, [&](const pb::Event&, const std::string& bytes) {
    if (parts.empty() || parts.back().size() + bytes.size() > bytes_max) parts.emplace_back();
    parts.back() += bytes;
  });
  return parts;
}

} // namespace troupe::net::etcd
