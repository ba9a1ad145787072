# The install component client-dev: what programs need that use the C++ client, with CMake or pkg-config.
include(GNUInstallDirs)
include(CMakePackageConfigHelpers)

# One archive with the objects of all libraries of ours that the client is made of.
set(parts base command raft messages tls middleman client)
set(objects)
foreach(part ${parts})
  foreach(target troupe_${part}_hot troupe_${part})
    if(TARGET ${target})
      list(APPEND objects $<TARGET_OBJECTS:${target}>)
    endif()
  endforeach()
endforeach()
add_library(troupe_client_package STATIC ${objects})
set_target_properties(troupe_client_package PROPERTIES OUTPUT_NAME troupe EXPORT_NAME client LINKER_LANGUAGE CXX)
target_compile_features(troupe_client_package INTERFACE cxx_std_23)
target_compile_definitions(troupe_client_package INTERFACE ${TROUPE_UNOPTIMISED_CAF}) # see dependencies.cmake
target_link_libraries(troupe_client_package
  INTERFACE CAF::io Boost::headers Boost::serialization OpenSSL::SSL)

set(package_dir ${CMAKE_INSTALL_LIBDIR}/cmake/troupe)
install(TARGETS troupe_client_package EXPORT troupeTargets
  ARCHIVE DESTINATION ${CMAKE_INSTALL_LIBDIR} COMPONENT client-dev
  INCLUDES DESTINATION ${CMAKE_INSTALL_INCLUDEDIR})
install(EXPORT troupeTargets NAMESPACE troupe:: DESTINATION ${package_dir} COMPONENT client-dev)
# A program written against a release keeps working with every later one.
write_basic_package_version_file(troupeConfigVersion.cmake VERSION ${TROUPE_VERSION} COMPATIBILITY AnyNewerVersion)
install(FILES troupeConfig.cmake ${PROJECT_SOURCE_DIR}/cmake/FindCAF.cmake ${CMAKE_CURRENT_BINARY_DIR}/troupeConfigVersion.cmake
  DESTINATION ${package_dir} COMPONENT client-dev)

file(RELATIVE_PATH prefix_from_pc /${CMAKE_INSTALL_LIBDIR}/pkgconfig /)
configure_file(troupe.pc.in troupe.pc @ONLY)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/troupe.pc DESTINATION ${CMAKE_INSTALL_LIBDIR}/pkgconfig COMPONENT client-dev)

set(headers ${CMAKE_CURRENT_BINARY_DIR}/include/troupe)
install(CODE "
  file(REMOVE_RECURSE \"${headers}\")
  set(SOURCE \"${PROJECT_SOURCE_DIR}\")
  set(TO \"${headers}\")
  set(HEADERS client/client.hpp client/recipes.hpp client/store_actor.hpp client/watching.hpp command/vectors.hpp)
  include(\"${CMAKE_CURRENT_SOURCE_DIR}/copy_headers.cmake\")"
  COMPONENT client-dev)
install(DIRECTORY ${headers} DESTINATION ${CMAKE_INSTALL_INCLUDEDIR} COMPONENT client-dev)
