# The log files; then the key space, the state machine around it, and snapshots.
troupe_test(wal_test SOURCES wal_*test.cpp LINKS troupe::storage Threads::Threads)
troupe_test(storage_test SOURCES *_test.cpp LINKS troupe::storage)
