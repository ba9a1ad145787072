troupe_test(actors_test SOURCES *_test.cpp LINKS troupe::node_data WITH_CAF)
