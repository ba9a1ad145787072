find_package(Python3 REQUIRED COMPONENTS Interpreter)

# -B: no bytecode is left in the checkout.
troupe_add_test(style_self_test extended ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/self_test.py)
troupe_add_test(style_links_test extended ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/links_test.py)
troupe_add_test(style extended ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/check_tree.py ${PROJECT_SOURCE_DIR})
