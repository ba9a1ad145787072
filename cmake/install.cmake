# What `cmake --install` installs, and how deploy/package makes Debian packages from it: one package for each component.
#
#   component    package              contents
#   server       troupe               programs, GCC's runtime, manuals, completion; in the package also the service
#   model-minilm troupe-model-minilm  the built-in model, all-MiniLM-L6-v2
#   python       python3-troupe       the Python client
#   client-dev   libtroupe-client-dev the C++ client
#
# EXCLUDE_FROM_ALL marks what only the packages contain.
include(GNUInstallDirs)

set(programs trouped troupe troupe-recover)
install(TARGETS ${programs} COMPONENT server)

# Debian's libstdc++ and libgcc_s are too old, so the programs bring the compiler's, in lib/troupe beside their bin/, in
# the build as in an installation. Debian's libraries then use these too: a process has one library of a name. The
# copies lose their own search path, which would lead to directories above the installation.
set(runtime "")
file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/lib/troupe)
foreach(library libstdc++.so.6 libgcc_s.so.1)
  set(copy ${PROJECT_BINARY_DIR}/lib/troupe/${library})
  add_custom_command(OUTPUT ${copy} DEPENDS ${path_of_${library}} VERBATIM # toolchain.cmake has found it
    COMMAND ${CMAKE_STRIP} --strip-unneeded -o ${copy} ${path_of_${library}}
    COMMAND ${CMAKE_COMMAND} -DFILE=${copy} -P ${PROJECT_SOURCE_DIR}/cmake/package/remove_rpath.cmake)
  list(APPEND runtime ${copy})
endforeach()
add_custom_target(gcc_runtime DEPENDS ${runtime})
if(TROUPE_SANITIZE STREQUAL "") # a sanitizer's library stays with the compiler
  foreach(program ${programs})
    add_dependencies(${program} gcc_runtime)
    set_target_properties(${program} PROPERTIES INSTALL_RPATH "$ORIGIN/../lib/troupe" BUILD_WITH_INSTALL_RPATH ON)
  endforeach()
  install(FILES ${runtime} DESTINATION lib/troupe COMPONENT server)
  install(FILES deploy/gcc-runtime.LICENSE DESTINATION ${CMAKE_INSTALL_DOCDIR} COMPONENT server)
endif()

# deploy/package --optimize builds the server apart, because the client's library must link with any compiler.
install(CODE "
  if(DEFINED ENV{TROUPE_OPTIMIZED_SERVER})
    execute_process(COMMAND ${CMAKE_STRIP} \"\$ENV{TROUPE_OPTIMIZED_SERVER}\"
      -o \"\$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}/${CMAKE_INSTALL_BINDIR}/trouped\" COMMAND_ERROR_IS_FATAL ANY)
  endif()" COMPONENT server)
install(PROGRAMS deploy/make-certificates DESTINATION ${CMAKE_INSTALL_DATADIR}/troupe COMPONENT server)
install(FILES deploy/completion/troupe.bash RENAME troupe
  DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions COMPONENT server)
install(FILES deploy/completion/_troupe DESTINATION ${CMAKE_INSTALL_DATADIR}/zsh/vendor-completions COMPONENT server)
if(TROUPE_WEB_PAGES)
  # The server contains Swagger UI.
  set(docs_ui ${PROJECT_SOURCE_DIR}/net/docs-ui/node_modules/swagger-ui-dist)
  install(FILES ${docs_ui}/NOTICE DESTINATION ${CMAKE_INSTALL_DOCDIR} RENAME swagger-ui.NOTICE COMPONENT server)
  install(FILES ${docs_ui}/swagger-ui-bundle.js.LICENSE.txt DESTINATION ${CMAKE_INSTALL_DOCDIR} RENAME swagger-ui.LICENSE
    COMPONENT server)
  # And Preact and uPlot, in the console.
  install(FILES ${console_dist}/licenses.txt DESTINATION ${CMAKE_INSTALL_DOCDIR} RENAME console.LICENSE COMPONENT server)
endif()
install(FILES ${PROJECT_BINARY_DIR}/word-lists.LICENSE DESTINATION ${CMAKE_INSTALL_DOCDIR} COMPONENT server)
install(FILES deploy/cluster.toml deploy/cluster-tls.toml deploy/single.toml deploy/nginx.conf deploy/alerts.yml deploy/dashboard.json
  examples/products.csv examples/help-centre.json examples/stores.jsonl
  DESTINATION ${CMAKE_INSTALL_DOCDIR}/examples COMPONENT server)
install(DIRECTORY docs DESTINATION ${CMAKE_INSTALL_DOCDIR} COMPONENT server FILES_MATCHING PATTERN "*.md"
        PATTERN "*.svg" PATTERN "*.png" PATTERN "*.txt")
install(CODE "
  set(source \"${PROJECT_SOURCE_DIR}\")
  cmake_path(APPEND CMAKE_INSTALL_PREFIX \"${CMAKE_INSTALL_DOCDIR}\" OUTPUT_VARIABLE installed)
  string(PREPEND installed \"\$ENV{DESTDIR}\")
  include(\"${PROJECT_SOURCE_DIR}/cmake/package/link_manual.cmake\")" COMPONENT server)
# bash-completion looks for a file with the name of the program. The manual pages are made at the installation, from the programs.
install(CODE "
  set(root \"\$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}/${CMAKE_INSTALL_DATADIR}\")
  foreach(program trouped troupe-recover)
    file(CREATE_LINK troupe \"\${root}/bash-completion/completions/\${program}\" SYMBOLIC)
  endforeach()
  find_program(TROUPE_HELP2MAN help2man)
  if(TROUPE_HELP2MAN)
    execute_process(COMMAND \"${PROJECT_SOURCE_DIR}/deploy/make-manuals\" \"${PROJECT_BINARY_DIR}/bin\" \"\${root}/man\"
                    COMMAND_ERROR_IS_FATAL ANY)
  else()
    message(STATUS \"No manual pages: help2man is not installed\")
  endif()" COMPONENT server)

install(FILES deploy/debian/cluster.toml DESTINATION /etc/troupe COMPONENT server EXCLUDE_FROM_ALL)
install(FILES deploy/debian/troupe.default DESTINATION /etc/default RENAME troupe COMPONENT server EXCLUDE_FROM_ALL)
install(FILES deploy/debian/troupe.logrotate DESTINATION /etc/logrotate.d RENAME troupe COMPONENT server EXCLUDE_FROM_ALL)
install(FILES deploy/debian/troupe.service deploy/debian/troupe-follow@.service DESTINATION lib/systemd/system
  COMPONENT server EXCLUDE_FROM_ALL)

install(DIRECTORY build/model/all-MiniLM-L6-v2 DESTINATION ${CMAKE_INSTALL_DATADIR}/troupe
  COMPONENT model-minilm EXCLUDE_FROM_ALL)
install(DIRECTORY client/python/troupe DESTINATION lib/python3/dist-packages
  COMPONENT python EXCLUDE_FROM_ALL PATTERN __pycache__ EXCLUDE)

# --- the packages ---

set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_NAME troupe)
set(CPACK_PACKAGE_VERSION ${TROUPE_PACKAGE_VERSION})
set(CPACK_PACKAGE_CONTACT "troupe maintainers <maintainers@troupe.example>")
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_SET_DESTDIR ON) # needed for files in /etc
set(CPACK_INSTALL_PREFIX /usr)
set(CPACK_STRIP_FILES ON)
set(CPACK_INSTALL_DEFAULT_DIRECTORY_PERMISSIONS
  OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)
set(CPACK_THREADS 0)
set(CPACK_DEB_COMPONENT_INSTALL ON)
set(CPACK_COMPONENTS_GROUPING IGNORE)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_COMPRESSION_TYPE xz)
set(TROUPE_PACKAGE_REVISION 1 CACHE STRING "Number behind the version of the Debian packages, for several builds of one version")
set(CPACK_DEBIAN_PACKAGE_RELEASE ${TROUPE_PACKAGE_REVISION})
string(TIMESTAMP TROUPE_PACKAGE_DATE "%a, %d %b %Y %H:%M:%S +0000" UTC) # of the commit, if SOURCE_DATE_EPOCH is set

# troupe_package(<component> NAME <package> SECTION <section> SUMMARY <line> DESCRIPTION <text> [DEPENDS ...] [RECOMMENDS ...]
#   [SUGGESTS ...] [CONTROL <files>] [ARCHITECTURE_ALL]): describes a Debian package. Libraries that programs need are found by
# dpkg-shlibdeps.
macro(troupe_package component)
  cmake_parse_arguments(arg "ARCHITECTURE_ALL" "NAME;SECTION;SUMMARY;DESCRIPTION;DEPENDS;RECOMMENDS;SUGGESTS" "CONTROL" ${ARGN})
  string(TOUPPER ${component} upper)
  set(CPACK_DEBIAN_${upper}_PACKAGE_NAME ${arg_NAME})
  set(CPACK_DEBIAN_${upper}_PACKAGE_SECTION ${arg_SECTION})
  set(CPACK_DEBIAN_${upper}_DESCRIPTION "${arg_SUMMARY}\n${arg_DESCRIPTION}")
  set(CPACK_DEBIAN_${upper}_PACKAGE_DEPENDS "${arg_DEPENDS}")
  set(CPACK_DEBIAN_${upper}_PACKAGE_RECOMMENDS "${arg_RECOMMENDS}")
  set(CPACK_DEBIAN_${upper}_PACKAGE_SUGGESTS "${arg_SUGGESTS}")
  set(CPACK_DEBIAN_${upper}_PACKAGE_CONTROL_EXTRA "${arg_CONTROL}")
  if(arg_ARCHITECTURE_ALL)
    set(CPACK_DEBIAN_${upper}_PACKAGE_ARCHITECTURE all)
  else()
    set(CPACK_DEBIAN_${upper}_PACKAGE_SHLIBDEPS ON)
  endif()
  # Debian's policy asks for these files in each package.
  set(documents ${PROJECT_BINARY_DIR}/packages/${arg_NAME})
  set(TROUPE_PACKAGE_NAME ${arg_NAME})
  configure_file(deploy/debian/changelog.in ${documents}/changelog.Debian @ONLY)
  execute_process(COMMAND gzip --best --no-name --force ${documents}/changelog.Debian COMMAND_ERROR_IS_FATAL ANY)
  install(FILES ${documents}/changelog.Debian.gz deploy/debian/copyright DESTINATION share/doc/${arg_NAME}
    COMPONENT ${component} EXCLUDE_FROM_ALL)
endmacro()

# The control files get their permissions here: CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION makes `triggers` executable.
set(readable OWNER_READ OWNER_WRITE GROUP_READ WORLD_READ)
file(COPY deploy/debian/troupe deploy/debian/python3-troupe DESTINATION control FILE_PERMISSIONS ${readable}
  REGEX "/(pre|post)(inst|rm)$" PERMISSIONS ${readable} OWNER_EXECUTE GROUP_EXECUTE WORLD_EXECUTE)
set(control ${PROJECT_BINARY_DIR}/control/troupe)
troupe_package(server NAME troupe SECTION database
  SUMMARY "replicated key-value store with search"
  DESCRIPTION
"Nodes, usually three, form one Raft group and serve HTTP and JSON. An
acknowledged write is on stable storage on a majority of the nodes, every
command is strictly serializable, and a search on any node finds every
acknowledged write.

The package starts a single node for clients on this machine."
  DEPENDS adduser RECOMMENDS "ca-certificates, openssl, tzdata" SUGGESTS "troupe-model-minilm, logrotate"
  CONTROL ${control}/conffiles ${control}/triggers ${control}/postinst ${control}/prerm ${control}/postrm)
troupe_package(model-minilm NAME troupe-model-minilm SECTION database ARCHITECTURE_ALL
  SUMMARY "English model all-MiniLM-L6-v2 for semantic search in troupe"
  DESCRIPTION
"With this embedding model troupe finds English values by their meaning. The
setting provider = 'builtin' in the table [embedding] selects it."
  SUGGESTS troupe)
set(control ${PROJECT_BINARY_DIR}/control/python3-troupe)
troupe_package(python NAME python3-troupe SECTION python ARCHITECTURE_ALL
  SUMMARY "Python client for troupe, a replicated key-value store"
  DESCRIPTION
"A client for threads and one for asyncio. They use the HTTP interface, and
nothing but the standard library."
  DEPENDS "python3:any (>= 3.9)" CONTROL ${control}/postinst ${control}/prerm)

set(boost ${Boost_VERSION_MAJOR}.${Boost_VERSION_MINOR})
troupe_package(client-dev NAME libtroupe-client-dev SECTION libdevel
  SUMMARY "C++ client for troupe, a replicated key-value store"
  DESCRIPTION
"Headers and a static library, for CMake (find_package) and pkg-config.
Programs that use them need C++23 and GCC 16 or newer."
  DEPENDS "libcaf-dev, libboost${boost}-dev, libboost-serialization${boost}-dev, libssl-dev")

# What deploy/package builds.
add_custom_target(packaged DEPENDS ${programs} troupe_client_package)
if(TARGET troupe-launcher)
  add_dependencies(packaged troupe-launcher)
endif()
get_cmake_property(CPACK_COMPONENTS_ALL COMPONENTS)
list(REMOVE_ITEM CPACK_COMPONENTS_ALL Unspecified)
include(CPack)
