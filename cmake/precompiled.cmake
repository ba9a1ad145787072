# Precompiled headers that all targets share. Parsing them takes longer than compiling most sources.

set(headers_of_values algorithm charconv chrono cmath deque filesystem functional map set span
  base/archive.hpp base/compiled_format.hpp command/codec.hpp command/request.hpp)
set(headers_of_caf ${headers_of_values} caf/all.hpp caf/io/all.hpp messages/requests.hpp messages/type_ids.hpp
  cmake/compiled_fmt.hpp)
set(links_of_caf CAF::io spdlog::spdlog)
foreach(set values caf)
  set(headers_of_${set}_tests ${headers_of_${set}} random gmock/gmock.h)
  set(links_of_${set}_tests ${links_of_${set}} GTest::gmock)
endforeach()

# troupe_precompile(<target> <set>): the target uses one of the sets above. A precompiled header holds the options that
# it was compiled with, so a source with options of its own needs SKIP_PRECOMPILE_HEADERS.
function(troupe_precompile target set)
  if(CMAKE_DISABLE_PRECOMPILE_HEADERS)
    return()
  endif()
  set(owner precompiled_${set})
  get_target_property(is_less_optimised ${target} TROUPE_LESS_OPTIMISED)
  if(is_less_optimised)
    string(APPEND owner _less_optimised)
  endif()
  set(links Boost::headers Boost::serialization ${links_of_${set}})
  if(NOT TARGET ${owner})
    file(CONFIGURE OUTPUT ${owner}.cpp CONTENT "")
    add_library(${owner} OBJECT EXCLUDE_FROM_ALL ${CMAKE_CURRENT_BINARY_DIR}/${owner}.cpp)
    target_include_directories(${owner} PRIVATE ${PROJECT_SOURCE_DIR})
    target_link_libraries(${owner} PRIVATE ${links} troupe_warnings)
    # In angle brackets, since an absolute path would tie the compiler cache to one checkout.
    list(TRANSFORM headers_of_${set} REPLACE ".+" "<\\0>" OUTPUT_VARIABLE headers)
    target_precompile_headers(${owner} PRIVATE ${headers})
    if(set MATCHES _tests)
      troupe_test_tool(${owner})
    elseif(is_less_optimised)
      troupe_optimise_less(${owner})
    endif()
  endif()
  target_link_libraries(${target} PRIVATE ${links})
  target_compile_options(${target} PRIVATE -fPIC) # programs would get -fPIE, for which the header is not valid
  target_precompile_headers(${target} REUSE_FROM ${owner})
endfunction()
