#include "net/etcd/translation/watch_events.hpp"

#include "base/assert.hpp"
#include "net/etcd/translation/key_value_field.hpp"

#include <algorithm>

namespace troupe::net::etcd {

namespace {

class event_encoder {
public:
  void append(std::string& out, const key_event& event) {
    now_.clear();
    before_.clear();
    const bool is_put = event.what == key_event::kind::put;
    if (is_put) {
      field_.append_head(now_, pb::Event::kKvFieldNumber, event.now);
    } else {
      deletion_.set_type(pb::Event::DELETE);
      deletion_.mutable_kv()->set_key(event.now.key);
      deletion_.mutable_kv()->set_mod_revision(to_etcd(event.now.mod_revision));
      deletion_.AppendToString(&now_);
    }
    if (event.before) field_.append_head(before_, pb::Event::kPrevKvFieldNumber, *event.before);
    const auto value = is_put ? event.now.value.view() : "";
    const auto former = event.before ? event.before->value.view() : "";
    append_field_head(out, pb::WatchResponse::kEventsFieldNumber,
                      now_.size() + value.size() + before_.size() + former.size());
    out.append(now_).append(value).append(before_).append(former);
  }

private:
  key_value_field field_;
  pb::Event deletion_;
  std::string now_; ///< up to the value, like the next
  std::string before_;
};

/// At least the size of the encoding.
std::size_t room_for_events(const std::vector<revision_events>& events) {
  constexpr std::size_t numbers_bytes = 64; // of a KeyValue, with all tags and lengths
  const auto room_for = [](const key_value& one) {
    return numbers_bytes + one.key.size() + one.value.size();
  };
  std::size_t bytes = 0;
  for (const auto& revision : events)
    for (const auto& change : revision.changes)
      bytes += room_for(change.now) + (change.before ? room_for(*change.before) : 0);
  return bytes;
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
  std::string out;
  if (wanted.puts) out.reserve(room_for_events(events));
  event_encoder encoder;
  std::vector<const key_event*> ordered;
  for (const auto& revision : events) {
    ordered.clear();
    for (const auto& change : revision.changes)
      if (change.what == key_event::kind::put ? wanted.puts : wanted.deletes) ordered.push_back(&change);
    if (!std::ranges::is_sorted(ordered, {}, &key_event::position))
      std::ranges::stable_sort(ordered, {}, &key_event::position);
    for (const auto* change : ordered)
      encoder.append(out, *change);
  }
  return out;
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
