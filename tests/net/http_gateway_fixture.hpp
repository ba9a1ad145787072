#pragma once

// The front end with HTTP, and a fake node.

#include "net/rest/mount.hpp"

#include "tests/net/frontend_fixture.hpp"
#include "tests/net/http_client.hpp"

namespace troupe::net::test {

class http_gateway_test : public frontend_fixture {
protected:
  /// Without run().
  void serve_http(api_options api = {}, http_hosts hosts = {}) {
    make_loop();
    http_gateway_options options;
    options.port = 0;
    options.hosts = std::move(hosts);
    options.limits = limits;
    gateway = loop->serve<http_gateway>(std::move(options)).value();
    gateway->mount(std::make_shared<rest_mount>(gateway->front(), *gateway, std::move(api)));
  }
  void start(api_options api = {}, http_hosts hosts = {}) {
    serve_http(std::move(api), std::move(hosts));
    run();
  }
  static std::string get(std::string_view target) {
    return "GET " + std::string{target} + " HTTP/1.1\r\nHost: t\r\n\r\n";
  }
  static std::string put(std::string_view target, std::string_view body) {
    return "PUT " + std::string{target} +
           " HTTP/1.1\r\nHost: t\r\nContent-Length: " + std::to_string(body.size()) + "\r\n\r\n" +
           std::string{body};
  }

  server_limits limits; ///< for start()
  http_gateway* gateway = nullptr;
};

} // namespace troupe::net::test
