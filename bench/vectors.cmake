troupe_program(vectors_bench SOURCES search_lib/vectors_bench.cpp search_lib/bare_hnswlib.cpp search_lib/restricted_search.cpp
  LINKS troupe::search troupe::fault_disk)
# hnswlib selects SIMD code by macros, so build the comparison as its authors do.
set_source_files_properties(search_lib/bare_hnswlib.cpp PROPERTIES COMPILE_OPTIONS "-O3;-march=native")
