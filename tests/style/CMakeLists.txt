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

include(headers.cmake)
