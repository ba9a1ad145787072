# What deploy/archive/assemble needs besides the programs. Sanitizers cannot be linked statically.
if(TROUPE_SANITIZE STREQUAL "")
  troupe_program(troupe-launcher SOURCES launcher.cpp)
  target_include_directories(troupe-launcher PRIVATE ${PROJECT_SOURCE_DIR}) # for tests/lint
  target_link_options(troupe-launcher PRIVATE -static)
endif()
