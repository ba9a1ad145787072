# The library troupe_word_lists has the data of word_lists.hpp. word-lists.LICENSE credits its sources.

set(TROUPE_SHARE_DIR /usr/share CACHE PATH "Has Debian's dict/ and snowball/data/, and their licences in doc/")
set(TROUPE_STOP_WORDS /usr/lib/python3/dist-packages/whoosh/lang/stopwords.py CACHE FILEPATH "Whoosh's stop words")
set(lists ${TROUPE_SHARE_DIR}/dict/american-english ${TROUPE_SHARE_DIR}/dict/british-english
  ${TROUPE_SHARE_DIR}/snowball/data/german/voc.txt ${TROUPE_STOP_WORDS})
foreach(file ${lists})
  if(NOT EXISTS ${file})
    message(FATAL_ERROR "The word list ${file} is missing: run deploy/install-dependencies once")
  endif()
endforeach()

find_package(Python3 REQUIRED COMPONENTS Interpreter)
set(source ${CMAKE_CURRENT_BINARY_DIR}/word_list_data.cpp)
add_custom_command(OUTPUT ${source}
  COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_LIST_DIR}/make_word_lists.py ${TROUPE_SHARE_DIR} ${TROUPE_STOP_WORDS} ${source}
  DEPENDS ${CMAKE_CURRENT_LIST_DIR}/make_word_lists.py ${lists}
  COMMENT "Collecting the word lists" VERBATIM)
add_library(troupe_word_lists STATIC ${source})
target_include_directories(troupe_word_lists PRIVATE ${PROJECT_SOURCE_DIR})
set_target_properties(troupe_word_lists PROPERTIES UNITY_BUILD OFF EXPORT_COMPILE_COMMANDS OFF)

set(credits ${PROJECT_BINARY_DIR}/word-lists.LICENSE)
file(WRITE ${credits} "trouped contains word lists from these packages of Debian. Of snowball-data it has only vocabularies
under the BSD licence. The names of HTML's characters are those of the WHATWG's HTML Standard.\n")
foreach(package wamerican wbritish snowball-data python3-whoosh)
  file(READ ${TROUPE_SHARE_DIR}/doc/${package}/copyright licence)
  file(APPEND ${credits} "\n======== ${package} ========\n\n${licence}")
endforeach()
