#include "search/engine/merged_counts.hpp"

#include "base/json_number.hpp"
#include "command/key_ranges.hpp"

#include <algorithm>
#include <charconv>
#include <tuple>

namespace troupe::search {

namespace {

/// As one engine lists them: most frequent first; then numbers, booleans and strings, each ascending.
bool is_listed_before(const facet_value& a, const facet_value& b) {
  if (a.count != b.count) return a.count > b.count;
  const auto place = [](const facet_value& v) {
    long double number = 0;
    if (v.tag == facet_value::type::number)
      std::from_chars(v.value.data(), v.value.data() + v.value.size(), number);
    return std::tuple{v.tag == facet_value::type::string, v.tag, number, std::string_view{v.value}};
  };
  return place(a) < place(b);
}

/// Without the advice, which depends on the fields that an engine knows.
std::string_view complaint_of(std::string_view warning) {
  return warning.substr(0, warning.rfind("; did you mean "));
}

} // namespace

void merged_counts::add(const search_result& found, pace pacing) {
  total_ += found.total;
  is_cut_ = is_cut_ || found.counts_cut;
  for (std::size_t i = 0; i < found.facets.size(); ++i) {
    auto& sum = facets_[i];
    if (!found.facets[i].values.empty()) ++sum.contributors;
    sum.is_cut = sum.is_cut || found.facets[i].values.size() == merged_facet_values;
    for (const auto& one : found.facets[i].values) {
      pacing.spend(200);
      sum.counts[{one.tag, one.value}] += one.count;
    }
    const auto stats = std::ranges::find(found.facet_stats, found.facets[i].field, &facet_range::field);
    if (stats == found.facet_stats.end()) continue;
    if (!sum.range) sum.range = *stats;
    if (parse_json_number(stats->min_text()) < parse_json_number(sum.range->min_text()))
      std::tie(sum.range->min, sum.range->exact_min) = std::tie(stats->min, stats->exact_min);
    if (parse_json_number(stats->max_text()) > parse_json_number(sum.range->max_text()))
      std::tie(sum.range->max, sum.range->exact_max) = std::tie(stats->max, stats->exact_max);
  }
  keep_common_warnings(found.warnings);
}

void merged_counts::keep_common_warnings(const std::vector<std::string>& given) {
  if (!warnings_) warnings_ = given;
  std::vector<std::string> common;
  for (const auto& known : *warnings_)
    if (const auto same = std::ranges::find(given, complaint_of(known), complaint_of); same != given.end())
      common.push_back(same->size() > known.size() ? *same : known);
  warnings_ = std::move(common);
}

search_result merged_counts::sum() const {
  using kind = facet_value::type;
  search_result out;
  out.total = total_;
  out.counts_cut = is_cut_;
  if (warnings_) out.warnings = *warnings_;
  for (std::size_t i = 0; i < facets_.size(); ++i) {
    std::vector<facet_value> values;
    const auto& counts = facets_[i].counts;
    for (const auto& [value, count] : counts) {
      // As in one engine, "20" counts as the number if that occurs too.
      const auto& [tag, text] = value;
      if (tag != kind::string) {
        const auto spelt = counts.find({kind::string, text});
        values.push_back({text, count + (spelt != counts.end() ? spelt->second : 0), tag});
      } else if (!counts.contains({kind::number, text}) && !counts.contains({kind::boolean, text})) {
        values.push_back({text, count, tag});
      }
    }
    const auto listed = std::min<std::size_t>(values.size(), request_.facets[i].limit);
    std::partial_sort(values.begin(), values.begin() + static_cast<std::ptrdiff_t>(listed), values.end(),
                      is_listed_before);
    values.resize(listed);
    out.facets.push_back({request_.facets[i].field, std::move(values)});
    if (facets_[i].range) out.facet_stats.push_back(*facets_[i].range);
    if (facets_[i].is_cut && facets_[i].contributors > 1)
      out.warnings.push_back("facets: the counts of " + quoted_key(request_.facets[i].field) +
                             " may be too low, because each collection contributes only its " +
                             std::to_string(merged_facet_values) +
                             " most frequent values; search one at a time");
  }
  return out;
}

} // namespace troupe::search
