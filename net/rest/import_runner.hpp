#pragma once

// The imports of a node: admits their bodies, and runs each on a thread of its own. For the thread of the
// event loop.

#include "net/http/gateway.hpp"
#include "net/rest/import_job.hpp"

#include <atomic>
#include <list>

namespace troupe::net {

class import_runner {
public:
  static constexpr std::size_t running_max = 4;

  /// All three must outlive it.
  import_runner(frontend& front, http_gateway& gateway, const api_options& options);
  import_runner(const import_runner&) = delete;
  import_runner& operator=(const import_runner&) = delete;
  ~import_runner() { close(); }

  /// For a call without its body. `length`: 0 if it is not known.
  void admit(http_call&& call, std::uint64_t length, const http_exchange& exchange);
  void start(http_call&& call, const http_exchange& exchange);
  /// Those that run end soon, with a response.
  void drain();
  /// They end now, without one.
  void close();

private:
  class running_import;
  using permit_handler = std::function<void(parsed<import_permit>)>;

  void ask_for_permit(const http_call& call, permit_handler then);
  parsed<std::shared_ptr<const void>> reserve(std::uint64_t length);

  frontend& front_;
  http_gateway& gateway_;
  const api_options& options_;
  std::shared_ptr<std::atomic<std::uint64_t>> reserved_ = std::make_shared<std::atomic<std::uint64_t>>(0);
  std::list<std::shared_ptr<running_import>> running_;
};

} // namespace troupe::net
