#pragma once

// Checks the body of POST /v1/import to its end, and then writes it in bulks. It blocks, so it needs a thread
// of its own.

#include "net/rest/api.hpp"
#include "net/rest/import_call.hpp"

#include <chrono>

namespace troupe::net {

class import_host {
public:
  virtual ~import_host() = default;
  /// Sends a request to the node as the caller, and waits for its answer.
  virtual answer_body ask(decltype(request::body) body) = 0;
  virtual void pause(std::chrono::milliseconds time) = 0;
  virtual bool is_stopping() const = 0;
};

http_response run_import(import_call& call, const import_permit& permit, const api_options& options,
                         import_host& host);

} // namespace troupe::net
