troupe_test(search_vector_distance_test SOURCES vector_distance_test.cpp LINKS troupe::search)
troupe_test(search_vector_file_test SOURCES vector_file_test.cpp LINKS troupe::search)
troupe_test(search_vector_index_test SOURCES vector_index_test.cpp LINKS troupe::search)
# Under a sanitizer it may take minutes.
troupe_test(search_vector_places_test SOURCES vector_places_test.cpp LINKS troupe::search TIMEOUT 400)
troupe_test(search_vector_recall_test SOURCES vector_recall_test.cpp LINKS troupe::search)
