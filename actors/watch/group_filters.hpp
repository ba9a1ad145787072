#pragma once

#include "actors/watch/filter_verdicts.hpp"
#include "actors/watch/watch_groups.hpp"
#include "search/engine/watch_filters.hpp"

namespace troupe {

/// The filter of a watch_group.
struct group_filter {
  search::watch_filters::filter parsed;
  revision_t first_wanted{UINT64_MAX}; ///< No watch of the group has asked for an earlier event.
  std::uint64_t number = 0;            ///< as in filter_verdicts
};

/// Matches events against the filters of all groups of a watch_table, and analyses each value once for all of
/// them. Pure; one owner.
class group_filters {
public:
  /// `groups` has to live as long.
  group_filters(search::text_settings settings, const watch_ranges& groups)
      : filters_(std::move(settings)), groups_(groups) {}

  /// Fails if the text is no filter.
  result<group_filter> parse(const std::string& text);
  /// Call before a watch of its group reads the events from this revision on.
  void want_from(group_filter& filter, revision_t from);
  /// Returns how the event looks through the filter, or `none` if it does not pass. Precondition: the event
  /// has its former value.
  key_event::match match(const group_filter& filter, revision_t revision, const key_event& e,
                         std::size_t kept_bytes_max);

  /// As watch_filters::use().
  bool use(const collection_table& collections);
  void forget_events() { verdicts_.clear(); }
  /// How many values it has analysed so far.
  std::uint64_t analysed() const { return filters_.analysed(); }

private:
  search::watch_filters filters_;
  const watch_ranges& groups_;
  filter_verdicts verdicts_;
  std::uint64_t last_number_ = 0;
};

} // namespace troupe
