# troupe::http: the HTTP server, without CAF. troupe::http_gateway: its port in troupe::frontend, with mounts.
# troupe::rest: the routes as pure functions. troupe::rest_mount: they on that port.
# troupe::http_embedder: the client of an external embedding service. troupe::middleman: CAF's network, TLS and the dialer.
# troupe::tls: certificates, for HTTP and for peers. troupe::json: JSON forms of values. troupe::secrets: tokens and passwords.
# troupe::transport: ports and connections of clients, for any protocol. troupe::frontend: their requests, and the actor.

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
set_source_files_properties(
  ${CMAKE_CURRENT_BINARY_DIR}/docs_ui_embedded.cpp
  PROPERTIES OBJECT_DEPENDS
             "${api_dir}/docs_ui.html;${api_dir}/docs_ui.js;${api_dir}/openapi.json;${docs_ui_dist}/swagger-ui.css;${docs_ui_dist}/swagger-ui-bundle.js"
  SKIP_UNITY_BUILD_INCLUSION ON
)
configure_file(${api_dir}/console_embedded.cpp.in ${CMAKE_CURRENT_BINARY_DIR}/console_embedded.cpp @ONLY)
set_source_files_properties(${CMAKE_CURRENT_BINARY_DIR}/console_embedded.cpp
  PROPERTIES OBJECT_DEPENDS "${console_files}" SKIP_UNITY_BUILD_INCLUSION ON)

troupe_library(tls FOLDERS tls LINKS troupe::base OpenSSL::SSL)

troupe_library(transport FOLDERS transport LINKS troupe::config troupe::tls Boost::headers)

troupe_library(json FOLDERS json LINKS troupe::command troupe::config Boost::json absl::strings)

# Readers of tables, workbooks, JSON records, dumps and directories, for POST /v1/import and the command line.
troupe_library(import FOLDERS import
  LINKS troupe::files troupe::json absl::flat_hash_map absl::str_format absl::strings ${ARCHIVE_LIBRARY} ${CSV_LIBRARY}
  ${EXPAT_LIBRARY} ZLIB::ZLIB)

troupe_library(secrets FOLDERS secrets LINKS troupe::command OpenSSL::Crypto ${ARGON2_LIBRARY})

set(gateway_sources http/gateway.cpp http/metrics.cpp)
set(mount_sources rest/import_runner.cpp rest/monitoring_port.cpp rest/mount.cpp)
file(GLOB http_sources CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} http/*.cpp)
file(GLOB rest_sources CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} rest/*.cpp)
list(REMOVE_ITEM http_sources ${gateway_sources})
list(REMOVE_ITEM rest_sources ${mount_sources})

troupe_library(http SOURCES ${http_sources} LINKS troupe::json troupe::transport Boost::url)

troupe_library(rest
  SOURCES ${rest_sources} ${CMAKE_CURRENT_BINARY_DIR}/docs_ui_embedded.cpp ${CMAKE_CURRENT_BINARY_DIR}/console_embedded.cpp
  LINKS troupe::http troupe::import troupe::secrets OpenSSL::Crypto)
add_dependencies(troupe_rest troupe_console)

troupe_library(frontend FOLDERS frontend
  LINKS troupe::json troupe::secrets troupe::transport troupe::messages prometheus-cpp::core spdlog::spdlog)

troupe_library(http_gateway SOURCES ${gateway_sources} LINKS troupe::http troupe::frontend)

troupe_library(rest_mount SOURCES ${mount_sources} LINKS troupe::rest troupe::http_gateway)

# troupe::etcd_schema: the messages of etcd's protocol. troupe::etcd_translation: they in troupe's terms and as JSON,
# as pure functions. troupe::etcd: the services.
set(generated ${PROJECT_BINARY_DIR}/generated)
file(MAKE_DIRECTORY ${generated})
add_custom_command(OUTPUT ${generated}/net/etcd/rpc.pb.cc ${generated}/net/etcd/rpc.pb.h DEPENDS etcd/rpc.proto
  COMMAND protobuf::protoc --proto_path=${PROJECT_SOURCE_DIR} --cpp_out=${generated} net/etcd/rpc.proto VERBATIM)
add_custom_target(generated_headers DEPENDS ${generated}/net/etcd/rpc.pb.h)
add_library(troupe_etcd_schema STATIC ${generated}/net/etcd/rpc.pb.cc)
add_dependencies(troupe_etcd_schema generated_headers)
target_include_directories(troupe_etcd_schema SYSTEM PUBLIC ${generated})
target_link_libraries(troupe_etcd_schema PUBLIC protobuf::libprotobuf)
add_library(troupe::etcd_schema ALIAS troupe_etcd_schema)
troupe_library(etcd_translation FOLDERS etcd/translation LINKS troupe::etcd_schema troupe::json)
troupe_library(etcd FOLDERS etcd LINKS troupe::etcd_translation troupe::http_gateway)

# troupe::grpc: gRPC for any service. troupe::grpc_session: its bytes, without sockets and the front end.
troupe_library(grpc_session
  SOURCES grpc/headers.cpp grpc/idle_resets.cpp grpc/inflate.cpp grpc/send_queue.cpp grpc/session.cpp grpc/stream.cpp
  LINKS troupe::secrets ${NGHTTP2_LIBRARY} ZLIB::ZLIB)
troupe_library(grpc SOURCES grpc/connection.cpp grpc/server.cpp grpc/standard_metrics.cpp
  LINKS troupe::grpc_session troupe::frontend)

troupe_library(http_embedder FOLDERS embedding LINKS troupe::config troupe::search Boost::json CURL::libcurl)

troupe_library(middleman FOLDERS peers LINKS troupe::messages troupe::tls CAF::io)
target_precompile_headers(troupe_middleman PRIVATE <caf/all.hpp> <caf/io/all.hpp>)
