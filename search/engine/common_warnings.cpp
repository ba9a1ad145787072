#include "search/engine/common_warnings.hpp"

#include <algorithm>
#include <string_view>

namespace troupe::search {

namespace {

/// Without the advice, which depends on the fields that an engine knows.
std::string_view complaint_of(std::string_view warning) {
  return warning.substr(0, warning.rfind("; did you mean "));
}

} // namespace

void common_warnings::add(std::vector<std::string> given) {
  if (!kept_) {
    kept_ = std::move(given);
    return;
  }
  std::vector<std::string> common;
  for (const auto& known : *kept_)
    if (const auto same = std::ranges::find(given, complaint_of(known), complaint_of); same != given.end())
      common.push_back(same->size() > known.size() ? *same : known);
  kept_ = std::move(common);
}

} // namespace troupe::search
