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
    bytes += sizeof h + h.key.size() + h.value.size() + h.vectors.size() + h.position.size() +
             h.passages.size() * sizeof(search_passage) + cost(h.group_hits);
  return bytes;
}

} // namespace

std::uint64_t kept_results::drawn(std::uint64_t place) const {
  fingerprint print;
  print.number(seed_);
  print.number(place);
  return print.value();
}

std::uint64_t kept_results::add(entry e, std::int64_t now_ms, std::size_t room) {
  const auto number = drawn(++last_);
  e.expiry = {now_ms, keep_ms};
  bytes_.add(e.party, number, std::max(entry_bytes_min, cost(e.hits) + list_bytes(e.request)));
  entries_.emplace(number, std::move(e));
  while (bytes_.weight() > room) {
    const auto oldest = bytes_.oldest_of_greediest().value();
    if (oldest == number) break; // The client is about to get a cursor to it.
    bytes_.remove(oldest);
    entries_.erase(oldest);
  }
  return number;
}

kept_results::entry* kept_results::find(std::uint64_t number, std::int64_t now_ms) {
  auto found = entries_.find(number);
  if (found == entries_.end()) return nullptr;
  bytes_.touch(number);
  found->second.expiry = {now_ms, keep_ms};
  return &found->second;
}

const kept_results::entry* kept_results::ending_at(const search_request& page, party_id party) const {
  const auto& start = page.after.value();
  for (const auto& [number, one] : entries_)
    if (one.indexed == start.revision && one.total == start.total && one.party == party && one.is_cut() &&
        one.hits.back().position == start.position && one.request.filter == page.filter)
      return &one;
  return nullptr;
}

void kept_results::expire(std::int64_t now_ms) {
  erase_values_if(entries_, [&](auto& one) {
    bool over = one.second.expiry.passed(now_ms);
    if (over) bytes_.remove(one.first);
    return over;
  });
}

std::string kept_results::name_of(std::uint64_t number) const {
  return std::to_string(drawn(0)) + "-" + std::to_string(number);
}

std::string kept_results::cursor(std::uint64_t number, std::uint32_t next) const {
  return name_of(number) + "-" + std::to_string(next);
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
  if (at != end || numbers[0] != drawn(0) || numbers[2] > limits::search_results_max) return std::nullopt;
  return place{numbers[1], static_cast<std::uint32_t>(numbers[2])};
}

} // namespace troupe
