#pragma once

// Adds up the totals and facets that several engines have found for one request.

#include "command/search.hpp"
#include "search/documents/pace.hpp"

#include <map>
#include <optional>

namespace troupe::search {

/// How many values of a facet each engine is asked for. The sums are exact unless an engine has more.
inline constexpr std::uint32_t merged_facet_values = 10'000;

class merged_counts {
public:
  /// The request must outlive this object.
  explicit merged_counts(const search_request& request) : request_(request), facets_(request.facets.size()) {}

  /// Adds the total, the facets and the warnings of one engine's result. Its hits are ignored.
  void add(const search_result& found, pace pacing);
  /// Returns a result without hits. Its facets are cut to the limits of the request. It has the warnings that
  /// all engines have given, and one for each facet whose sums may be too low.
  search_result sum() const;

private:
  struct facet_sum {
    std::map<std::pair<facet_value::type, std::string>, std::uint64_t> counts;
    std::optional<facet_range> range;
    std::size_t contributors = 0; ///< engines that have listed values
    bool is_cut = false;          ///< one of them may have more than it has listed
  };

  /// Drops the warnings that are not also in `given`; the first call keeps all. Warnings that differ only in
  /// their "did you mean" advice count as equal, and the longer one stays.
  void keep_common_warnings(const std::vector<std::string>& given);

  const search_request& request_;
  std::uint64_t total_ = 0;
  bool is_cut_ = false;                              ///< some result had search_result::counts_cut
  std::vector<facet_sum> facets_;                    ///< in the order of the request
  std::optional<std::vector<std::string>> warnings_; ///< none before the first add()
};

} // namespace troupe::search
