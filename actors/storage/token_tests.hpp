#pragma once

#include "search/engine/value_filter.hpp"
#include "storage/state/value_test.hpp"

namespace troupe {

/// Turns the filters of signed tokens into tests for the values of reads. It has one owner, which must
/// outlive the tests.
class token_tests {
public:
  /// Returns null if the filter is empty. No value passes a filter that is invalid.
  storage::value_test of(std::string_view filter) {
    if (filter.empty()) return nullptr;
    return [this, tree = values_.parse(filter), cost = static_cast<storage::work_t>(filter.size())](
               const key_value& value, storage::work_budget& step) {
      constexpr storage::work_t of_value = 8'000;
      constexpr storage::work_t of_byte = 20;
      step.spend(of_value + of_byte * (cost + static_cast<storage::work_t>(value.value.size())));
      return tree && values_.matches(*tree, value);
    };
  }

private:
  search::value_filter values_ = search::value_filter::for_tokens();
};

} // namespace troupe
