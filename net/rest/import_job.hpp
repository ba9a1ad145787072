#pragma once

// Checks the body of POST /v1/import to its end, and then writes it in bulks: transactions of a bounded size.
// It blocks, so it needs a thread of its own.

#include "net/rest/api.hpp"
#include "net/rest/import_call.hpp"

#include <chrono>

namespace troupe::net {

/// How an import or a change by filter reaches the node from its own thread. job_runner implements it.
class import_host {
public:
  virtual ~import_host() = default;
  /// Sends a request to the node on behalf of the HTTP caller, and blocks until it has the answer or a
  /// refusal.
  virtual answer_body ask(decltype(request::body) body) = 0;
  /// Sleeps before a retry. Returns early at job_runner::close(), but not merely because is_stopping() is
  /// true.
  virtual void pause(std::chrono::milliseconds time) = 0;
  /// Returns whether the node is stopping, so that the job has to end soon.
  virtual bool is_stopping() const = 0;
};

/// Runs the import, and returns 200 with a summary. Before the keys are written, it may create or change
/// their collection; a sync skips the unchanged keys, and afterwards deletes those with the prefix that
/// the file lacks. Nothing is written if the check of the file or of the permissions for its keys fails, or
/// in a dry run. A failure after writes that are known to be applied gives the problem import-incomplete, and
/// those writes stay. Moves the body out of `call`.
http_response run_import(import_call& call, const import_permit& permit, const api_options& options,
                         import_host& host);

} // namespace troupe::net
