# Text files as people save them.
find_package(ICU REQUIRED COMPONENTS uc)
troupe_library(files FOLDERS files PRECOMPILED values LINKS troupe::base ICU::uc)

# The JSON forms of values, and the readers of tables, workbooks, JSON records, dumps and directories.
troupe_unit(text HOT json/json json/text json/writer)
troupe_unit(import import/*)
troupe_library(formats FOLDERS json import PRECOMPILED values
  LINKS troupe::config troupe::files Boost::json absl::flat_hash_map absl::str_format absl::strings ${ARCHIVE_LIBRARY}
  ${CSV_LIBRARY} ${EXPAT_LIBRARY} ZLIB::ZLIB)
