link_libraries(troupe::fault_disk)
# These come before the rule below, so that they are linked as the server is.
add_subdirectory(lib/instructions)
if(NOT TROUPE_PURE_ONLY)
  add_subdirectory(sim)
endif()

# Of the copies of an inline function mold keeps the first. With the libraries in front that is the optimised one and
# not a test's, so tests run the code that users get, up to three times as fast.
if(TROUPE_MOLD AND NOT CMAKE_CROSSCOMPILING)
  string(REPLACE "<OBJECTS>" "<LINK_LIBRARIES> <OBJECTS>" CMAKE_CXX_LINK_EXECUTABLE "${CMAKE_CXX_LINK_EXECUTABLE}")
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
