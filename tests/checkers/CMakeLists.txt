# Judges histories of what clients did; knows nothing of the code that it judges but how errors are told.
add_library(troupe_checkers STATIC
  accounts.cpp check.cpp component.cpp counters.cpp final_reads.cpp history.cpp history_text.cpp linearizability.cpp lists.cpp order_search.cpp
  range_counts.cpp range_reads.cpp revisions.cpp searches.cpp timeline.cpp)
target_link_libraries(troupe_checkers PUBLIC troupe::base PRIVATE troupe_warnings)
troupe_optimise_less(troupe_checkers)
add_library(troupe::checkers ALIAS troupe_checkers)

add_executable(check_history check_history.cpp)
target_link_libraries(check_history PRIVATE troupe::checkers troupe_warnings)
troupe_optimise_less(check_history)
set_target_properties(check_history PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/tests)

troupe_test(checkers_test SOURCES *_test.cpp SUPPORT model.cpp LINKS troupe::checkers LABEL extended)
