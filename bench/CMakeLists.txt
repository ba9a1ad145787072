find_package(SQLite3 REQUIRED)
troupe_program(text_bench SOURCES search_lib/text_bench.cpp search_lib/bench_corpus.cpp search_lib/fts5.cpp
               LINKS troupe::search SQLite3::SQLite3)
troupe_program(vectors_bench SOURCES search_lib/vectors_bench.cpp search_lib/restricted_search.cpp
  LINKS troupe::search troupe::fault_disk)
troupe_program(embed_texts SOURCES search_lib/embed_texts.cpp LINKS troupe::search)
troupe_program(bert_bench SOURCES search_lib/bert_bench.cpp LINKS troupe::search)
