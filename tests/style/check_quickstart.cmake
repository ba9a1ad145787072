# Builds what deploy/quickstart builds, but through the compiler cache. FOLDER lies beside the release build, so that
# the cache has every object already.
# Usage: cmake -DROOT=... -DFOLDER=... -DCCACHE=... -P check_quickstart.cmake
execute_process(
  COMMAND ${CMAKE_COMMAND} --preset quickstart -B ${FOLDER} -DTROUPE_CCACHE=${CCACHE}
  WORKING_DIRECTORY ${ROOT} OUTPUT_QUIET COMMAND_ERROR_IS_FATAL ANY)
execute_process(
  COMMAND ${CMAKE_COMMAND} --build ${FOLDER} --target trouped troupe troupe-recover
  COMMAND_ERROR_IS_FATAL ANY)
