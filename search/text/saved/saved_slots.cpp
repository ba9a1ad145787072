// Saving and loading the slot table and the short texts.

#include "search/text/saved/saved_stream.hpp"
#include "search/text/short_texts.hpp"

namespace troupe::search {

std::span<const std::uint8_t> slot_table::whole_record(slot_t s) const {
  const auto& p = pages_[s / page_slots];
  const auto next = (s + 1) % page_slots;
  return {record(s), p.records.data() + (next == 0 || s + 1 == end_ ? p.records.size() : p.record_at[next])};
}

void slot_table::write(index_writer& out, slot_t end) const {
  for (slot_t s = 0; s < end; ++s) {
    const auto bytes = live(s) ? whole_record(s) : std::span<const std::uint8_t>{};
    out.number(length(s));
    out.number(bytes.size());
    out.bytes(bytes.data(), bytes.size());
    out.may_pause();
  }
}

void slot_table::read(index_reader& in, slot_t end) {
  while (end_ < end && !in.failed()) {
    const auto words = static_cast<std::uint32_t>(in.number(UINT32_MAX));
    const auto bytes = in.text();
    append(0, words, {reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size()});
  }
}

void short_texts::write(index_writer& out, const slot_table& slots) const {
  const auto texts = live_texts(slots);
  out.number(texts.size());
  out.number(texts.encoded_bytes());
  text before = 0;
  texts.each_from(0, [&](text t) {
    out.number(t - std::exchange(before, t));
    out.may_pause();
    return true;
  });
}

void short_texts::read(index_reader& in, const slot_table& slots, slot_t end) {
  const auto count = in.count(1);
  sorted_.reserve(in.number(in.count_max(1)));
  while (sorted_.size() < count && !in.failed()) {
    const auto t = sorted_.back() + in.number(UINT64_MAX - sorted_.back());
    in.require((t > sorted_.back() || sorted_.size() == 0) && slots.from_stored(static_cast<slot_t>(t)) < end,
               "a short text cannot be there");
    sorted_.push_back(t);
    in.pacing().spend(10);
  }
}

} // namespace troupe::search
