#pragma once

// Runs imports and changes by filter, each on a thread of its own, and admits the bodies of imports. For the
// thread of the event loop.

#include "net/http/gateway.hpp"
#include "net/rest/import_job.hpp"

#include <atomic>
#include <list>

namespace troupe::net {

class job_runner {
public:
  static constexpr std::size_t imports_max = 4;
  static constexpr std::size_t changes_max = 16;

  /// All three must outlive it.
  job_runner(frontend& front, http_gateway& gateway, const api_options& options);
  job_runner(const job_runner&) = delete;
  job_runner& operator=(const job_runner&) = delete;
  ~job_runner() { close(); }

  /// For a call without its body. `length`: 0 if it is not known.
  void admit(http_call&& call, std::uint64_t length, const http_exchange& exchange);
  void start(http_call&& call, const http_exchange& exchange);
  /// Those that run end soon, with a response.
  void drain();
  /// They end now, without one.
  void close();

private:
  class running_job;
  using job_list = std::list<std::shared_ptr<running_job>>;
  using work = std::function<http_response(import_host&)>;
  using permit_handler = std::function<void(parsed<import_permit>)>;

  void launch(job_list& among, const std::shared_ptr<running_job>& job, work what,
              const http_exchange& exchange);
  void ask_for_permit(const http_call& call, permit_handler then);
  parsed<std::shared_ptr<const void>> reserve(std::uint64_t length);

  frontend& front_;
  http_gateway& gateway_;
  const api_options& options_;
  std::shared_ptr<std::atomic<std::uint64_t>> reserved_ = std::make_shared<std::atomic<std::uint64_t>>(0);
  job_list imports_;
  job_list changes_;
};

} // namespace troupe::net
