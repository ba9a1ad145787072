troupe_test(messages_test SOURCES *_test.cpp LINKS troupe::messages WITH_CAF)
