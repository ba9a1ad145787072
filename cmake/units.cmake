# Which sources are compiled together in a unity build. Most of the compile time of a file goes into the headers of
# CAF, Boost and the standard library, and a merged translation unit pays for them once.

set(TROUPE_UNIT_FILES 0 CACHE STRING "Sources of one directory in a translation unit of a unity build; 0: whole targets")

# troupe_merge(<target> [<sources in one unit>]): divides the sources of the target into translation units.
#
# Sources that know of deliberate bugs get a unit of their own. The preset "bugs" then differs from "release" in these
# units alone, and takes the others from the compiler cache.
function(troupe_merge target)
  set(files_max ${TROUPE_UNIT_FILES})
  if(ARGC GREATER 1 AND files_max EQUAL 0)
    set(files_max ${ARGV1})
  endif()
  set_target_properties(${target} PROPERTIES UNITY_BUILD_MODE GROUP)
  get_target_property(sources ${target} SOURCES)
  set(aware_of_bugs)
  foreach(source ${sources})
    cmake_path(ABSOLUTE_PATH source OUTPUT_VARIABLE path)
    file(STRINGS ${source} includes_bugs REGEX "^#include \"base/deliberate_bug.hpp\"" LIMIT_COUNT 1)
    if(includes_bugs AND TROUPE_DELIBERATE_BUGS)
      list(APPEND aware_of_bugs "#include \"${path}\"\n")
      list(REMOVE_ITEM sources ${source})
    elseif(includes_bugs AND TROUPE_UNIT_FILES EQUAL 0 AND CMAKE_BUILD_TYPE STREQUAL Release)
      set(unit bugs)
    elseif(files_max EQUAL 0)
      set(unit all)
    else()
      cmake_path(GET path PARENT_PATH directory)
      cmake_path(GET directory FILENAME directory)
      list(APPEND seen_in_${directory} ${source})
      list(LENGTH seen_in_${directory} count)
      math(EXPR number "(${count} - 1) / ${files_max}")
      set(unit ${directory}_${number})
    endif()
    set_source_files_properties(${source} PROPERTIES UNITY_GROUP ${unit})
  endforeach()
  if(aware_of_bugs)
    # A definition on a source would take it out of its unit, so the unit is made here.
    list(JOIN aware_of_bugs "" lines)
    set(unit ${CMAKE_CURRENT_BINARY_DIR}/${target}_with_bugs.cpp)
    file(CONFIGURE OUTPUT ${unit} CONTENT "#define TROUPE_DELIBERATE_BUGS\n${lines}")
    # The bugs are found sooner than -O2 compiles them.
    set_source_files_properties(${unit} PROPERTIES COMPILE_OPTIONS -Og SKIP_PRECOMPILE_HEADERS ON)
    set_target_properties(${target} PROPERTIES SOURCES "${sources};${unit}")
  endif()
endfunction()
