troupe_test(base_test SOURCES *_test.cpp LINKS troupe::base)
