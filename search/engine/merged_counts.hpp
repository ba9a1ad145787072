#pragma once

// Adds up the totals and facets that several engines have found for one request.

#include "command/search.hpp"
#include "search/documents/pace.hpp"

#include <map>
#include <optional>

namespace troupe::search {

/// The values of a facet that each engine is asked for. The sums are exact unless one has more.
inline constexpr std::uint32_t merged_facet_values = 10'000;

class merged_counts {
public:
  /// The request must outlive this object.
  explicit merged_counts(const search_request& request) : request_(request), facets_(request.facets.size()) {}

  void add(const search_result& found, pace pacing);
  /// A result without hits. It has the warnings that all engines have given.
  search_result sum() const;

private:
  struct facet_sum {
    std::map<std::pair<facet_value::type, std::string>, std::uint64_t> counts;
    std::optional<facet_range> range;
  };

  void keep_common_warnings(const std::vector<std::string>& given);

  const search_request& request_;
  std::uint64_t total_ = 0;
  bool is_cut_ = false;
  std::vector<facet_sum> facets_; ///< in the order of the request
  std::optional<std::vector<std::string>> warnings_;
};

} // namespace troupe::search
