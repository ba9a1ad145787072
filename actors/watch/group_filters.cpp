#include "actors/watch/group_filters.hpp"

#include "actors/watch/watch_table.hpp"

namespace troupe {

namespace {

key_event::match match_of(bool before, bool now) {
  using enum key_event::match;
  if (before) return now ? changes : ends;
  return now ? begins : none;
}

} // namespace

key_event::match match_of_both(key_event::match a, key_event::match b) {
  using enum key_event::match;
  if (a == changes) return b;
  return b == changes || a == b ? a : none;
}

key_event::match group_filters::match_of_token(const search::query_node& filter, const key_event& e) {
  return match_of(e.before && of_tokens_.matches(filter, *e.before),
                  e.what == key_event::kind::put && of_tokens_.matches(filter, e.now));
}

result<group_filter> group_filters::parse(const std::string& text) {
  auto parsed = filters_.parse(text);
  if (!parsed) return parsed.error();
  return group_filter{*std::move(parsed)};
}

void group_filters::want_from(group_filter& filter, revision_t from) {
  if (from >= filter.first_wanted) return;
  filter.first_wanted = from;
  filter.number = ++last_number_;
}

key_event::match group_filters::match(const group_filter& filter, revision_t revision, const key_event& e,
                                      std::size_t kept_bytes_max) {
  if (revision < filter.first_wanted) return key_event::match::none;
  if (const auto* known = verdicts_.find(revision, e.now.key, filter.number)) return known->of(filter.number);
  filter_verdicts::of_event found{last_number_};
  groups_.each(e.now.key, [&](watch_group& group) {
    if (!group.filter || revision < group.filter->first_wanted) return;
    const bool now = e.what == key_event::kind::put && filters_.matches(group.filter->parsed, e.now);
    const bool before = e.before && filters_.matches(group.filter->parsed, *e.before);
    if (now || before) found.matches.emplace_back(group.filter->number, match_of(before, now));
  });
  std::ranges::sort(found.matches);
  const auto own = found.of(filter.number);
  verdicts_.add(revision, e.now.key, std::move(found), kept_bytes_max);
  return own;
}

bool group_filters::use(const collection_table& collections) {
  if (!filters_.use(collections)) return false;
  verdicts_.clear();
  return true;
}

} // namespace troupe
