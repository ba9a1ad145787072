#pragma once

// The CSV that the console exports, read as the values that it was made of. console/src/export/formats.ts
// writes it:
// - The first column has whole keys. A column "a.b" is a field of an inner object, and a backslash escapes a
//   dot or a backslash within a name.
// - A cell that is JSON stands for that value. Any other cell is text, and so is the rest of one that begins
//   with an apostrophe.
// - A value that is no object is in a column of its own, as a dump line has it.

#include "formats/import/formats.hpp"

namespace troupe::importer {

inline constexpr std::string_view export_key_column = "troupe_key";
inline constexpr std::string_view export_value_column = "troupe_value";
inline constexpr std::string_view export_type_column = "troupe_media_type";

/// `head`: the first lines. Options that choose other keys or names make it an ordinary table.
bool is_console_export(std::string_view head, const options& given);
/// Unless the file `is_untouched`, a spreadsheet has saved it, so its numbers and dates are read as those of
/// any table. A key that begins with options::prefix does not get that again.
std::unique_ptr<source> export_source(files::text_reader from, options given, bool is_untouched);

} // namespace troupe::importer
