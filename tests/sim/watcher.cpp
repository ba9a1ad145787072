#include "tests/sim/watcher.hpp"

#include <algorithm>

namespace troupe::simulation {

namespace {

std::string describe(const std::vector<revision_events>& all) {
  std::string out;
  for (auto& events : all) {
    out += " " + std::to_string(events.revision.value) + ":";
    for (auto& e : events.changes)
      out += " " + e.now.key +
             (e.what == key_event::kind::put       ? " put"
              : e.what == key_event::kind::deleted ? " deleted"
                                                   : " expired");
  }
  return out.empty() ? " nothing" : out;
}

const std::vector<revision_events>& events_of(const watch_result& r) {
  static const std::vector<revision_events> none;
  return r.events ? *r.events : none;
}

} // namespace

watcher::watcher(surroundings& around, cluster& nodes, unsigned number)
    : around_(around), caller_(around, nodes, number), number_(number) {
  auto& random = around_.random;
  what_.start = random.pick(std::vector<std::string>{"", "", "r/", "r/1", "e/"});
  what_.end = what_.start == "r/1" ? std::string("r/1\0", 4) : prefix_end(what_.start);
  what_.previous = random.one_in(2);
  what_.values = !random.one_in(4);
  // Those who rest for long need changes that the nodes have no longer at hand.
  pause_ms_ = random.pick(std::vector<std::int64_t>{1, 100, 2'500});
}

void watcher::rest() {
  if (last_ && !std::exchange(retired_, true)) {
    caller_.stay_at(*last_);
    seen_ = around_.keys.compacted();
  }
  if (retired_ && seen_ && *seen_ >= around_.keys.revision()) {
    idle_ = true;
    return;
  }
  caller_.pause(retired_ ? 1 : pause_ms_, [this] { ask(); });
}

void watcher::ask() {
  if (!retired_ && around_.random.one_in(20)) seen_.reset(); // a new watch, from now on
  what_.from = seen_ ? std::optional{*seen_ + 1} : std::nullopt;
  what_.wait = !retired_ && !around_.random.one_in(4);
  const auto timeout = static_cast<std::uint32_t>(around_.random.between(200, 3'000));
  caller_.ask(what_, timeout, [this, told = around_.keys.told()](const answer* a) {
    auto* r = a ? std::get_if<watch_result>(&a->body) : nullptr;
    if (r)
      learn(*r, told);
    else if (a && !std::holds_alternative<refusal>(a->body))
      violated("an answer of another kind");
    else
      around_.reached("watch without an answer");
    if (r && r->code != watch_outcome::ok) return;
    if (seen_ && !retired_ && around_.random.one_in(8))
      count();
    else
      rest();
  });
}

void watcher::learn(const watch_result& r, revision_t told) {
  if (r.code == watch_outcome::bad_filter) return violated("there is no filter that could be wrong");
  if (r.revision > around_.keys.revision())
    return violated("revision " + std::to_string(r.revision.value) + " is yet to come");
  if (r.code == watch_outcome::compacted) return compacted(r);
  around_.reached(r.events ? "watch answered with changes" : "watch answered without changes");
  if (seen_)
    expect(*seen_ + 1, r);
  else
    begin(r, told);
  seen_ = r.revision;
}

/// The first answer. The watch begins behind everything that was told before it was sent.
void watcher::begin(const watch_result& r, revision_t told) {
  auto& events = events_of(r);
  const auto first = events.empty() ? r.revision + 1 : events.front().revision;
  if (first <= told)
    return violated("it begins at revision " + std::to_string(first.value) + ", but " +
                    std::to_string(told.value) + " was known before it was sent");
  expect(first, r);
}

void watcher::expect(revision_t from, const watch_result& r) {
  if (r.revision + 1 < from) return violated("it goes back to revision " + std::to_string(r.revision.value));
  auto expected = around_.keys.seen_by(what_, from, r.revision);
  if (events_of(r) != expected)
    violated("from revision " + std::to_string(from.value) + " to " + std::to_string(r.revision.value) +
             " it sees" + describe(events_of(r)) + "\n  instead of" + describe(expected));
}

void watcher::compacted(const watch_result& r) {
  around_.reached("watch too late: its changes are compacted");
  if (!seen_ || *seen_ >= around_.keys.compacted())
    return violated("nothing behind revision " + std::to_string(seen_ ? seen_->value : 0) + " is compacted");
  list(r.revision);
}

/// Reads the keys as they are at this revision, and goes on behind it.
void watcher::list(revision_t at) {
  range_query all{what_.start, what_.end, 100'000, 1u << 30, false, false, at};
  caller_.ask(read_request{all, consistency::linearizable}, 2'000, [this, at](const answer* a) {
    auto* r = a ? std::get_if<query_result>(&a->body) : nullptr;
    // Without an answer, the next watch is told again to begin with a list.
    if (r && r->code == query_outcome::ok) {
      if (r->items != around_.keys.values_of(what_, at))
        violated("a list of revision " + std::to_string(at.value) + " has other values");
      seen_ = at;
    }
    rest();
  });
}

/// Asks for a page and the number of its keys, at a revision that it has seen.
void watcher::count() {
  const auto at = *seen_ - around_.random.below(1 + std::min<std::size_t>(seen_->value, 30));
  range_query page{what_.start, what_.end, 1, 1u << 30, true, false, at};
  page.count = count_mode::with_items;
  caller_.ask(read_request{page, consistency::linearizable}, 2'000, [this, at](const answer* a) {
    auto* r = a ? std::get_if<query_result>(&a->body) : nullptr;
    if (r && r->code == query_outcome::ok) {
      around_.reached("keys counted at an older revision");
      if (r->count != around_.keys.values_of(what_, at).size())
        violated("the count of revision " + std::to_string(at.value) + " is wrong");
    }
    rest();
  });
}

void watcher::violated(const std::string& what) {
  around_.check.violated("watch " + std::to_string(number_) + " of \"" + what_.start + "\": " + what);
}

} // namespace troupe::simulation
