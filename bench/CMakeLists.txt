foreach(part text embedding vectors)
  include(${part}.cmake)
endforeach()
troupe_program(count_bench SOURCES count_bench.cpp LINKS troupe::storage)
