#pragma once

// Unary gRPC calls, with libcurl. Blocking; for one thread.

#include "base/result.hpp"

#include <chrono>
#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

namespace troupe::importer {

struct grpc_options {
  std::string endpoint{}; ///< HOST:PORT, perhaps after http:// or https://. Without: TLS if a file is given
  std::string ca{};       ///< PEM files, or empty
  std::string certificate{};
  std::string key{};
  std::chrono::milliseconds timeout{10'000}; ///< for connecting, and for silence during a call
};

struct grpc_reply {
  static constexpr int resource_exhausted = 8;

  int status = 0;
  std::string detail{};  ///< of a status other than 0
  std::string message{}; ///< encoded
};

class grpc_channel {
public:
  /// A larger answer has the status resource_exhausted.
  static constexpr std::size_t answer_bytes_max = std::size_t{256} << 20;

  /// Checks the options, and does not connect yet.
  static result<std::unique_ptr<grpc_channel>> make(const grpc_options& options);
  grpc_channel() = default;
  grpc_channel(const grpc_channel&) = delete;
  grpc_channel& operator=(const grpc_channel&) = delete;
  virtual ~grpc_channel() = default;

  /// `method`: "/package.Service/Name". `token`: metadata, unless it is empty. errc::unavailable: no answer
  /// came; errc::invalid_argument: the server does not speak gRPC, or TLS failed.
  virtual result<grpc_reply> call(std::string_view method, std::string_view request,
                                  const std::string& token) = 0;
};

} // namespace troupe::importer
