#pragma once

// The lines of `troupe scan --json`, which an import stores again.

#include "base/result.hpp"
#include "command/outcome.hpp"
#include "command/query.hpp"
#include "formats/json/vectors.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace troupe::net {

struct line_write {
  std::vector<operation> operations;
  bool vector_superseded = false; ///< the scan that printed the line could not read the vector
  bool vector_of_model = false;   ///< A model has made the vector, so one can make it again.
};

/// {"key":..,"value":..} puts, perhaps with a vector; {"delete":"key"} deletes; a dump_line_document() puts
/// the same bytes with the same media type, expiry and vectors. Checks only the hard limits of the formats.
result<line_write> read_dump_line(std::string_view line);
/// The envelope of a value. JSON with blanks between its tokens, or with more escapes than necessary, is
/// there a second time, as the string "exact".
std::string dump_line_document(const key_value& item, const item_end* end, const item_vectors* vectors,
                               vector_format format);

} // namespace troupe::net
