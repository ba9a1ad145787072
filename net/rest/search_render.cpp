#include "net/rest/search_render.hpp"

#include "formats/json/documents.hpp"
#include "formats/json/search_call.hpp"
#include "formats/json/text.hpp"
#include "net/http/problems.hpp"

namespace troupe::net::api {

http_response render_search_refused(const search_result& result) {
  switch (result.code) {
  case search_outcome::bad_request:
    return problem(problems::bad_search, refusal_text(result), {}, [&](json_writer& out) {
      out.add("part", result.part);
      if (result.end > 0) out.add("position", std::array{result.begin, result.end});
    });
  case search_outcome::cursor_gone:
    return problem(problems::cursor_gone,
                   result.detail.empty() ? "the cursor has expired, or belongs to another node; search again"
                                         : result.detail);
  case search_outcome::not_yet: {
    std::string detail = "timed out with words indexed up to revision ";
    append_number(detail, result.indexed_revision.value);
    detail += " and vectors up to revision ";
    append_number(detail, result.vector_revision.value);
    return problem(problems::index_behind, detail, {}, [&](json_writer& out) { add_revisions(out, result); });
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
