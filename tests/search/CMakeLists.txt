find_package(SQLite3 REQUIRED) # text_oracle_test.cpp compares with FTS5
find_package(ZLIB REQUIRED)

troupe_test(search_vectors_test SOURCES engine_*_test.cpp model_*_test.cpp vector_*_test.cpp LINKS troupe::search Boost::json)
troupe_test(search_test SOURCES *_test.cpp LINKS troupe::search SQLite3::SQLite3 ZLIB::ZLIB)
