find_package(Python3 REQUIRED COMPONENTS Interpreter)

# -B: no bytecode is left in the checkout.
add_test(NAME style_self_test COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/self_test.py)
add_test(NAME style_links_test COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/links_test.py)
add_test(NAME style COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/check_tree.py ${PROJECT_SOURCE_DIR})
set_tests_properties(style_self_test style_links_test style PROPERTIES TIMEOUT 60 LABELS extended)
