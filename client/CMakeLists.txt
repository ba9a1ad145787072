# troupe::client_core (what a client decides, without CAF), troupe::client (the library), troupe (the command line).

set(core_sources address_book.cpp call_tracker.cpp call_clusters.cpp call_deadlines.cpp failure.cpp lease_origins.cpp request_calls.cpp session_log.cpp watch_chain.cpp)
file(GLOB cli_sources CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} cli/*.cpp)
file(GLOB library_sources CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *.cpp)
list(REMOVE_ITEM library_sources ${core_sources})

troupe_library(client_core SOURCES ${core_sources} LINKS troupe::command)

troupe_library(client SOURCES ${library_sources} LINKS troupe::client_core troupe::messages troupe::middleman)
target_precompile_headers(troupe_client PRIVATE <caf/all.hpp>)

# Reads a running etcd for `troupe import`. Without CAF.
troupe_library(etcd_import FOLDERS import LINKS troupe::etcd_schema troupe::import CURL::libcurl)

troupe_program(troupe
  SOURCES ${cli_sources}
  LINKS troupe::backup_options troupe::client troupe::command_line troupe::config troupe::etcd_import troupe::files troupe::json
  troupe::secrets troupe::storage)
target_compile_definitions(troupe PRIVATE TROUPE_VERSION="${TROUPE_VERSION}")
