# The target troupe_console builds the page /console/ into this build folder, from where net/ embeds it.

set(files index.html icon.svg licenses.txt products.csv console.js console.js.gz console.css console.css.gz)
if(NOT TROUPE_WEB_PAGES)
  troupe_empty_files(${CMAKE_CURRENT_BINARY_DIR}/empty ${files})
  add_custom_target(troupe_console)
  set(console_dist ${CMAKE_CURRENT_BINARY_DIR}/empty PARENT_SCOPE)
  return()
endif()

find_program(NODE_PROGRAM NAMES node nodejs)
if(NOT NODE_PROGRAM OR NOT EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/node_modules/vite/package.json)
  message(FATAL_ERROR "Node.js or console/node_modules is missing: run deploy/install-dependencies once, "
                      "or build without the console (-DTROUPE_WEB_PAGES=OFF)")
endif()

file(GLOB_RECURSE sources CONFIGURE_DEPENDS src/* public/* ${PROJECT_SOURCE_DIR}/client/js/src/*)
set(dist ${CMAKE_CURRENT_BINARY_DIR}/dist)
list(TRANSFORM files PREPEND ${dist}/)
add_custom_command(OUTPUT ${files}
  COMMAND ${NODE_PROGRAM} ${CMAKE_CURRENT_SOURCE_DIR}/build.mjs ${dist}
  DEPENDS ${sources} build.mjs index.html package-lock.json tsconfig.json ${PROJECT_SOURCE_DIR}/examples/products.csv
  COMMENT "Building the console" VERBATIM)
add_custom_target(troupe_console DEPENDS ${files})

set(console_dist ${dist} PARENT_SCOPE)
set(console_files ${files} PARENT_SCOPE)
