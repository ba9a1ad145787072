troupe_test(command_test SOURCES *_test.cpp LINKS troupe::command)
