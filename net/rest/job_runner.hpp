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
  /// The most imports and the most changes by filter that run at a time. Further ones get 503.
  static constexpr std::size_t imports_max = 4;
  static constexpr std::size_t changes_max = 16;

  /// Tells the gateway to treat requests to import_path as uploads, which need admit() before their body is
  /// read. The three arguments must outlive the runner.
  job_runner(frontend& front, http_gateway& gateway, const api_options& options);
  job_runner(const job_runner&) = delete;
  job_runner& operator=(const job_runner&) = delete;
  ~job_runner() { close(); }

  /// Decides whether the body of an import is read, given a call that has only the header. Checks the
  /// caller's permissions and reserves room, and then has the gateway admit the upload or turn it away.
  /// `length` is the size of the body, or 0 if it is not known. Precondition: `call.file` is set.
  void admit(http_call&& call, std::uint64_t length, const http_exchange& exchange);
  /// Runs the import or the change by filter of a complete call on a new thread, and responds when it ends.
  /// Responds with 503 if too many run. Checks the permissions of an import again, since they may have
  /// changed during the upload. Precondition: `call.file` or `call.change` is set.
  void start(http_call&& call, const http_exchange& exchange);
  /// Tells the running jobs, and those that begin later, that the node stops. They end soon, and still send a
  /// response.
  void drain();
  /// Ends the running jobs without a response, and blocks until their threads have ended. Undoes drain(), so
  /// that jobs can run again after a restart.
  void close();

private:
  class running_job;
  using job_list = std::list<std::shared_ptr<running_job>>;
  /// The body of a job. It runs on the job's thread, and returns the response.
  using work = std::function<http_response(import_host&)>;
  /// Gets the permit of an import, or the response that refuses it.
  using permit_handler = std::function<void(parsed<import_permit>)>;

  /// Adds the job to `among`, and runs `what` on its thread. When that returns, removes the job and sends the
  /// response.
  void launch(job_list& among, const std::shared_ptr<running_job>& job, work what,
              const http_exchange& exchange);
  /// Asks the node for the caller's user, and for the collection if the import names one. Then calls `then`
  /// with the result of permit_import(), or with the node's refusal.
  void ask_for_permit(const http_call& call, permit_handler then);
  /// Reserves `length` bytes for the body of an import, until the last copy of the result is destroyed. An
  /// unknown length (0) counts as api_options::import_bytes_max. Refuses with 503 if imports_max imports run,
  /// if all bodies would exceed twice import_bytes_max, or if twice `length` does not fit into the memory; in
  /// that last check an unknown length stays 0.
  parsed<std::shared_ptr<const void>> reserve(std::uint64_t length);

  frontend& front_;
  http_gateway& gateway_;
  const api_options& options_;
  /// The bytes that reserve() has handed out. A reservation may be released on a job's thread.
  std::shared_ptr<std::atomic<std::uint64_t>> reserved_ = std::make_shared<std::atomic<std::uint64_t>>(0);
  job_list imports_;
  job_list changes_;
  bool is_draining_ = false;
};

} // namespace troupe::net
