# With TROUPE_QUICK_BUILD, the code that a node does not run for a request is compiled with -Og, in about half the time.
#
# Such code has slow copies of inline functions that the other libraries use too, and mold keeps the first copy that it
# sees. So each program names the optimised libraries first, and its own objects last. Other linkers take no object
# from a library before it is needed, so without mold everything is optimised.

if(TROUPE_MOLD AND NOT CMAKE_CROSSCOMPILING)
  string(REPLACE "<OBJECTS>" "<LINK_LIBRARIES> <OBJECTS>" link_objects_last "${CMAKE_CXX_LINK_EXECUTABLE}")
endif()
if(TROUPE_QUICK_BUILD AND link_objects_last)
  set(CMAKE_CXX_LINK_EXECUTABLE "${link_objects_last}")
  set(hardly_optimised troupe trouped troupe-recover troupe_backup_target troupe_client troupe_command_line
    troupe_config troupe_curl troupe_follow troupe_node troupe_node_data)
endif()

function(troupe_choose_optimisation target)
  if(target IN_LIST hardly_optimised)
    target_compile_options(${target} PRIVATE -Og)
  endif()
endfunction()

# troupe_link_program(<target> <libraries>): links them, after all optimised libraries of ours that they depend on.
function(troupe_link_program target)
  set(open ${ARGN})
  set(seen)
  while(hardly_optimised AND open)
    list(POP_FRONT open library)
    if(library MATCHES "^troupe::(.+)" AND TARGET ${library} AND NOT library IN_LIST seen)
      list(APPEND seen ${library})
      if(NOT troupe_${CMAKE_MATCH_1} IN_LIST hardly_optimised)
        target_link_libraries(${target} PRIVATE ${library})
      endif()
      get_target_property(needed ${library} LINK_LIBRARIES)
      list(APPEND open ${needed})
    endif()
  endwhile()
  target_link_libraries(${target} PRIVATE ${ARGN} troupe_warnings)
endfunction()
