// Requests whose bodies are read only when the handler has admitted them.

#include "net/http/connection.hpp"

namespace troupe::net {

void http_connection::ask_for_admission() {
  awaits_admission_ = true;
  // The handler may answer at once, and so end the parser.
  const auto header = parser_->request();
  shared_.handler.on_upload(header, parser_->declared_length(), id());
}

void http_connection::admit(std::shared_ptr<const void> share) {
  if (!std::exchange(awaits_admission_, false) || !parser_) return;
  parser_->admit(std::move(share));
  parsing_since_ = clock::now();
  expect_body();
  if (!parsing_) parse();
}

void http_connection::turn_away(http_response&& response) {
  if (!std::exchange(awaits_admission_, false) || !parser_) return;
  end_with(std::move(response));
  flush_soon();
}

} // namespace troupe::net
