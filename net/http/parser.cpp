#include "net/http/parser.hpp"

#include "base/ascii.hpp"

#include <boost/beast/core/string.hpp>
#include <boost/beast/http/error.hpp>

#include <algorithm>
#include <charconv>

namespace troupe::net {

namespace {

/// The most memory that a Content-Length alone reserves. A larger body allocates as it arrives.
constexpr std::size_t body_reserve_max = 256 * 1024;

} // namespace

void request_parser::refuse(error_code& ec, const problem_kind& kind, std::string_view detail) {
  refusal_ = &kind;
  refusal_detail_ = detail;
  ec = boost::beast::http::error::bad_field;
}

void request_parser::admit(std::shared_ptr<const void> share) {
  request_.upload_share = std::move(share);
  request_.body.reserve(static_cast<std::size_t>(declared_length_));
  eager(true);
}

void request_parser::join(std::optional<std::string>& header, string_view value) {
  if (header)
    header->append(", ").append(value.data(), value.size());
  else
    header.emplace(value.data(), value.size());
}

void request_parser::once(std::optional<std::string>& header, string_view value) {
  if (header)
    request_.repeated_header = true;
  else
    header.emplace(value.data(), value.size());
}

void request_parser::set_host(string_view value) {
  host_.set({value.data(), value.size()});
  host_set_ = true;
}

void request_parser::set_sender() {
  if (!host_.served()) {
    request_.sender = http_sender::foreign_host;
    request_.foreign.emplace(host_.text());
  } else if (cors_allowed_) {
    request_.sender = http_sender::own;
  } else if (origin_ && !host_.hosts().trusts(*origin_, host_.text())) {
    request_.sender = http_sender::foreign_origin;
    request_.foreign.emplace(*std::move(origin_));
  } else if (foreign_site_) {
    request_.sender = http_sender::foreign_site;
  }
}

void request_parser::on_request_impl(verb method, string_view name, string_view target, int version,
                                     error_code&) {
  version_ = version;
  options_ = method == verb::options;
  request_.method = method_named({name.data(), name.size()});
  request_.target = std::string{target.data(), target.size()};
  if (method == verb::post && uploads_ != nullptr &&
      std::string_view{request_.target}.substr(0, request_.target.find('?')) == uploads_->path) {
    is_upload_ = true;
    body_limit(uploads_->bytes_max);
    eager(false);
  }
  if (target.starts_with('/')) return;
  if (const auto host = authority_of(request_.target); !host.empty()) set_host(host);
}

void request_parser::on_field_impl(field field_id, string_view name, string_view value, error_code& ec) {
  if (header_done_) return; // ignores trailers of a chunked body
  switch (field_id) {
  case field::content_type: return once(request_.content_type, value);
  case field::content_encoding: return join(request_.content_encoding, value);
  case field::accept: return join(request_.accept, value);
  case field::accept_encoding: return join(request_.accept_encoding, value);
  case field::authorization: return once(request_.authorization, value);
  case field::if_match: return join(request_.if_match, value);
  case field::if_none_match: return join(request_.if_none_match, value);
  case field::content_length:
    request_.length_known = true;
    std::from_chars(value.data(), value.data() + value.size(), declared_length_);
    return;
  case field::content_range: request_.content_range = true; return;
  case field::host:
    ++host_headers_;
    if (!host_set_) set_host(value); // a host in the target takes precedence
    return;
  case field::origin:
    cors_allowed_ = !origin_ && host_.hosts().cors.allows({value.data(), value.size()});
    return once(origin_, value);
  case field::access_control_request_method: names_method_ = true; return;
  case field::sec_fetch_site:
    foreign_site_ = foreign_site_ || !is_own_site({value.data(), value.size()});
    return;
  case field::expect:
    if (!boost::beast::iequals(value, "100-continue"))
      return refuse(ec, problems::expectation_failed, "the only supported expectation is 100-continue");
    expects_continue_ = true;
    return;
  case field::transfer_encoding:
    // With another encoding the end of the request is ambiguous (RFC 9112 §6.1).
    if (!boost::beast::iequals(value, "chunked"))
      return refuse(ec, problems::not_implemented, "the only supported transfer encoding is chunked");
    // HTTP/1.0 has no chunks, so a proxy in between may see another end of the request.
    if (version_ < 11) return refuse(ec, problems::malformed_request, "HTTP/1.0 has no transfer encodings");
    request_.length_known = true;
    return;
  default:
    request_.guard.note_header({name.data(), name.size()});
    // Boost.Beast has no constants for these fields.
    if (boost::beast::iequals(name, "Idempotency-Key")) return once(request_.idempotency_key, value);
    if (boost::beast::iequals(name, "Last-Event-ID")) return once(request_.last_event_id, value);
    if (boost::beast::iequals(name, "Troupe-Cluster-Id")) return once(request_.cluster, value);
    if (boost::beast::iequals(name, "Grpc-Metadata-Hasleader")) request_.requires_leader = value == "true";
    if (boost::beast::iequals(name.substr(0, 4), "Mcp-")) {
      request_.mcp_headers += '\n';
      std::ranges::transform(name, std::back_inserter(request_.mcp_headers), ascii::to_lower);
      request_.mcp_headers.append(":").append(value.data(), value.size());
    }
  }
}

void request_parser::on_header_impl(error_code& ec) {
  header_done_ = true;
  if (host_headers_ > 1 || (host_headers_ == 0 && version_ >= 11))
    return refuse(ec, problems::malformed_request, "a request must have exactly one Host header");
  if (!host_set_) host_.set({}); // forgets the host of an earlier request
  if (!host_.served() || origin_ || foreign_site_) set_sender();
}

void request_parser::on_body_init_impl(const boost::optional<std::uint64_t>& length, error_code&) {
  if (length && !is_upload_)
    request_.body.reserve(static_cast<std::size_t>(std::min<std::uint64_t>(*length, body_reserve_max)));
}

void request_parser::append_body(string_view bytes, error_code& ec) {
  if (is_upload_) {
    // can_process() asks for three more copies, and what is uploaded will need at least one.
    const auto size = request_.body.size() + bytes.size();
    if (size > memory_budget::large_request && budget_.can_process && !budget_.can_process(size / 3))
      return refuse(ec, problems::overloaded,
                    "this node has too little free memory for the body; nothing was applied");
  } else if (budget_.reserve(bytes.size(), charge_)) {
    charge_ += bytes.size();
  } else {
    return refuse(ec, problems::overloaded, "too many large requests at once; nothing was applied");
  }
  request_.body.append(bytes.data(), bytes.size());
}

std::size_t request_parser::on_body_impl(string_view bytes, error_code& ec) {
  append_body(bytes, ec);
  return bytes.size();
}

std::size_t request_parser::on_chunk_body_impl(std::uint64_t, string_view bytes, error_code& ec) {
  append_body(bytes, ec);
  return bytes.size();
}

} // namespace troupe::net
