#pragma once

// Reads and checks the options of a facet, which facet_request has as they were written.

#include "base/json_number.hpp"
#include "base/result.hpp"
#include "command/facets.hpp"

#include <string_view>
#include <variant>

namespace troupe {

enum class time_unit : std::uint8_t { hour, day, week, month, quarter, year };

/// What facet_request::by says: a unit of time, a width above 0, or ascending bounds.
using bucket_size = std::variant<time_unit, json_number, std::vector<json_number>>;
result<bucket_size> read_bucket_size(std::string_view text);

/// What facet_request::sort says.
struct facet_order {
  enum class statistic : std::uint8_t { count, sum, avg, min, max };

  statistic by = statistic::count;
  std::string field;
  bool descending = false;
};
result<facet_order> read_facet_order(std::string_view text);

/// Returns facet_request::stats, followed by the field of its `sort` if that is not among them.
std::vector<std::string> summarised_fields(const facet_request& facet);

/// Returns the elements of "[a, b]" or "a,b", without the spaces around them.
std::vector<std::string> listed_in(std::string_view text);

/// Returns what is wrong with a facet, or an empty text. Only the search knows which zones exist.
std::string problem_of(const facet_request& facet);

} // namespace troupe
