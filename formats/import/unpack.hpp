#pragma once

// From a file to the text in it: that of a compressed file, of the table in a ZIP archive, or of a sheet.

#include "formats/import/source.hpp"

namespace troupe::importer {

struct unpacked_file {
  files::byte_source bytes; ///< can rewind, and keeps to the bounds of the options
  std::string extension;    ///< of the innermost name: ".csv" for "films.csv.gz"
  file_origin origin = {};
};

result<unpacked_file> unpack(files::byte_source bytes, const options& given);

} // namespace troupe::importer
