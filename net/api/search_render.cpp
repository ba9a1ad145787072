#include "net/api/search_render.hpp"

#include "net/api/problems.hpp"
#include "net/json/documents.hpp"
#include "net/json/search_call.hpp"
#include "net/json/text.hpp"

namespace troupe::net::api {

http_response render_search_refused(const search_result& result) {
  switch (result.code) {
  case search_outcome::bad_request: {
    std::string members = ",\"part\":";
    append_json_text(members, result.part);
    if (result.end > 0) {
      append_field(members, ",\"position\":[", std::uint64_t{result.begin});
      append_field(members, ",", std::uint64_t{result.end});
      members += ']';
    }
    return problem(problems::bad_search, refusal_text(result), {}, members);
  }
  case search_outcome::cursor_gone:
    return problem(problems::cursor_gone,
                   result.detail.empty() ? "the cursor has expired, or belongs to another node; search again"
                                         : result.detail);
  case search_outcome::not_yet: {
    std::string detail = "timed out with words indexed up to revision ";
    append_number(detail, result.indexed_revision.value);
    detail += " and vectors up to revision ";
    append_number(detail, result.vector_revision.value);
    return problem(problems::index_behind, detail, {}, revisions_of(result));
  }
  case search_outcome::no_index:
    return problem(problems::search_off, result.detail.empty()
                                             ? "this index is disabled in the configuration of this node"
                                             : result.detail);
  case search_outcome::ok: break;
  }
  return problem(problems::internal, "the node returned an invalid result");
}

} // namespace troupe::net::api
