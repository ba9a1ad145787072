# troupe::client_core (what a client decides, without CAF), troupe::client (the library), troupe (the command line).

set(core_sources address_book.cpp call_tracker.cpp call_clusters.cpp call_deadlines.cpp failure.cpp lease_origins.cpp request_calls.cpp session_log.cpp watch_chain.cpp)
file(GLOB cli_sources CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} cli/*.cpp)
file(GLOB library_sources CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *.cpp)
list(REMOVE_ITEM library_sources ${core_sources})

troupe_library(client_core SOURCES ${core_sources} LINKS troupe::command)

troupe_library(client SOURCES ${library_sources} LINKS troupe::client_core troupe::messages troupe::middleman)
target_precompile_headers(troupe_client PRIVATE <caf/all.hpp>)

# What `troupe import` reads: tables, JSON records, dumps, directories and a running etcd. Without CAF.
troupe_library(import FOLDERS import
  LINKS troupe::etcd_schema troupe::files troupe::json absl::flat_hash_map absl::strings ${CSV_LIBRARY} CURL::libcurl)

troupe_program(troupe
  SOURCES ${cli_sources}
  LINKS troupe::client troupe::command_line troupe::config troupe::files troupe::import troupe::json troupe::secrets troupe::storage)
target_compile_definitions(troupe PRIVATE TROUPE_VERSION="${TROUPE_VERSION}")
