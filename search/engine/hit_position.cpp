#include "search/engine/hit_position.hpp"

#include "base/checksum.hpp"
#include "command/check_search.hpp"
#include "command/search_archive.hpp"

#include <algorithm>

namespace troupe::search {

constexpr bool is_valid(sort_value::kind v) {
  return v <= sort_value::kind::none;
}

template <class Archive>
void serialize(Archive& ar, sort_value& v, unsigned) {
  ar& v.tag;
  serialize_finite(ar, v.number.nearest);
  ar& v.number.beyond;
  ar& v.text;
}

template <class Archive>
void serialize(Archive& ar, hit_position& v, unsigned) {
  ar& v.order_mark;
  ar& v.pin;
  ar& v.values;
  ar& v.key;
}

namespace {

std::uint32_t mark_of(const planned_order& order) {
  // The key of a sample changes with the language, and with the version of its rules.
  const auto alphabet = order.alphabet ? order.alphabet->key_of("aAäåñøçßchı9 10") : std::string{};
  return crc32c(encode(order.keys) + alphabet);
}

} // namespace

std::optional<search_result> prepare_pages(const search_request& request, std::span<search_plan> plans) {
  if (!request.paged || !is_resumable(request)) return std::nullopt;
  // With different tie-breaks, hits of several engines would have no order in common.
  const bool have_same_keys =
      std::ranges::all_of(plans, [&](const auto& p) { return p.order.keys == plans.front().order.keys; });
  for (auto& p : plans) {
    if (!have_same_keys) p.order.keys = p.order.asked;
    if (p.order.keys.empty()) p.order.keys.push_back({std::string{sort_by_score}, true});
  }
  const auto mark = mark_of(plans.front().order);
  std::optional<hit_position> after;
  if (request.after) {
    auto read = decode<hit_position>(request.after->position, "position");
    if (!read || read->order_mark != mark || read->values.size() != plans.front().order.keys.size())
      return failed_search(search_outcome::cursor_gone, "the order of the results has changed");
    after = *std::move(read);
  }
  for (auto& p : plans) {
    p.order.mark = mark;
    p.order.after = after;
  }
  return std::nullopt;
}

std::string position_of(const ranked_hit& hit) {
  const auto& p = *hit.plan;
  hit_position place{p.order.mark.value(), hit.pin, hit.order_values,
                     std::string{p.index.docs.at(hit.doc).key}};
  place.values.resize(p.order.keys.size()); // a pinned hit may have none
  return encode(place);
}

} // namespace troupe::search
