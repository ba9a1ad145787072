#include "search/text/columns/fact_filter.hpp"

#include "search/documents/times.hpp"
#include "search/text/columns/fact_comparison.hpp"
#include "search/text/columns/sort_value.hpp"

#include <cmath>
#include <set>

namespace troupe::search {

namespace {

using node_type = query_node::type;
using sign = query_node::comparison;

/// What it takes to reach a fact that is not beside the last one.
constexpr std::uint64_t work_of_candidate = 8;
constexpr std::uint64_t work_of_tested_slot = 20;
/// An ordered index pays if at most one in so many facts matches.
constexpr std::size_t selective_share = 16;

bool is_time(const query_node* n) {
  return n->tag == node_type::time;
}

/// Returns whether the node can be equal to the string that is spelt as its value.
bool is_string(const query_node& n) {
  return n.tag == node_type::keyword || !n.text.empty();
}

/// Returns whether the node may hold for a string that is too long to be a keyword, and has to read it for
/// that.
bool reads_long_strings(const query_node* n) {
  const bool is_ordered = n->op != sign::equal && n->op != sign::not_equal;
  return n->text.size() > keyword_bytes_max || (is_ordered && n->tag == node_type::keyword);
}

template <class Fits>
auto one_by_one(pace pacing, std::size_t work, Fits fits) {
  return [pacing, work, fits](auto chunk) mutable {
    pacing.spend(work * chunk.size());
    return bits_where(chunk, fits);
  };
}

constexpr auto every_fact = [](auto chunk) { return all_bits(chunk.size()); };

} // namespace

/// Reads columns in one way, and collects the slots of the chosen facts.
class fact_filter::reading {
public:
  reading(const fact_filter& filter, way how, const slot_set* slots, order_requests* requests)
      : among(slots), found(filter.table_.end()), of_(filter), how_(how), requests_(requests) {}

  /// choose(chunk) returns a set bit for each value that matches.
  template <class T, class Choose>
  void insert(const column_of<T>& column, Choose choose) {
    if (column.slots.empty()) return;
    const auto* use = use_of<T>();
    std::size_t read = 0;
    std::size_t chosen = 0;
    const auto counting = [&](std::span<const T> chunk) {
      const std::uint64_t bits = choose(chunk);
      read += chunk.size();
      if (bits != 0) chosen += bit_count(bits);
      return bits;
    };
    const bool looks_up = how_ == way::lookup && use != nullptr && use->covered > 0;
    if (looks_up)
      insert_chosen_at(column, of_.table_, of_.pacing_, insert_certain(column.slots, *use), found, counting);
    if (how_ == way::test)
      insert_chosen_at(column, of_.table_, of_.pacing_,
                       positions_among(column, of_.table_, of_.pacing_, *among), found, counting);
    else
      insert_chosen(column, of_.table_, of_.pacing_, found, counting, looks_up ? use->covered : 0);
    const auto facts_min = of_.columns_.source().ordered_facts_min;
    if (requests_ != nullptr && use != nullptr && use->order && use->covered == 0 &&
        column.slots.size() >= facts_min && read >= facts_min / 32 && chosen <= read / selective_share)
      requests_->insert(*use->order);
  }

  const slot_set* among;
  slot_set found;

private:
  template <class T>
  const column_use* use_of() const {
    using enum order_name::type;
    if constexpr (std::same_as<T, double>) return &of_.uses_[static_cast<std::size_t>(numbers)];
    if constexpr (std::same_as<T, json_number>) return &of_.uses_[static_cast<std::size_t>(large_numbers)];
    if constexpr (std::same_as<T, term_id>) return &of_.uses_[static_cast<std::size_t>(keywords)];
    return nullptr;
  }
  /// Inserts the candidates whose values need not be read, and returns the positions of the others.
  std::vector<std::uint32_t> insert_certain(const fact_slots& slots, const column_use& use) {
    std::vector<std::uint32_t> doubtful;
    std::vector<slot_t> certain;
    certain.reserve(use.candidates);
    for (const auto& [keys, entries] : use.found) {
      of_.pacing_.spend(6 * entries.size());
      for (const auto one : entries)
        if (const auto at = value_order::position_of(one);
            of_.is_certain(*use.order, keys, value_order::key_of(one)))
          certain.push_back(of_.table_.from_stored(slots[at]));
        else
          doubtful.push_back(at);
    }
    found.insert(certain);
    return doubtful;
  }

  const fact_filter& of_;
  way how_;
  order_requests* requests_;
};

fact_filter::fact_filter(const field_columns& columns, const slot_table& table, pace pacing, field_number f,
                         kind what, nodes parts)
    : columns_(columns), table_(table), pacing_(pacing), field_(f), what_(what), parts_(std::move(parts)),
      column_(columns.find(f)) {
  if (!column_) return;
  plan_column(order_name::type::numbers, column_->numbers.slots.size());
  plan_column(order_name::type::large_numbers, column_->large_numbers.slots.size());
  plan_column(order_name::type::keywords, column_->keywords.slots.size());
  const auto is_boolean = [](const query_node* n) { return n->tag == node_type::boolean; };
  const bool reads_all = what == kind::exists || is_inequality();
  if (reads_all || std::ranges::any_of(parts_, is_boolean)) other_facts_ += column_->booleans.slots.size();
  if (reads_all || std::ranges::any_of(parts_, reads_long_strings))
    other_facts_ += column_->long_strings.slots.size();
}

void fact_filter::plan_column(order_name::type of, std::size_t facts) {
  auto& use = uses_.at(static_cast<std::size_t>(of));
  use.facts = facts;
  if (facts == 0 || what_ == kind::exists) return;
  const order_name name{field_, of, std::ranges::any_of(parts_, is_time)};
  const bool has_strings = of == order_name::type::keywords;
  if (has_strings && (name.by_time || (what_ == kind::compare && parts_[0]->op != sign::equal)))
    use.work_of_8_facts = 800;
  else if (name.by_time || what_ == kind::list || of == order_name::type::large_numbers)
    use.work_of_8_facts = 40;
  if (is_inequality() || (name.by_time && !std::ranges::all_of(parts_, is_time))) return;
  const auto keys = wanted_keys(name);
  if (!keys) return;
  if (keys->empty()) use.facts = 0;
  use.order = name;
  const auto* order = columns_.orders().find(name);
  if (order == nullptr || keys->empty()) return;
  use.covered = order->covered();
  for (const auto range : *keys) {
    pacing_.spend(2'000);
    for (const auto entries : order->find(range)) {
      use.found.push_back({range, entries});
      use.candidates += entries.size();
    }
  }
}

bool fact_filter::is_certain(const order_name& name, value_order::key_range keys,
                             value_order::key key) const {
  if (keys.least < key && key < keys.most) return true;
  if (name.by_time || name.of == order_name::type::large_numbers) return false;
  if (name.of == order_name::type::keywords) return true;
  return what_ == kind::compare && parts_.size() == 1 && parts_[0]->op == sign::equal &&
         parts_[0]->number.beyond == 0 && value_order::is_of_one_number(key);
}

std::optional<std::vector<value_order::key_range>> fact_filter::wanted_keys(const order_name& name) const {
  const bool by_spelling = name.of == order_name::type::keywords && !name.by_time;
  const auto key_of = name.by_time ? value_order::key_of_time : value_order::key_of_number;
  std::vector<value_order::key_range> ranges;
  value_order::key_range common{0, UINT32_MAX};
  for (const auto* n : parts_) {
    if (by_spelling && n->op != sign::equal) return std::nullopt;
    const auto key = by_spelling ? columns_.find_keyword(n->text) : key_of(n->number.nearest);
    const bool can_match = by_spelling ? is_string(*n) && key != term_dictionary::none
                                       : n->tag == node_type::number || is_time(n);
    if (!can_match && what_ == kind::compare) return ranges;
    if (can_match && what_ == kind::list) ranges.push_back({key, key});
    if (n->op != sign::less && n->op != sign::less_equal) common.least = std::max(common.least, key);
    if (n->op != sign::greater && n->op != sign::greater_equal) common.most = std::min(common.most, key);
  }
  if (what_ == kind::compare && common.least <= common.most) ranges.push_back(common);
  // Values of a list with the same key would name their candidates again and again.
  std::ranges::sort(ranges, {}, &value_order::key_range::least);
  const auto is_same = [](auto a, auto b) { return a.least == b.least; };
  ranges.erase(std::unique(ranges.begin(), ranges.end(), is_same), ranges.end());
  return ranges;
}

std::uint64_t fact_filter::estimate() const {
  std::uint64_t facts = other_facts_;
  for (const auto& use : uses_)
    facts += use.candidates + use.facts - use.covered;
  return facts;
}

std::uint64_t fact_filter::cost(way how, std::uint64_t slots) const {
  std::uint64_t work =
      how == way::test ? std::min<std::uint64_t>(other_facts_, slots) * work_of_tested_slot : other_facts_;
  for (const auto& use : uses_) {
    if (use.facts == 0) continue;
    const auto reached = how == way::test ? slots : how == way::lookup ? use.candidates : 0;
    const auto scanned = how == way::test ? 0 : use.facts - (how == way::lookup ? use.covered : 0);
    work += reached * (how == way::test ? work_of_tested_slot : work_of_candidate) +
            (reached + scanned) * use.work_of_8_facts / 8;
  }
  return work;
}

slot_set fact_filter::matches(way how, const slot_set* among, order_requests* requests) const {
  reading read{*this, how, among, requests};
  if (estimate() == 0) return std::move(read.found);
  if (what_ == kind::exists) {
    column_->each([&](const auto& facts) { read.insert(facts, every_fact); });
  } else if (what_ == kind::list) {
    insert_listed(read);
  } else {
    insert_compared(read, std::nullopt);
    if (is_inequality() && (column_->may_repeat() || parts_[0]->text.size() > keyword_bytes_max)) {
      reading equal{*this, how, among, nullptr};
      insert_compared(equal, sign::equal);
      read.found.subtract(equal.found);
    }
  }
  if (among != nullptr && how != way::test) read.found.intersect(*among);
  pacing_.spend(4 * read.found.elements());
  return std::move(read.found);
}

void fact_filter::insert_compared(reading& read, std::optional<sign> instead) const {
  std::vector<fact_comparison> all;
  for (const auto* one : parts_)
    all.emplace_back(*one, instead.value_or(one->op), columns_.keywords(), pacing_);
  const auto insert = [&](const auto& facts, auto takes_them) {
    if (!std::ranges::all_of(all, takes_them)) return;
    read.insert(facts, [&](auto chunk) {
      auto bits = all.front().bits(chunk);
      for (auto& other : std::span{all}.subspan(1))
        if (bits != 0) bits &= other.bits(chunk);
      return bits;
    });
  };
  insert(column_->numbers, &fact_comparison::takes_numbers);
  insert(column_->large_numbers, &fact_comparison::takes_numbers);
  insert(column_->booleans, &fact_comparison::takes_booleans);
  insert(column_->keywords, &fact_comparison::takes_keywords);
  if (std::ranges::all_of(all, &fact_comparison::takes_long_strings))
    read.insert(column_->long_strings, every_fact);
  if (parts_.size() == 1 && instead.value_or(parts_[0]->op) == sign::equal) insert_long_equals(read);
  if (parts_[0]->op == sign::equal || is_inequality() || !std::ranges::all_of(parts_, reads_long_strings))
    return;
  insert_long(read, [&](std::string_view text) {
    return std::ranges::all_of(all, [&](const fact_comparison& one) { return one.holds_for_string(text); });
  });
}

void fact_filter::insert_listed(reading& read) const {
  absl::flat_hash_set<term_id> strings;
  absl::flat_hash_set<double> numbers;
  std::set<json_number> large_numbers;
  std::set<std::uint8_t> booleans;
  std::set<std::string, std::less<>> times;
  absl::flat_hash_set<double> unix_times;
  for (const auto* one : parts_) {
    pacing_.spend(100);
    if (one->tag == node_type::number && one->number.beyond == 0) numbers.insert(one->number.nearest);
    if (one->tag == node_type::number && one->number.beyond != 0) large_numbers.insert(one->number);
    if (one->tag == node_type::boolean) booleans.insert(static_cast<std::uint8_t>(one->number != 0));
    if (is_time(one)) {
      times.insert(value_of_string(one->text).text);
      unix_times.insert(one->number.nearest);
    } else if (is_string(*one)) {
      strings.insert(columns_.find_keyword(one->text));
    }
  }
  strings.erase(term_id{term_dictionary::none});
  const auto insert = [&](const auto& facts, const auto& wanted) {
    if (!wanted.empty())
      read.insert(facts, one_by_one(pacing_, 5, [&](auto v) { return wanted.contains(v); }));
  };
  insert(column_->keywords, strings);
  insert(column_->numbers, numbers);
  insert(column_->large_numbers, large_numbers);
  insert(column_->booleans, booleans);
  insert_long_equals(read);
  if (times.empty()) return;
  std::string scratch;
  const auto is_listed = [&](term_id v) {
    return times.contains(sortable_text(columns_.keyword(v).view(), scratch));
  };
  read.insert(column_->keywords, one_by_one(pacing_, 200, is_listed));
  const auto is_listed_time = [&](json_number v) { return unix_times.contains(microseconds_of(v.nearest)); };
  read.insert(column_->numbers, one_by_one(pacing_, 10, is_listed_time));
  read.insert(column_->large_numbers, one_by_one(pacing_, 10, is_listed_time));
}

void fact_filter::insert_long_equals(reading& read) const {
  std::set<std::string_view> wanted;
  for (const auto* one : parts_)
    if (one->text.size() > keyword_bytes_max) wanted.insert(one->text);
  if (!wanted.empty()) insert_long(read, [&](std::string_view text) { return wanted.contains(text); });
}

void fact_filter::insert_long(reading& read, const std::function<bool(std::string_view)>& fits) const {
  any_among(column_->long_strings, table_, pacing_, read.among, [&](slot_t s, auto /*value*/) {
    for (const auto& text : columns_.long_strings_of(table_, pacing_, s, parts_.back()->field))
      if (fits(text)) read.found.insert(s);
    return false;
  });
}

} // namespace troupe::search
