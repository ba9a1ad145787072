#pragma once

// What `troupe import` prints about its input.

#include "client/import/check.hpp"

#include <string>

namespace troupe::importer {

/// Lines for format, key and columns.
std::string summary_text(const description& about, const std::string& prefix);
/// The same as members of a JSON object, each after a comma.
std::string summary_json(const description& about);

/// A line for each of the first items, with the beginning of its value.
std::string preview_text(const checked_input& checked);
/// An array of dump lines.
std::string preview_json(const checked_input& checked);

} // namespace troupe::importer
