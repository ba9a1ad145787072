#pragma once

// All watches of a node, and the newest events, from which most are answered. Pure but for the addresses of
// the callers: it is given events, and says which it needs.

#include "actors/messages/watch_hub_messages.hpp"
#include "actors/watch/group_filters.hpp"
#include "actors/watch/watch_counts.hpp"
#include "actors/watch/watch_groups.hpp"
#include "base/fair_shares.hpp"
#include "storage/state/change.hpp"

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <vector>

namespace troupe {

struct watch_limits {
  /// Long polls whose callers have left count too. The party with the most loses some first.
  std::size_t watches_max = 131'072;
  /// Events that are kept for watchers between two requests, with their values.
  std::size_t recent_bytes_max = 64u << 20;
  /// Estimated memory of all groups: their keys and filters. A group counts for the party that has made it,
  /// and the greediest party loses groups first.
  std::size_t group_bytes_max = 256u << 20;
  /// Recent events that are read for one watch before it is the turn of others. An answer ends after the
  /// revision that reaches it.
  std::size_t step_bytes = 1u << 20;
  /// The values of one revision in an answer. A watcher that would get more is told to read the keys instead.
  std::size_t revision_bytes_max = 64u << 20;
  /// Each group has its own copy of the events that it sees. After copies of so many bytes, further groups
  /// wait for a later step, and kept pages are dropped.
  std::size_t copy_bytes_max = 64u << 20;
  /// The recent events are forgotten when nobody has watched for this time, and so is a group.
  std::int64_t idle_ms = 10'000;
};

/// A watch that waits for events.
struct waiting_watch {
  answer_sink_actor sink;
  std::uint64_t id = 0;
  revision_t from; ///< the first revision that was not looked at yet
  deadline due;
  bool wait = true;
  principal caller = {};
  bool without_leader = false; ///< as in local_options
  party_id party = {};
};

/// Watches that want to see the same.
struct watch_group {
  const watch_selection* what = nullptr;

  /// An answer that further watches at the same place get too.
  struct page {
    revision_t from;
    watch_result answer;
  };
  static constexpr std::size_t pages_max = 8;

  std::optional<group_filter> filter;
  std::optional<search::query_node> token_filter;
  std::size_t watches = 0;            ///< that are not answered yet
  std::vector<waiting_watch> waiting; ///< they have seen everything up to the newest event
  std::deque<page> pages;             ///< the newest last
  std::int64_t used_ms = 0;
  std::vector<revision_events> matched; ///< while new events are distributed
  revision_t known_after; ///< up to here the recent events may lack its keys, which nobody watched then

  /// Groups by the time at which the table has to look at them next.
  using agenda = std::multimap<std::int64_t, watch_group*>;
  agenda::iterator next_look;
};

class watch_table {
public:
  using answer_function = std::function<void(const waiting_watch&, watch_result)>;

  watch_table(watch_limits limits, search::text_settings filters, answer_function answer)
      : limits_(limits), filters_(std::move(filters), ranges_), answer_(std::move(answer)) {}

  /// Answers the watch at once or later. False: a limit is reached, and it will not. Precondition: its `from`
  /// is known.
  [[nodiscard]] bool add(const routed_watch& w, party_id party = {});
  std::size_t size() const { return counts_.total(); }
  /// How many values it has analysed for filters.
  std::uint64_t analysed() const { return filters_.analysed(); }

  /// The revision after which new events are wanted; none: nobody needs them.
  std::optional<revision_t> new_events_wanted() const { return position_; }
  /// The keys whose new events are wanted; null: all. When it changes, events that were requested for the
  /// former keys must not be given.
  const std::shared_ptr<const key_ranges>& new_keys_wanted() const { return watched_keys_; }
  /// The events after that revision.
  void new_events(const storage::event_batch& batch);

  /// The revision after which older events are wanted, for watches that come from further back.
  std::optional<revision_t> past_events_wanted() const;
  /// The keys of those watches.
  key_ranges past_keys_wanted() const;
  /// The events after `after`, at least those of `keys`.
  void past_events(revision_t after, const key_ranges& keys, const storage::event_batch& batch);

  /// Whether there are watches for which further recent events have to be read. catch_up() does one step for
  /// one of them.
  bool catches_up() const { return !behind_.empty(); }
  void catch_up();

  /// Forgets the watches for which `ends` returns true. It has to answer them itself.
  void remove_if(const std::function<bool(const watch_selection&, const waiting_watch&)>& ends);

  /// From now on filters read values by these collections, unless newer ones are known.
  void use(const collection_table& collections);

  /// Changes watch_limits::recent_bytes_max.
  void limit_recent(std::size_t bytes_max);
  /// Answers the watches whose time is over, without events.
  void time_passed(std::int64_t now_ms);

private:
  struct late_watch {
    watch_group* group;
    waiting_watch watch;
  };

  bool make_room_for(party_id party, std::size_t bytes);
  bool displace_for(party_id party);
  result<watch_group*> make_group(watch_selection what, party_id party);
  void place(watch_group& group, waiting_watch watch);
  void answer(watch_group& group, const waiting_watch& watch, watch_result result);
  bool answer_from_page(watch_group& group, const waiting_watch& watch);
  void match(watch_group& group, revision_t revision, const key_event& e);
  void match_keys(watch_group& group, const revision_events& events);
  watch_result keep_page(watch_group& group, revision_t from, revision_t upto);
  void postpone(watch_group& group);
  bool step_is_full() const { return step_copies_ > limits_.copy_bytes_max; }
  void keep_recent(const storage::event_batch& batch);
  revision_t read_recent(watch_group& group, revision_t from);
  void distribute(watch_group& group, revision_t from);
  void look_soon(watch_group& group);
  void look_at(watch_group& group);
  void forget(watch_group& group);
  void list_watched_keys();

  watch_limits limits_;
  watch_ranges ranges_;
  group_filters filters_;
  answer_function answer_;
  std::map<watch_selection, watch_group> groups_;
  watch_group::agenda agenda_; ///< has each group once, so that a tick costs nothing for quiet ones
  std::shared_ptr<const key_ranges>
      watched_keys_;                  ///< of all groups and perhaps of former ones; null: all keys
  std::optional<deadline> list_keys_; ///< when watched_keys_ is made anew
  std::deque<late_watch> late_;       ///< need events that are not in recent_
  std::deque<late_watch> behind_;     ///< have not read all of recent_ yet
  fair_shares<watch_group*> group_bytes_;
  watch_counts counts_;
  std::size_t step_copies_ = 0; ///< bytes, since events were last given or catch_up() was called
  std::size_t page_copies_ = 0; ///< bytes, since all pages were last dropped

  std::optional<revision_t> position_; ///< all events up to here were looked at
  revision_t recent_after_;            ///< recent_ has all wanted events after this revision, up to position_
  revision_t skipped_upto_;            ///< after it, recent_ has the events of all keys
  std::deque<std::pair<revision_events, std::size_t>> recent_; ///< with their bytes
  std::size_t recent_bytes_ = 0;
  std::int64_t now_ms_ = 0;
  std::int64_t watched_ms_ = 0; ///< when there last was a watch
};

} // namespace troupe
