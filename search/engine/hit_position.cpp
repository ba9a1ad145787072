#include "search/engine/hit_position.hpp"

#include "base/checksum.hpp"
#include "command/check_search.hpp"
#include "command/limits.hpp"
#include "command/search_archive.hpp"
#include "search/engine/moved_hits.hpp"
#include "search/text/field_values.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>

#include <algorithm>
#include <utility>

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

/// The order of the children does not count, since it may depend on how frequent their words are.
std::uint32_t mark_of(const query_node& n) {
  std::uint32_t children = 0;
  for (const auto& child : n.children)
    children += mark_of(child);
  return crc32c(
      absl::StrCat(std::to_underlying(n.tag), " ", children, " ", n.text, " ", absl::StrJoin(n.terms, " ")));
}

/// Other values decide whether typed words are corrected, and whether partial matches count. If that changes,
/// values that stay as they are may no longer match.
std::uint32_t mark_of_words(std::span<const search_plan> plans) {
  std::uint32_t sum = 0;
  for (const auto& p : plans)
    if (p.request.syntax == search_syntax::plain && !browses(p.request) && p.query.tree)
      sum += mark_of(*p.query.tree);
  return sum;
}

const std::string& collation_of(const search_plan& p) {
  return p.request.collation.empty() && p.index.of ? p.index.of->settings.collation : p.request.collation;
}

void choose_numeric_fields(std::span<search_plan> plans) {
  std::optional<field_values> values;
  for (auto& p : plans)
    for (const auto& key : p.order.keys) {
      // A collation with this keyword orders digits in its own way, as for versions: "1.9" before "1.10".
      if (key.field.starts_with('@') || collation_of(p).contains("-kn")) continue;
      if (!values) values = visible_values(plans);
      if (values->has_only_numerals(key.field)) p.order.numeric_fields.push_back(key.field);
    }
}

/// The mark of a position is that of its order plus a bit for each key that is sorted by number.
constexpr std::uint32_t numeric_bits_end = 2U << limits::sort_keys_max;

std::uint32_t numeric_bits_of(const planned_order& order) {
  std::uint32_t bits = 0;
  for (std::size_t i = 0; i < order.keys.size(); ++i)
    bits |= order.strings_of(order.keys[i]).numerals_are_numbers ? 1U << i : 0;
  return bits;
}

} // namespace

std::optional<search_result> prepare_pages(const search_request& request, std::span<search_plan> plans) {
  if (!request.after) choose_numeric_fields(plans);
  if (!request.paged || !is_resumable(request)) return std::nullopt;
  // With different tie-breaks, hits of several engines would have no order in common.
  const bool have_same_keys =
      std::ranges::all_of(plans, [&](const auto& p) { return p.order.keys == plans.front().order.keys; });
  for (auto& p : plans) {
    if (!have_same_keys) p.order.keys = p.order.asked;
    if (p.order.keys.empty()) p.order.keys.push_back({std::string{sort_by_score}, true});
  }
  const auto mark = mark_of(plans.front().order) + mark_of_words(plans);
  std::optional<hit_position> after;
  if (request.after) {
    auto read = decode<hit_position>(request.after->position, "position");
    if (!read || read->order_mark - mark >= numeric_bits_end ||
        read->values.size() != plans.front().order.keys.size())
      return failed_search(search_outcome::cursor_gone,
                           "the order of the results has changed, or what their words stand for");
    after = *std::move(read);
  }
  for (auto& p : plans) {
    for (std::size_t i = 0; after && i < p.order.keys.size(); ++i)
      if (((after->order_mark - mark) >> i & 1) != 0) p.order.numeric_fields.push_back(p.order.keys[i].field);
    p.order.mark = mark + numeric_bits_of(p.order);
    p.order.after = after;
  }
  return check_moves(plans);
}

std::string position_of(const ranked_hit& hit) {
  const auto& p = *hit.plan;
  hit_position place{p.order.mark.value(), hit.pin, hit.order_values,
                     std::string{p.index.docs.at(hit.doc).key}};
  place.values.resize(p.order.keys.size()); // a pinned hit may have none
  return encode(place);
}

} // namespace troupe::search
