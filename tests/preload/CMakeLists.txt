# Preloaded into real servers by tests/long/durability/run and tests/process: drops what was not synced when a server is killed.
add_library(dropunsynced SHARED files.cpp interposed.cpp name_journal.cpp overlay.cpp)
target_include_directories(dropunsynced PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(dropunsynced PRIVATE troupe_warnings ${CMAKE_DL_LIBS})
set_target_properties(dropunsynced PROPERTIES CXX_VISIBILITY_PRESET hidden LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/lib)
# Preloaded by tests/process: delays every fdatasync.
add_library(slowsync SHARED slow_sync.cpp)
target_link_libraries(slowsync PRIVATE troupe_warnings ${CMAKE_DL_LIBS})
set_target_properties(slowsync PROPERTIES CXX_VISIBILITY_PRESET hidden LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/lib)
# Preloaded by tests/long/nemesis/run: changes the time of day.
add_library(shiftedclock SHARED shifted_clock.cpp)
target_link_libraries(shiftedclock PRIVATE troupe_warnings ${CMAKE_DL_LIBS})
set_target_properties(shiftedclock PROPERTIES CXX_VISIBILITY_PRESET hidden LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/lib)
# Preloaded by tests/process: name servers that do not answer.
add_library(silentnames SHARED silent_names.cpp)
target_link_libraries(silentnames PRIVATE troupe_warnings ${CMAKE_DL_LIBS})
set_target_properties(silentnames PROPERTIES CXX_VISIBILITY_PRESET hidden LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/lib)
# Preloaded by tests/process and tests/long/nemesis/run: the threads of a large machine.
add_library(manycores SHARED many_cores.cpp)
target_include_directories(manycores PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(manycores PRIVATE troupe_warnings)
set_target_properties(manycores PROPERTIES CXX_VISIBILITY_PRESET hidden LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/lib)
