troupe_program(embedding_bench SOURCES search_lib/embedding_bench.cpp LINKS troupe::search)
troupe_program(embed_texts SOURCES search_lib/embed_texts.cpp LINKS troupe::search)
troupe_program(bert_bench SOURCES search_lib/bert_bench.cpp LINKS troupe::search)
# deploy/install-dependencies --bench installs oneDNN, which only this comparison needs.
find_library(DNNL_LIBRARY dnnl)
if(DNNL_LIBRARY)
  troupe_program(products_bench SOURCES search_lib/products_bench.cpp LINKS troupe::search ${DNNL_LIBRARY})
endif()
