# All targets are created by these functions, so that warnings and include directories are the same
# everywhere.

add_library(troupe_warnings INTERFACE)
target_compile_options(troupe_warnings INTERFACE -Wall -Wextra -Wpedantic -Wnon-virtual-dtor -Woverloaded-virtual -Wimplicit-fallthrough)
# Warnings are errors with the compilers that the tests use. A newer compiler's must not stop a user's build.
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 17
   OR CMAKE_CXX_COMPILER_ID STREQUAL Clang AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 23)
  target_compile_options(troupe_warnings INTERFACE $<$<BOOL:${TROUPE_WERROR}>:-Werror>)
endif()
# g++ emits false warnings when a variant or optional is moved in inlined code (GCC bugs 80635, 105562).
# ccache supports gcc's precompiled headers only with -fpch-preprocess, which clang does not have.
target_compile_options(troupe_warnings INTERFACE $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized -fpch-preprocess>)
# A unity build includes the source files, so g++ takes what they define for the content of headers.
target_compile_options(troupe_warnings INTERFACE $<$<AND:$<CXX_COMPILER_ID:GNU>,$<BOOL:${CMAKE_UNITY_BUILD}>>:-Wno-subobject-linkage>)
# clang does not notice that a generic lambda uses `this` to call a member.
target_compile_options(troupe_warnings INTERFACE $<$<CXX_COMPILER_ID:Clang>:-Wno-unused-lambda-capture>)
# Debian 12's Abseil includes <ciso646>, which has a #warning.
target_compile_options(troupe_warnings INTERFACE -Wno-cpp)

# troupe_library(<name> [FOLDERS ...] [SOURCES ...] [PRECOMPILED <set>] LINKS ...): a static library named
# troupe_<name>, built from all .cpp files in the folders and from the listed sources. New files in a folder are found
# automatically. The sets are in precompiled.cmake, and units.cmake says how sources are grouped and optimised.
function(troupe_library name)
  cmake_parse_arguments(arg "" "PRECOMPILED" "FOLDERS;SOURCES;LINKS" ${ARGN})
  foreach(folder ${arg_FOLDERS})
    file(GLOB found CONFIGURE_DEPENDS ${folder}/*.cpp)
    list(APPEND arg_SOURCES ${found})
  endforeach()
  troupe_take_hot(arg_SOURCES hot)
  if(hot) # Another level needs other precompiled headers, and those belong to a target.
    add_library(troupe_${name}_hot OBJECT ${hot})
    target_link_libraries(troupe_${name}_hot PRIVATE ${arg_LINKS} troupe_warnings)
    target_include_directories(troupe_${name}_hot PRIVATE ${PROJECT_SOURCE_DIR})
    troupe_merge(troupe_${name}_hot)
    if(arg_PRECOMPILED)
      troupe_precompile(troupe_${name}_hot values)
    endif()
    list(PREPEND arg_SOURCES $<TARGET_OBJECTS:troupe_${name}_hot>)
    set_property(GLOBAL APPEND PROPERTY TROUPE_HOT_OBJECTS $<TARGET_OBJECTS:troupe_${name}_hot>)
  endif()
  add_library(troupe_${name} STATIC ${arg_SOURCES})
  target_link_libraries(troupe_${name} PUBLIC ${arg_LINKS} PRIVATE troupe_warnings)
  target_include_directories(troupe_${name} PUBLIC ${PROJECT_SOURCE_DIR})
  troupe_merge(troupe_${name})
  troupe_optimise_less(troupe_${name})
  if(arg_PRECOMPILED)
    troupe_precompile(troupe_${name} ${arg_PRECOMPILED})
  endif()
  add_library(troupe::${name} ALIAS troupe_${name})
endfunction()

# troupe_program(<name> SOURCES ... [PRECOMPILED <set>] LINKS ...): an executable under <build>/bin.
function(troupe_program name)
  cmake_parse_arguments(arg "" "PRECOMPILED" "SOURCES;LINKS" ${ARGN})
  add_executable(${name} ${arg_SOURCES})
  target_link_libraries(${name} PRIVATE ${arg_LINKS} troupe_warnings)
  set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
  troupe_merge(${name})
  troupe_optimise_less(${name})
  if(arg_PRECOMPILED)
    troupe_precompile(${name} ${arg_PRECOMPILED})
  endif()
endfunction()

# troupe_empty_files(<directory> <names>): what is embedded in the place of the web pages if TROUPE_WEB_PAGES is off. So
# the option changes no compiler flag, and net/rest/docs_ui.cpp tells by the size.
function(troupe_empty_files directory)
  foreach(name ${ARGN})
    file(CONFIGURE OUTPUT ${directory}/${name} CONTENT "")
  endforeach()
endfunction()
