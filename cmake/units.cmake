# Which sources are compiled together in a unity build, and how far they are optimised.
#
# A merged translation unit pays once for the headers of CAF, Boost and the standard library, but keeps one core busy.
# So a release build divides the large libraries into units that take less than a minute. With TROUPE_QUICK_BUILD only
# the hot units get -O2. All others get -O1, which compiles in half the time and runs up to a quarter slower.

set(TROUPE_UNIT_FILES 0 CACHE STRING "Sources of one directory in a translation unit of a unity build; 0: whole targets")

# troupe_unit(<name> [HOT] <patterns without .cpp>): these sources form a unit of the target that is defined next. A
# source belongs to the first unit that names it, and the remaining ones form another. HOT: requests spend their time
# here. tests/instructions and bench/against show whether a source has to be.
function(troupe_unit name)
  cmake_parse_arguments(arg "HOT" "" "" ${ARGN})
  foreach(pattern ${arg_UNPARSED_ARGUMENTS})
    file(GLOB sources CONFIGURE_DEPENDS ${pattern}.cpp)
    if(NOT sources)
      message(FATAL_ERROR "The unit ${name} names ${pattern}.cpp, which does not exist")
    endif()
    foreach(source ${sources})
      get_source_file_property(taken ${source} TROUPE_UNIT)
      if(NOT taken)
        set_source_files_properties(${source} PROPERTIES TROUPE_UNIT ${name} TROUPE_HOT ${arg_HOT})
      endif()
    endforeach()
  endforeach()
endfunction()

# troupe_merge(<target> [<sources in one unit>]): divides the sources of the target into translation units.
function(troupe_merge target)
  set(files_max ${TROUPE_UNIT_FILES})
  if(ARGC GREATER 1 AND files_max EQUAL 0)
    set(files_max ${ARGV1})
  endif()
  set_target_properties(${target} PROPERTIES UNITY_BUILD_MODE GROUP)
  get_target_property(sources ${target} SOURCES)
  list(FILTER sources INCLUDE REGEX "\\.cpp$")
  foreach(source ${sources})
    get_source_file_property(unit ${source} TROUPE_UNIT)
    if(files_max GREATER 0)
      cmake_path(ABSOLUTE_PATH source OUTPUT_VARIABLE path)
      cmake_path(GET path PARENT_PATH directory)
      cmake_path(GET directory FILENAME directory)
      list(APPEND seen_in_${directory} ${source})
      list(LENGTH seen_in_${directory} count)
      math(EXPR number "(${count} - 1) / ${files_max}")
      set(unit ${directory}_${number})
    elseif(NOT unit OR NOT CMAKE_BUILD_TYPE STREQUAL Release) # Without precompiled headers, few units are cheaper.
      set(unit other)
    endif()
    set_source_files_properties(${source} PROPERTIES UNITY_GROUP ${unit})
  endforeach()
endfunction()

# troupe_take_hot(<list of sources> <list for the hot ones>): moves them, if they are optimised further than the others.
function(troupe_take_hot from to)
  set(${to} "")
  foreach(source ${${from}})
    get_source_file_property(is_hot ${source} TROUPE_HOT)
    if(is_hot AND TROUPE_QUICK_BUILD)
      list(APPEND ${to} ${source})
      list(REMOVE_ITEM ${from} ${source})
    endif()
  endforeach()
  return(PROPAGATE ${from} ${to})
endfunction()

# These passes of g++ take a sixth of the time of -O1, and gain little outside the hot units.
set(costly_passes dse forward-propagate ipa-modref move-loop-invariants thread-jumps tree-bit-ccp tree-ch
  tree-dominator-opts tree-dse tree-loop-optimize tree-pta)
list(TRANSFORM costly_passes PREPEND -fno- OUTPUT_VARIABLE without_costly_passes)

# troupe_optimise_less(<target>): for a target without hot sources. Call it before troupe_precompile.
function(troupe_optimise_less target)
  if(TROUPE_QUICK_BUILD)
    target_compile_options(${target} PRIVATE -O1 "$<$<CXX_COMPILER_ID:GNU>:${without_costly_passes}>")
    set_target_properties(${target} PROPERTIES TROUPE_LESS_OPTIMISED ON)
  endif()
endfunction()

# troupe_link_hot_first(<program>): of the copies of an inline function, a linker keeps the first. The program has to
# link all libraries that have hot units.
function(troupe_link_hot_first program)
  get_property(objects GLOBAL PROPERTY TROUPE_HOT_OBJECTS)
  target_link_libraries(${program} PRIVATE ${objects})
endfunction()
