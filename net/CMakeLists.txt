# Each library compiles the templates of Asio and of the requests again. So there are few: apart from troupe::serving
# stands only what the clients or the fuzz targets need without it.

set(docs_ui_dist ${CMAKE_CURRENT_SOURCE_DIR}/docs-ui/node_modules/swagger-ui-dist)
if(NOT TROUPE_WEB_PAGES)
  set(docs_ui_dist ${CMAKE_CURRENT_BINARY_DIR}/empty)
  troupe_empty_files(${docs_ui_dist} swagger-ui.css swagger-ui-bundle.js favicon-32x32.png LICENSE NOTICE)
elseif(NOT EXISTS ${docs_ui_dist}/swagger-ui-bundle.js)
  message(FATAL_ERROR "Swagger UI is missing under net/docs-ui/node_modules: run deploy/install-dependencies once, "
                      "or build without /docs (-DTROUPE_WEB_PAGES=OFF)")
endif()
set(api_dir ${CMAKE_CURRENT_SOURCE_DIR}/rest)
configure_file(${api_dir}/docs_ui_embedded.cpp.in ${CMAKE_CURRENT_BINARY_DIR}/docs_ui_embedded.cpp @ONLY)
# The compiler does not report the files that .incbin reads as dependencies, and CMake forgets them in a unity build.
# Link-time optimisation does not see the symbols that assembly defines.
set_source_files_properties(
  ${CMAKE_CURRENT_BINARY_DIR}/docs_ui_embedded.cpp
  PROPERTIES OBJECT_DEPENDS
             "${api_dir}/docs_ui.html;${api_dir}/docs_ui.js;${api_dir}/openapi.json;${docs_ui_dist}/swagger-ui.css;${docs_ui_dist}/swagger-ui-bundle.js"
  COMPILE_OPTIONS -fno-lto SKIP_UNITY_BUILD_INCLUSION ON SKIP_PRECOMPILE_HEADERS ON
)
configure_file(${api_dir}/console_embedded.cpp.in ${CMAKE_CURRENT_BINARY_DIR}/console_embedded.cpp @ONLY)
set_source_files_properties(${CMAKE_CURRENT_BINARY_DIR}/console_embedded.cpp
  PROPERTIES OBJECT_DEPENDS "${console_files}" COMPILE_OPTIONS -fno-lto SKIP_UNITY_BUILD_INCLUSION ON SKIP_PRECOMPILE_HEADERS ON)

troupe_library(curl FOLDERS curl LINKS troupe::base CURL::libcurl OpenSSL::SSL)

troupe_library(tls FOLDERS tls LINKS troupe::base OpenSSL::SSL)

troupe_library(secrets FOLDERS secrets LINKS troupe::command OpenSSL::Crypto ${ARGON2_LIBRARY})

troupe_library(jwt FOLDERS jwt PRECOMPILED values LINKS troupe::formats Boost::json OpenSSL::Crypto)

# The parts of the protocols that know the front end.
set(serving_sources http/gateway.cpp http/metrics.cpp rest/job_runner.cpp rest/monitoring_port.cpp rest/mount.cpp
  mcp/mount.cpp grpc/connection.cpp grpc/server.cpp grpc/standard_metrics.cpp)
foreach(protocol http rest mcp grpc)
  file(GLOB ${protocol}_sources CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} ${protocol}/*.cpp)
  list(REMOVE_ITEM ${protocol}_sources ${serving_sources})
endforeach()

list(TRANSFORM serving_sources REPLACE "\\.cpp$" "" OUTPUT_VARIABLE serving_names)
troupe_unit(other ${serving_names})
troupe_unit(connections HOT http/connection http/parser http/target http/wire)
troupe_unit(routes rest/*)
troupe_library(rest FOLDERS transport SOURCES ${http_sources} ${rest_sources} ${mcp_sources}
  ${CMAKE_CURRENT_BINARY_DIR}/docs_ui_embedded.cpp ${CMAKE_CURRENT_BINARY_DIR}/console_embedded.cpp PRECOMPILED values
  LINKS troupe::formats troupe::jwt troupe::secrets troupe::tls Boost::url spdlog::spdlog)
add_dependencies(troupe_rest troupe_console)

# troupe::etcd_schema: the messages of etcd's protocol. troupe::etcd_translation: they in troupe's terms and as JSON,
# as pure functions.
set(generated ${PROJECT_BINARY_DIR}/generated)
file(MAKE_DIRECTORY ${generated})
add_custom_command(OUTPUT ${generated}/net/etcd/rpc.pb.cc ${generated}/net/etcd/rpc.pb.h DEPENDS etcd/rpc.proto
  COMMAND protobuf::protoc --proto_path=${PROJECT_SOURCE_DIR} --cpp_out=${generated} net/etcd/rpc.proto VERBATIM)
add_custom_target(generated_headers DEPENDS ${generated}/net/etcd/rpc.pb.h)
add_library(troupe_etcd_schema STATIC ${generated}/net/etcd/rpc.pb.cc)
add_dependencies(troupe_etcd_schema generated_headers)
troupe_optimise_less(troupe_etcd_schema)
set_target_properties(troupe_etcd_schema PROPERTIES UNITY_BUILD OFF) # or the compiler cache sees the build directory
target_include_directories(troupe_etcd_schema SYSTEM PUBLIC ${generated})
target_link_libraries(troupe_etcd_schema PUBLIC protobuf::libprotobuf)
add_library(troupe::etcd_schema ALIAS troupe_etcd_schema)
troupe_library(etcd_translation FOLDERS etcd/translation PRECOMPILED values LINKS troupe::etcd_schema troupe::formats)

troupe_unit(session HOT grpc/headers grpc/send_queue grpc/session grpc/stream)
troupe_library(grpc_session SOURCES ${grpc_sources} PRECOMPILED values
  LINKS troupe::secrets Boost::url ${NGHTTP2_LIBRARY} ZLIB::ZLIB)

troupe_unit(etcd etcd/*)
troupe_library(serving FOLDERS frontend etcd SOURCES ${serving_sources} PRECOMPILED caf
  LINKS troupe::etcd_translation troupe::grpc_session troupe::messages troupe::rest prometheus-cpp::core spdlog::spdlog)

troupe_library(http_embedder FOLDERS embedding PRECOMPILED values
  LINKS troupe::config troupe::search Boost::json troupe::curl)

troupe_library(middleman FOLDERS peers PRECOMPILED caf LINKS troupe::messages troupe::tls CAF::io)
