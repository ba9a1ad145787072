troupe_test(net_http_api_test
  SOURCES http_api_ends_test.cpp http_api_fuzz_test.cpp http_api_read_test.cpp http_api_refused_test.cpp http_api_search_test.cpp http_api_watch_test.cpp http_api_write_test.cpp
          http_hosts_test.cpp http_text_test.cpp openapi_test.cpp
  LINKS troupe::http)
troupe_test(net_http_server_test SOURCES http_client.cpp http_server_limits_test.cpp http_server_test.cpp http_stream_test.cpp http_tls_test.cpp
  LINKS troupe::http)
troupe_test(net_http_gateway_test SOURCES http_browser_test.cpp http_client.cpp http_gateway_test.cpp http_watch_test.cpp slow_requests_test.cpp watch_streams_test.cpp
  LINKS troupe::http_gateway)
troupe_test(net_http_embedder_test SOURCES http_embedder_test.cpp LINKS troupe::http_embedder)
troupe_test(net_peers_test SOURCES client_frames_test.cpp dialer_test.cpp name_resolver_test.cpp tls_credentials_test.cpp LINKS troupe::middleman)
