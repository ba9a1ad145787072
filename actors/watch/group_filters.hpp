#pragma once

#include "actors/watch/filter_verdicts.hpp"
#include "actors/watch/watch_groups.hpp"
#include "search/engine/watch_filters.hpp"

namespace troupe {

/// The filter of a watch_group.
struct group_filter {
  search::watch_filters::filter parsed;
  revision_t first_wanted{UINT64_MAX}; ///< No watch of the group has asked for an earlier event.
  std::uint64_t number = 0;            ///< its number in filter_verdicts; 0 before want_from()
};

/// Returns how an event matches two filters together.
key_event::match match_of_both(key_event::match a, key_event::match b);

/// Matches events against the filters of all groups of a watch_table, and analyses each value once for all of
/// them. Does no I/O, and is not thread-safe.
class group_filters {
public:
  /// `settings` are those of the keys outside of collections. `groups` must outlive this object.
  group_filters(search::text_settings settings, const watch_ranges& groups)
      : filters_(std::move(settings)), groups_(groups) {}

  /// Parses the filter of a new group; no event passes it before want_from(). Fails if the text is no filter.
  result<group_filter> parse(const std::string& text);
  /// Fails if the settings of a collection keep the filter from judging some of these keys.
  result<void> check_fields(std::string_view text, const key_ranges::range& keys) {
    return filters_.check_fields(text, keys);
  }
  /// Makes the filter apply to the events from the revision `from` on, unless it does already. It then gets a
  /// new number, because the stored verdicts on earlier events lack it. Call it before a watch of its group
  /// reads those events.
  void want_from(group_filter& filter, revision_t from);
  /// Returns whether the event makes its key begin to match the filter, change while it matches, or cease to
  /// match. Returns `none` if the key matches neither before nor after, or if the event is before
  /// `first_wanted`. Unless the verdict is stored, it matches the event against the filters of all groups
  /// that watch the key, and keeps up to `kept_bytes_max` of verdicts. Precondition: the filter is that of
  /// one of these groups, and the event has its former value, if there was one.
  key_event::match match(const group_filter& filter, revision_t revision, const key_event& e,
                         std::size_t kept_bytes_max);

  /// Parses the filter of a signed token.
  result<search::query_node> parse_of_token(std::string_view text) { return of_tokens_.parse(text); }
  /// Returns what match() does, for such a filter. It is quick if the last call was for the same event.
  key_event::match match_of_token(const search::query_node& filter, const key_event& e);

  /// Analyses values by these collections from now on, and forgets all verdicts, if the table is newer than
  /// the last one. Returns whether it is.
  bool use(const collection_table& collections);
  void forget_events() { verdicts_.clear(); }
  /// Returns how many values it has analysed so far.
  std::uint64_t analysed() const { return filters_.analysed(); }

private:
  search::watch_filters filters_;
  search::value_filter of_tokens_ = search::value_filter::for_tokens();
  const watch_ranges& groups_;
  filter_verdicts verdicts_;
  std::uint64_t last_number_ = 0;
};

} // namespace troupe
