#pragma once

// What an import says about its input.

#include "formats/import/sync.hpp"
#include "formats/json/writer.hpp"

#include <string>

namespace troupe::importer {

/// Lines for format, key and columns.
std::string summary_text(const description& about, const std::string& prefix);
/// The same as members of a JSON object.
void add_summary(net::json_writer& out, const description& about);

/// A line for each suggestion.
std::string suggestions_text(const checked_input& checked);
/// The member "suggestions", unless it is empty.
void add_suggestions(net::json_writer& out, const checked_input& checked);
/// A member whose options are named as parameters of HTTP.
void add_choices(net::json_writer& out, net::json_name name, const std::vector<choice>& choices);

std::string sync_text(const sync_counts& counts, bool dry_run);
/// The member "sync".
void add_sync(net::json_writer& out, const sync_counts& counts, bool dry_run);

/// A line for each of the first items, with the beginning of its value.
std::string preview_text(const checked_input& checked);
/// The member "first": an array of dump lines.
void add_preview(net::json_writer& out, const checked_input& checked);

} // namespace troupe::importer
