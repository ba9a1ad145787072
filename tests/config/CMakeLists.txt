troupe_test(config_test SOURCES *_test.cpp LINKS troupe::config)

# tests/reference reads its output.
add_executable(print_settings print_settings.cpp)
target_link_libraries(print_settings PRIVATE troupe::config troupe_warnings)
troupe_test_tool(print_settings)

find_package(Python3 REQUIRED COMPONENTS Interpreter)
troupe_add_test(make_certificates extended ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/make_certificates_test.py
  ${PROJECT_SOURCE_DIR}/deploy/make-certificates)
