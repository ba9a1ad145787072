// The groups of search_request::distinct.

#include "search/text/columns/counted_keys.hpp"

namespace troupe::search {

namespace {

/// Returns the value if it is a whole number below `end`, and otherwise `end`.
std::uint32_t small_number(double number, std::uint32_t end) {
  if (!(number >= 0 && number < end)) return end;
  const auto whole = static_cast<std::uint32_t>(number);
  return key_of_fact(static_cast<double>(whole)) == key_of_fact(number) ? whole : end;
}
std::uint32_t small_number(std::uint32_t keyword, std::uint32_t end) {
  return std::min(keyword, end);
}
std::uint32_t small_number(std::uint8_t boolean, std::uint32_t end) {
  return std::min<std::uint32_t>(boolean, end);
}
std::uint32_t small_number(json_number /*large*/, std::uint32_t end) {
  return end;
}

/// Numbers the groups of one index after the other.
class group_numbering {
public:
  group_numbering(std::span<const counted_slots> all, pace pacing, std::string_view field)
      : all_(all), pacing_(pacing), field_(all, pacing, field), values_(pacing) {}

  /// Returns the group of each slot of the index at this place, by its place among the counted ones.
  std::vector<std::uint32_t> groups_of(std::size_t place) {
    const auto& table = all_[place].index->slots();
    among_ = all_[place].among;
    groups_ = filled(among_->places(), 0, pacing_);
    without_value_ = static_cast<std::uint32_t>(all_[place].among->count());
    if (const auto* c = field_.column(place)) {
      const auto is_least_number = [&](slot_t s, json_number large) {
        pacing_.spend(50);
        const auto others = c->numbers.of_slot(table, s);
        return others.empty() || large < json_number{others.front()};
      };
      const auto always = [](auto...) { return true; };
      add(place, c->large_numbers, is_least_number);
      add(place, c->numbers, always);
      add(place, c->booleans, always);
      add(place, c->keywords, always);
      field_.each_long_string(place, [&](slot_t s, counted_key key, const std::string& /*text*/) {
        if (group_at(s) == 0) join(s, group_of(key));
      });
    }
    if (without_value_ > 0)
      all_[place].among->each([&](slot_t s) {
        pacing_.spend(2);
        if (group_at(s) == 0) group_at(s) = ++count_;
      });
    return std::move(groups_);
  }

  std::uint32_t count() const { return count_; }

private:
  std::uint32_t& group_at(slot_t s) { return groups_[among_->place_of(s)]; }

  /// A document joins the group of its first value for which decides(slot, value) holds.
  template <class T, class Decides>
  void add(std::size_t place, const column_of<T>& column, Decides decides) {
    if (column.slots.empty()) return;
    // Ids and the numbers of keywords are mostly small, and an array is many times faster than a hash table.
    const auto small_end = field_.is_plain() ? without_value_ : 0;
    auto by_small_value = filled(small_end, 0, pacing_);
    each_among(column, all_[place].index->slots(), pacing_, *all_[place].among, 50, [&](slot_t s, T v) {
      if (group_at(s) != 0 || !decides(s, v)) return;
      const auto small = small_number(v, small_end);
      join(s, small < small_end ? by_small_value[small] : group_of(key_of(place, v)));
    });
  }

  template <class T>
  counted_key key_of(std::size_t place, T fact) {
    if constexpr (std::same_as<T, term_id>)
      if (!field_.is_plain()) return field_.key_of(place, fact, [](counted_key) { return true; });
    return key_of_fact(fact);
  }

  std::uint32_t& group_of(counted_key key) {
    const auto number = values_.of(key);
    if (number == by_value_.size()) by_value_.push_back(0);
    return by_value_[number];
  }

  /// `group` is 0 if this is its first document.
  void join(slot_t s, std::uint32_t& group) {
    --without_value_;
    count_ += group == 0 ? 1 : 0;
    group_at(s) = group = group == 0 ? count_ : group;
  }

  std::span<const counted_slots> all_;
  pace pacing_;
  counted_field field_;
  key_numbers values_;
  std::vector<std::uint32_t> by_value_; ///< the group for each number of `values_`
  std::uint32_t count_ = 0;
  // Of the present index.
  const slot_set* among_ = nullptr;
  std::vector<std::uint32_t> groups_;
  std::uint32_t without_value_ = 0;
};

} // namespace

std::vector<slot_groups> slot_groups::of_all(std::span<const counted_slots> all, pace pacing,
                                             std::string_view field) {
  group_numbering numbering{all, pacing, field};
  std::vector<slot_groups> out(all.size());
  for (std::size_t place = 0; place < all.size(); ++place) {
    out[place].among_ = *all[place].among;
    out[place].groups_ = numbering.groups_of(place);
  }
  for (auto& one : out)
    one.count_ = numbering.count();
  return out;
}

} // namespace troupe::search
