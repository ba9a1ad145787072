#pragma once

// Fills an http_request with the incremental parser of Boost.Beast.

#include "net/http/hosts.hpp"
#include "net/http/message.hpp"
#include "net/http/problem.hpp"
#include "net/transport/memory_budget.hpp"

#include <boost/beast/http/basic_parser.hpp>
#include <boost/beast/http/field.hpp>
#include <boost/beast/http/verb.hpp>

namespace troupe::net {

/// POST requests to this path have large bodies, which are read only when the handler has admitted them.
struct upload_route {
  std::string path; ///< empty: there is none
  std::size_t bytes_max = 0;
};

/// Reads one request. refusal() tells which rule of this server a request breaks that is valid HTTP.
class request_parser : public boost::beast::http::basic_parser<true> {
public:
  /// Both must outlive the parser. `host` belongs to the connection.
  request_parser(memory_budget& budget, requested_host& host) : budget_(budget), host_(host) { eager(true); }
  ~request_parser() override { budget_.used -= charge_; }

  /// `route` must outlive the parser. After the header of an upload, put() stops until admit() is called.
  void expect_uploads(const upload_route& route) { uploads_ = &route; }
  bool is_upload() const { return is_upload_; }
  void admit(std::shared_ptr<const void> share);

  http_request& request() { return request_; }
  const http_request& request() const { return request_; }
  bool http10() const { return version_ < 11; }
  bool expects_continue() const { return expects_continue_; }
  /// Content-Length, also if it is over the limit; 0: none.
  std::uint64_t declared_length() const { return declared_length_; }
  /// The Origin, as far as the header has been read, if cors_policy allows it. Otherwise empty.
  std::string_view cors_origin() const {
    return cors_allowed_ && origin_ ? std::string_view{*origin_} : std::string_view{};
  }
  /// Whether the request is the preflight of an allowed origin.
  bool is_preflight() const { return cors_allowed_ && options_ && names_method_; }
  const problem_kind* refusal() const { return refusal_; }
  std::string_view refusal_detail() const { return refusal_detail_; }
  /// The bytes of the body in `budget`, which the caller must subtract from now on.
  std::size_t release_charge() { return std::exchange(charge_, 0); }

private:
  using error_code = boost::beast::error_code;
  using string_view = boost::beast::string_view;
  using field = boost::beast::http::field;
  using verb = boost::beast::http::verb;

  void refuse(error_code& ec, const problem_kind& kind, std::string_view detail);
  void join(std::optional<std::string>& header, string_view value);
  void once(std::optional<std::string>& header, string_view value);
  void set_host(string_view value);
  void set_sender();
  void append_body(string_view bytes, error_code& ec);

  void on_request_impl(verb method, string_view, string_view target, int, error_code&) override;
  void on_response_impl(int, string_view, int, error_code&) override {}
  void on_field_impl(field name, string_view, string_view value, error_code&) override;
  void on_header_impl(error_code&) override;
  void on_body_init_impl(const boost::optional<std::uint64_t>& length, error_code&) override;
  std::size_t on_body_impl(string_view bytes, error_code&) override;
  void on_chunk_header_impl(std::uint64_t, string_view, error_code&) override {}
  std::size_t on_chunk_body_impl(std::uint64_t, string_view bytes, error_code&) override;
  void on_finish_impl(error_code&) override {}

  memory_budget& budget_;
  requested_host& host_;
  const upload_route* uploads_ = nullptr;
  bool is_upload_ = false;
  http_request request_;
  std::size_t charge_ = 0;
  std::uint64_t declared_length_ = 0;
  std::size_t host_headers_ = 0;
  bool host_set_ = false;
  std::optional<std::string> origin_;
  bool cors_allowed_ = false;
  bool options_ = false;      ///< the method
  bool names_method_ = false; ///< Access-Control-Request-Method
  bool foreign_site_ = false;
  int version_ = 11;
  bool header_done_ = false;
  bool expects_continue_ = false;
  const problem_kind* refusal_ = nullptr;
  std::string_view refusal_detail_;
};

} // namespace troupe::net
