#include "net/rest/responses.hpp"

#include "formats/json/json.hpp"
#include "formats/json/text.hpp"
#include "net/http/append.hpp"
#include "net/http/problems.hpp"
#include "net/rest/answer_renderer.hpp"

namespace troupe::net::api {

http_response json_response(unsigned status, std::string&& body, std::string&& headers) {
  body += '\n';
  return {status, "application/json", std::move(headers), std::move(body)};
}

std::string revision_header(revision_t revision) {
  std::string header;
  header.reserve(127); // for the lines that most callers add
  append_all(header, "Troupe-Revision: ", decimal_digits{revision.value}, "\r\n");
  return header;
}

void append_replayed(std::string& headers, const command_result& result) {
  if (result.replayed) headers += "Idempotent-Replayed: true\r\n";
}

http_response write_response(const command_result& result, std::string&& document, unsigned status) {
  std::string headers = revision_header(result.revision);
  append_replayed(headers, result);
  return json_response(status, std::move(document), std::move(headers));
}

http_response render_query_refused(const query_result& result) {
  if (result.code == query_outcome::compacted) {
    std::string detail = "the oldest revision that can still be read is ";
    append_number(detail, result.compacted.value);
    return problem(problems::compacted, detail, revision_header(result.revision));
  }
  std::string detail = "the newest revision is ";
  append_number(detail, result.revision.value);
  return problem(problems::revision_not_reached, detail, revision_header(result.revision));
}

http_response render_other_answer(const decltype(answer::body)& body) {
  const auto* why = std::get_if<refusal>(&body);
  return why != nullptr ? render_refusal(*why) : render_unexpected_answer();
}

std::string problem_member(const http_response& response, std::string_view name) {
  const auto document = read_json(response.body.view(), json_depth_any);
  for (std::size_t i = 0; document && i < document->names.size(); ++i)
    if (document->names[i] == name) return document->children[i].text;
  return {};
}

} // namespace troupe::net::api
