#include "search/text/columns/keyword_table.hpp"
#include "search/documents/scalars.hpp"

#include <chrono>
#include <utility>

namespace troupe::search {

namespace {

/// Each keyword is searched for in its value.
constexpr std::size_t shared_value_bytes_max = std::size_t{8} * 1024;
static_assert(shared_value_bytes_max <= UINT16_MAX);
constexpr std::size_t blob_head_bytes = 8;

} // namespace

void keyword_table::place(keyword& k, blob bytes, std::size_t begin, std::size_t size) {
  const auto own_bytes = [&] {
    return k.is_shared() || k.bytes.empty() ? 0 : allocated_bytes(blob_head_bytes + k.size);
  };
  if (k.is_uuid()) push_tightly(free_uuids_, k.uuid_place());
  copied_bytes_ -= own_bytes();
  k.bytes = std::move(bytes);
  k.begin = static_cast<std::uint16_t>(begin);
  k.size = static_cast<std::uint16_t>(size);
  copied_bytes_ += own_bytes();
}

void keyword_table::copy(keyword& k, std::string_view text) {
  const auto uuid = uuids_.size() < INT32_MAX ? packed_uuid::of(text) : std::nullopt;
  if (!uuid) return place(k, blob{text}, 0, text.size());
  auto at = uuids_.size();
  if (!free_uuids_.empty()) {
    at = free_uuids_.back();
    free_uuids_.pop_back();
  }
  uuids_.grow_to(at + 1);
  uuids_[at] = uuid->bytes;
  const auto number = 2 * (at + 1) + (uuid->is_upper_case ? 1 : 0);
  place(k, {}, number >> 16, number % (1U << 16));
}

bool keyword_table::refer_to(keyword& k, std::string_view text, const blob& value) {
  if (text.empty() || value.is_handle() || value.size() > shared_value_bytes_max) return false;
  const auto known = offset_within(value.view(), text);
  const auto begin = known ? *known : value.view().find(text); // not found if JSON has escaped some of it
  if (begin == std::string_view::npos) return false;
  place(k, value, begin, text.size());
  return true;
}

std::optional<std::int64_t> keyword_table::second_of_text(std::string_view text) {
  return time_of_string(text).transform([](std::int64_t time) {
    return std::chrono::floor<std::chrono::seconds>(std::chrono::microseconds{time}).count();
  });
}

void keyword_table::note_second(term_id id, std::string_view text) {
  const auto second = second_of_text(text);
  const bool fits = second && std::in_range<std::uint32_t>(*second);
  if (fits) seconds_.grow_to(std::size_t{id} + 1);
  if (id < seconds_.size()) seconds_[id] = fits ? static_cast<std::uint32_t>(*second) : 0;
}

keyword_table::hashed keyword_table::prefetch(std::string_view text) const {
  const hashed one{text, hash_of_text(text)};
  by_text_.prefetch(one);
  return one;
}

term_id keyword_table::acquire(const hashed& wanted, const blob& value, const blob& replaced) {
  const auto text = wanted.text;
  if (free_.empty()) grow_in_order(by_text_);
  const auto id = *by_text_.lazy_emplace(wanted, [&](const auto& insert) {
    if (free_.empty()) {
      insert(static_cast<term_id>(keywords_.size()));
      keywords_.push_back({});
    } else {
      insert(free_.back());
      free_.pop_back();
    }
  });
  auto& k = keywords_[id];
  const bool is_new = k.facts++ == 0;
  if (is_new) note_second(id, text);
  if (!is_new && (!k.is_shared() || k.refers_to(value))) return id;
  // A keyword of several documents is copied, because it may outlive any one of them.
  const bool has_one_document = is_new || k.refers_to(replaced);
  if (!has_one_document || !refer_to(k, text, value)) copy(k, text);
  return id;
}

void keyword_table::release(term_id id) {
  auto& k = keywords_[id];
  if (--k.facts > 0) return;
  by_text_.erase(id);
  place(k, {}, 0, 0);
  push_tightly(free_, id);
}

void keyword_table::shrink() {
  if (by_text_.size() < by_text_.capacity() / 8) by_text_.rehash(0);
  if (free_uuids_.size() < uuids_.size()) return;
  uuids_.truncate(0);
  free_uuids_ = std::vector<std::uint32_t>{};
}

term_id keyword_table::find(std::string_view text) const {
  const auto found = by_text_.find(hashed{text, hash_of_text(text)});
  return found == by_text_.end() ? term_dictionary::none : *found;
}

void keyword_table::reserve(std::size_t keywords) {
  by_text_.reserve(keywords);
}

std::uint64_t keyword_table::memory_bytes() const {
  return keywords_.memory_bytes() + seconds_.memory_bytes() + by_text_.capacity() * (sizeof(term_id) + 1) +
         free_.capacity() * sizeof(term_id) + uuids_.memory_bytes() + capacity_bytes(free_uuids_) +
         copied_bytes_;
}

} // namespace troupe::search
