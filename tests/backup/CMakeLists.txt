troupe_test(backup_test SOURCES *_test.cpp LINKS troupe::backup_target Threads::Threads LABEL deadlines)
