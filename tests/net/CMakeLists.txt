troupe_test(net_peers_test SOURCES client_frames_test.cpp dialer_test.cpp name_resolver_test.cpp peer_*_test.cpp tls_credentials_test.cpp
  LINKS troupe::middleman WITH_CAF)
troupe_test(net_grpc_test SOURCES etcd_*_test.cpp grpc_*_test.cpp LINKS troupe::etcd_translation troupe::grpc_session)
troupe_test(net_http_test SOURCES *_test.cpp SUPPORT http_client.cpp LINKS troupe::serving troupe::http_embedder WITH_CAF)

# tests/reference reads its output.
add_executable(print_search_parameters print_search_parameters.cpp)
target_link_libraries(print_search_parameters PRIVATE troupe::formats troupe_warnings)
troupe_test_tool(print_search_parameters)
