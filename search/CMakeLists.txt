find_package(ICU REQUIRED COMPONENTS uc i18n)
find_library(STEMMER_LIBRARY stemmer REQUIRED)
include(words/word_lists.cmake)
troupe_library(search FOLDERS documents engine model text text/columns text/matching text/postings text/saved vectors words
  PRECOMPILED values
  LINKS troupe_word_lists troupe::command absl::btree absl::flat_hash_map absl::flat_hash_set absl::hash absl::strings Boost::json ICU::uc ICU::i18n ${STEMMER_LIBRARY})
# Distances are the same on all processors, with fused multiply-add or without.
set_source_files_properties(vectors/vector_distance.cpp vectors/vector_store.cpp
  PROPERTIES COMPILE_OPTIONS -ffp-contract=off SKIP_PRECOMPILE_HEADERS ON)
