find_package(Python3 REQUIRED COMPONENTS Interpreter)

# -B: no bytecode is left in the checkout.
add_test(NAME style_self_test COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/self_test.py)
add_test(NAME style_links_test COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/links_test.py)
add_test(NAME style COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/check_tree.py ${PROJECT_SOURCE_DIR})
set_tests_properties(style_self_test style_links_test style PROPERTIES TIMEOUT 60)

# What users build, and no other test does.
if(CMAKE_BUILD_TYPE STREQUAL Release)
  add_test(NAME quickstart_compiles COMMAND ${CMAKE_COMMAND} -DROOT=${PROJECT_SOURCE_DIR} -DFOLDER=${PROJECT_BINARY_DIR}-quickstart
                                            -DCCACHE=${TROUPE_CCACHE} -P ${CMAKE_CURRENT_SOURCE_DIR}/check_quickstart.cmake)
  set_tests_properties(quickstart_compiles PROPERTIES TIMEOUT 1800 RUN_SERIAL TRUE LABELS compiles)
endif()

# Each header of the pure folders compiles without another before it: one generated source a header, built only for
# this test, and through the compiler cache.
set(headers)
set(header_targets)
foreach(folder base command raft storage search config)
  file(GLOB_RECURSE found CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR} ${PROJECT_SOURCE_DIR}/${folder}/*.hpp)
  list(APPEND headers ${found})
  list(APPEND header_targets troupe_${folder})
endforeach()
# The first include of a header has nothing before it either, so it needs no source of its own.
set(compiled_alone ${headers})
foreach(header ${headers})
  file(STRINGS ${PROJECT_SOURCE_DIR}/${header} first REGEX "^#include" LIMIT_COUNT 1)
  if(first MATCHES "\"(.+)\"")
    list(REMOVE_ITEM compiled_alone ${CMAKE_MATCH_1})
  endif()
endforeach()
set(header_sources)
foreach(header ${compiled_alone})
  set(source ${CMAKE_CURRENT_BINARY_DIR}/${header}.cpp)
  file(CONFIGURE OUTPUT ${source} CONTENT "#include \"${header}\"\n")
  list(APPEND header_sources ${source})
endforeach()
add_library(troupe_headers OBJECT EXCLUDE_FROM_ALL ${header_sources})
target_include_directories(troupe_headers PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(troupe_headers PRIVATE ${header_targets} troupe_warnings)
set_target_properties(troupe_headers PROPERTIES UNITY_BUILD OFF)
target_compile_options(troupe_headers PRIVATE -O0)
add_test(NAME headers_compile_alone COMMAND ${CMAKE_COMMAND} --build ${PROJECT_BINARY_DIR} --target troupe_headers)
set_tests_properties(headers_compile_alone PROPERTIES TIMEOUT 1800 RUN_SERIAL TRUE LABELS compiles)
