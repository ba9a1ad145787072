# Apart from the rest, because tests start nodes from a folder without gateway and middleman.
set(data_sources liveness.cpp open_data.cpp open_values.cpp process_stats.cpp recover.cpp recover_replay.cpp
  salvage.cpp scratch_files.cpp)
troupe_library(node_data SOURCES ${data_sources} PRECOMPILED caf LINKS troupe::actors troupe::config)

set(recover_sources reachable_members.cpp recover_main.cpp recover_report.cpp)
file(GLOB server_sources CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *.cpp)
list(REMOVE_ITEM server_sources ${data_sources} ${recover_sources} main.cpp)
troupe_unit(composition actor_specs light_messages node)
troupe_library(node SOURCES ${server_sources} PRECOMPILED caf
  LINKS troupe::node_data troupe::command_line troupe::actors troupe::search troupe::http_embedder troupe::config troupe::files troupe::serving troupe::middleman spdlog::spdlog prometheus-cpp::core)
target_compile_definitions(troupe_node PRIVATE TROUPE_VERSION="${TROUPE_VERSION}")

troupe_program(trouped SOURCES main.cpp PRECOMPILED caf)
troupe_link_hot_first(trouped)
target_link_libraries(trouped PRIVATE troupe::node troupe::command_line)
# Most messages are allocated on one thread and freed on another, which jemalloc does with less processor time than
# glibc. The sanitizers bring an allocator of their own.
if(TROUPE_SANITIZE STREQUAL "")
  target_link_libraries(trouped PRIVATE ${JEMALLOC_LIBRARY})
endif()
target_compile_definitions(trouped PRIVATE TROUPE_VERSION="${TROUPE_VERSION}")

# What `troupe recover` runs: it reads data folders, which the command line itself may not know.
troupe_program(troupe-recover SOURCES ${recover_sources} PRECOMPILED caf
  LINKS troupe::config troupe::middleman troupe::node_data troupe::command_line)
target_compile_definitions(troupe-recover PRIVATE TROUPE_VERSION="${TROUPE_VERSION}")
