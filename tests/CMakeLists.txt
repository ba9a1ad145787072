link_libraries(troupe::fault_disk)
if(NOT TROUPE_DELIBERATE_BUGS)
  add_subdirectory(lib/instructions) # comes before the rule below, so that it is linked as the server is
endif()

# Of the copies of an inline function mold keeps the first. With the libraries in front that is the optimised one and
# not a test's, so tests run the code that users get, up to three times as fast.
if(link_objects_last)
  set(CMAKE_CXX_LINK_EXECUTABLE "${link_objects_last}")
endif()

if(TROUPE_DELIBERATE_BUGS)
  add_subdirectory(checkers)
  add_subdirectory(sim)
  return()
endif()

# The simulation takes the longest to compile and to run. It comes first, so that it is not left alone at the end.
if(NOT TROUPE_PURE_ONLY)
  add_subdirectory(sim)
endif()

# Every subfolder with a CMakeLists.txt is a group of tests. Groups that need CAF say so by living in a folder of the second list.
# What reads the tree and not the program needs no sanitizer.
if(NOT TROUPE_SANITIZE)
  add_subdirectory(style)
endif()
foreach(group base command raft storage search config checkers fuzzing)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${group}/CMakeLists.txt)
    add_subdirectory(${group})
  endif()
endforeach()
if(NOT TROUPE_PURE_ONLY)
  foreach(group backup formats messages actors node net client process long/nemesis)
    if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${group}/CMakeLists.txt)
      add_subdirectory(${group})
    endif()
  endforeach()
endif()
