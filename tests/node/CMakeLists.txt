troupe_test(node_test SOURCES *_test.cpp LINKS troupe::node_data troupe::command_line WITH_CAF)
