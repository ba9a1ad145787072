#include "formats/import/check.hpp"

#include "command/codec.hpp"
#include "formats/import/suggestions.hpp"

#include <absl/container/flat_hash_map.h>
#include <absl/hash/hash.h>

#include <algorithm>
#include <array>
#include <deque>

namespace troupe::importer {

namespace {

/// Counts mistakes of one kind, and describes the first.
class mistake_list {
public:
  bool wants_more() const { return count_ < described_max; }
  void add(const std::string& what) {
    if (wants_more()) text_ += (count_ == 0 ? "" : "; ") + what;
    ++count_;
  }
  std::uint64_t count() const { return count_; }
  std::string text() const {
    return count_ > described_max ? text_ + "; and " + std::to_string(count_ - described_max) + " more"
                                  : text_;
  }

private:
  static constexpr std::uint64_t described_max = 10;
  std::uint64_t count_ = 0;
  std::string text_;
};

/// Keeps 8 bytes for each key. If two hashes are equal, a second pass compares the keys themselves.
class key_check {
public:
  explicit key_check(std::optional<std::string> field) : field_(std::move(field)) {}

  void add(const item& one) {
    if (one.key().empty()) return empty_.add(to_string(one.where));
    if (field_) hashes_.push_back(hash_of(one));
  }

  result<void> verdict(source& from, const std::vector<std::string>& unique_fields) {
    if (auto compared = find_duplicates(from); !compared) return compared;
    std::string why;
    if (empty_.count() > 0) why += "the key is empty in " + empty_.text() + ". ";
    if (repeated_.count() > 0)
      why += counted(repeated_.count(), "duplicate key") + ": " + repeated_.text() + ". ";
    if (why.empty()) return {};
    if (!field_) return refusal(why + "Every line needs one");
    return refusal(why + "Keys come from " + in_quotes(*field_) +
                   "; correct them, choose another column with " +
                   (unique_fields.empty() ? "--key-field" : flag_with("--key-field", unique_fields.front())) +
                   ", or add --row-numbers");
  }

private:
  static std::size_t hash_of(const item& one) { return absl::HashOf(one.key()); }

  bool has_equal_hash(const item& one) const {
    const auto first = std::lower_bound(hashes_.begin(), hashes_.end(), hash_of(one));
    return hashes_.end() - first > 1 && first[0] == first[1];
  }

  result<void> find_duplicates(source& from) {
    std::sort(hashes_.begin(), hashes_.end());
    if (std::adjacent_find(hashes_.begin(), hashes_.end()) == hashes_.end()) return {};
    if (auto rewound = from.rewind(); !rewound) return rewound;
    absl::flat_hash_map<std::string, place> seen;
    for (item one;;) {
      const auto more = from.next(one);
      if (!more) return more.error();
      if (!*more) return {};
      if (one.key().empty() || !has_equal_hash(one)) continue;
      const auto [first, is_new] = seen.try_emplace(one.key(), one.where);
      if (is_new) continue;
      repeated_.add(repeated_.wants_more() ? in_quotes(one.key()) + " in " + to_string(first->second) +
                                                 " and " + to_string(one.where)
                                           : "");
    }
  }

  std::optional<std::string> field_;
  std::deque<std::size_t> hashes_;
  mistake_list empty_;
  mistake_list repeated_;
};

/// Keeps the largest item by each of the sizes that a cluster limits.
class size_records {
public:
  void add(const item& one, std::uint64_t number) {
    std::size_t bytes = 0;
    for (const auto& operation : one.operations)
      bytes += encoded_size(operation);
    const std::array sizes{one.key().size(), one.put() ? one.put()->value.size() : 0, bytes};
    for (std::size_t i = 0; i < sizes.size(); ++i)
      if (sizes[i] > records_[i].size) records_[i] = {sizes[i], number, one};
  }

  /// In the order of the input.
  std::vector<item> items() && {
    std::ranges::sort(records_, {}, &record::number);
    std::vector<item> distinct;
    for (std::uint64_t last = 0; auto& one : records_)
      if (std::exchange(last, one.number) != one.number) distinct.push_back(std::move(one.holder));
    return distinct;
  }

private:
  struct record {
    std::size_t size = 0;
    std::uint64_t number = 0; ///< from 1 on
    item holder;
  };
  std::array<record, 3> records_;
};

} // namespace

result<checked_input> check_items(source& from, const progress_sink& progress, const item_check& also,
                                  bool preview) {
  if (auto rewound = from.rewind(); !rewound) return rewound.error();
  checked_input checked;
  key_check keys{from.about().key_field};
  size_records sizes;
  const auto& about = from.about();
  const auto is_point = [](const auto& one) { return one.second == column_type::point; };
  point_finder points;
  list_finder lists{about.columns};
  key_finder other_keys;
  for (item one;; progress(from.position(), from.size())) {
    const auto more = from.next(one);
    if (!more) return more.error();
    if (!*more) break;
    keys.add(one);
    if (also && !one.key().empty())
      if (auto fits = also(one); !fits) return fits.error();
    const bool sampled = checked.items < point_finder::records_max;
    if (about.record_count > 0 && (sampled || preview) && !one.object().empty()) {
      const auto record = members_of(one.object());
      if (sampled) points.add(record);
      if (sampled && preview) lists.add(record);
      if (preview) other_keys.add(record);
    }
    sizes.add(one, ++checked.items);
    if (checked.first_items.size() < checked_input::first_items_max) checked.first_items.push_back(one);
  }
  checked.unique_fields = other_keys.unique_fields();
  const auto& unique = checked.unique_fields;
  if (auto distinct = keys.verdict(from, unique); !distinct) return distinct.error();
  checked.largest = std::move(sizes).items();
  if (!about.key_field && !unique.empty() && is_named_like_key(unique.front()))
    checked.suggestions.push_back(
        {"--key-field", unique.front(), "Use " + in_quotes(unique.front()) + " as the key"});
  if (preview)
    for (const auto& some : {about.suggestions, lists.suggestions()})
      std::ranges::copy(some, std::back_inserter(checked.suggestions));
  if (std::ranges::none_of(about.columns, is_point))
    std::ranges::copy(points.suggestions(preview), std::back_inserter(checked.suggestions));
  return checked;
}

} // namespace troupe::importer
