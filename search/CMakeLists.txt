find_package(ICU REQUIRED COMPONENTS uc i18n)
find_library(STEMMER_LIBRARY stemmer REQUIRED)
include(words/word_lists.cmake)
troupe_unit(indexing HOT documents/json_scanner documents/number_set text/highlighter text/inverted_index
  text/postings/* text/short_texts text/slot_table text/snippet_window words/analyzer words/ascii_forms words/word_break)
troupe_unit(matching HOT text/matching/match_* text/matching/phrase_parts text/matching/text_search)
troupe_unit(columns HOT text/columns/fact_* text/columns/field_counts text/columns/field_order text/columns/field_storage
  text/columns/keyword_table text/columns/number_summary text/columns/ordered_walk text/columns/value_*)
troupe_unit(vectors HOT model/*_kernels model/bert_network vectors/vector_distance vectors/vector_graph
  vectors/vector_graph_links vectors/vector_index_search vectors/vector_store)
troupe_unit(catalog engine/catalog* engine/corpus engine/engine* vectors/*)
troupe_unit(stages engine/*)
troupe_unit(text text/* text/*/*)
troupe_library(search FOLDERS documents engine model text text/columns text/matching text/postings text/saved vectors words
  PRECOMPILED values
  LINKS troupe_word_lists troupe::command absl::btree absl::flat_hash_map absl::flat_hash_set absl::hash absl::strings Boost::json ICU::uc ICU::i18n ${STEMMER_LIBRARY})
# Distances are the same on all processors, with fused multiply-add or without.
set_source_files_properties(vectors/vector_distance.cpp vectors/vector_store.cpp
  PROPERTIES COMPILE_OPTIONS -ffp-contract=off SKIP_PRECOMPILE_HEADERS ON)
