#include "actors/search/kept_results.hpp"

#include "command/limits.hpp"
#include "command/several_searches.hpp"

#include <algorithm>
#include <array>
#include <charconv>

namespace troupe {

namespace {

std::size_t cost(const std::vector<search_hit>& hits) {
  std::size_t bytes = 0;
  for (auto& h : hits)
    bytes += sizeof h + h.key.size() + h.value.size() + h.vectors.size() +
             h.passages.size() * sizeof(search_passage) + cost(h.group_hits);
  return bytes;
}

} // namespace

void kept_results::use(entry& e, std::int64_t now_ms) {
  e.used = ++uses_;
  e.expiry = {now_ms, keep_ms};
}

std::uint64_t kept_results::add(entry e, std::int64_t now_ms, std::size_t room) {
  use(e, now_ms);
  e.bytes = 256 + cost(e.hits) + list_bytes(e.request);
  bytes_ += e.bytes;
  entries_.emplace(++last_, std::move(e));
  // The newest entry stays, however large: the client is about to get a cursor to it.
  while (entries_.size() > 1 && (entries_.size() > entries_max || bytes_ > room))
    drop_oldest();
  return last_;
}

void kept_results::drop_oldest() {
  auto newest = std::prev(entries_.end());
  auto oldest = std::min_element(entries_.begin(), newest,
                                 [](auto& a, auto& b) { return a.second.used < b.second.used; });
  bytes_ -= oldest->second.bytes;
  entries_.erase(oldest);
}

kept_results::entry* kept_results::find(std::uint64_t number, std::int64_t now_ms) {
  auto found = entries_.find(number);
  if (found == entries_.end()) return nullptr;
  use(found->second, now_ms);
  return &found->second;
}

void kept_results::expire(std::int64_t now_ms) {
  erase_values_if(entries_, [&](auto& one) {
    bool over = one.second.expiry.passed(now_ms);
    if (over) bytes_ -= one.second.bytes;
    return over;
  });
}

std::string kept_results::cursor(std::uint64_t number, std::uint32_t next) const {
  return std::to_string(incarnation_) + "-" + std::to_string(number) + "-" + std::to_string(next);
}

std::optional<kept_results::place> kept_results::parse(std::string_view cursor) const {
  std::array<std::uint64_t, 3> numbers{};
  auto* at = cursor.data();
  auto* end = cursor.data() + cursor.size();
  for (std::size_t i = 0; i < numbers.size(); ++i) {
    if (i > 0) {
      if (at == end || *at != '-') return std::nullopt;
      ++at;
    }
    auto [next, why] = std::from_chars(at, end, numbers[i]);
    if (why != std::errc{}) return std::nullopt;
    at = next;
  }
  if (at != end || numbers[0] != incarnation_ || numbers[2] > limits::search_results_max) return std::nullopt;
  return place{numbers[1], static_cast<std::uint32_t>(numbers[2])};
}

} // namespace troupe
