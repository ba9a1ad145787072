// The translation between MCP messages and HTTP routes. tests/process/test_mcp.py tests MCP with the official
// client and a real node.

#include "net/mcp/exchange.hpp"
#include "net/mcp/tool_page.hpp"
#include "tests/net/http_api_fixture.hpp"

#include <boost/json/serialize.hpp>

namespace troupe::net::mcp_tests {
namespace {

namespace json = boost::json;
using testing::HasSubstr;

constexpr mcp_options writing{true, true, "1.2.3"};
constexpr std::string_view current_headers = "\nmcp-protocol-version:2026-07-28";

std::string meta(const std::string& version = "2026-07-28") {
  return R"("_meta":{"io.modelcontextprotocol/clientCapabilities":{},)"
         R"("io.modelcontextprotocol/protocolVersion":")" +
         version + "\"}";
}

http_request message(const std::string& method, const std::string& params = {}, std::string headers = {}) {
  auto request = test::post("/mcp", R"({"jsonrpc":"2.0","id":7,"method":")" + method + R"(","params":{)" +
                                        params + "}}");
  request.mcp_headers = std::move(headers);
  return request;
}

http_request call(const std::string& tool, const std::string& arguments) {
  return message("tools/call", R"("name":")" + tool + R"(","arguments":)" + arguments);
}

struct played {
  std::vector<http_request> asked;
  unsigned status = 0;
  json::value body;

  const json::value& at(const std::string& pointer) const { return body.at_pointer(pointer); }
  const json::value& output(const std::string& pointer) const {
    return at("/result/structuredContent" + pointer);
  }
  std::string tool_error() const {
    EXPECT_EQ(at("/result/isError"), true);
    return at("/result/content/0/text").as_string().c_str();
  }
};

/// Runs an MCP request. The HTTP requests that it makes get `answers`, in order.
played play(const http_request& request, std::vector<http_response> answers = {},
            const mcp_options& options = writing) {
  played out;
  mcp_exchange exchange{options};
  auto next = exchange.begin(request);
  while (next) {
    out.asked.push_back(*next);
    next = exchange.resume(std::move(answers.at(out.asked.size() - 1)));
  }
  EXPECT_EQ(out.asked.size(), answers.size());
  out.status = next.response().status;
  if (next.response().body.size() > 0) out.body = json::parse(next.response().body.view());
  return out;
}

http_response answer(std::string body, unsigned status = 200) {
  return {status, {}, {}, std::move(body)};
}

http_response anybody() {
  return answer(R"({"access_control":false,"roles":[]})");
}

std::string rows(int count, std::size_t value_bytes) {
  json::array all;
  for (int i = 0; i < count; ++i)
    all.push_back(
        {{"key", std::to_string(i)}, {"value", std::string(value_bytes, 'x')}, {"mod_revision", 3}});
  return json::serialize(all);
}

TEST(mcp, initialize_negotiates_only_versions_that_have_a_handshake) {
  for (const auto& versions : {std::pair{"2024-11-05", "2024-11-05"}, {"2026-07-28", "2025-11-25"}}) {
    const auto asked = message("initialize", std::string{R"("protocolVersion":")"} + versions.first + '"');
    EXPECT_EQ(play(asked, {anybody()}).at("/result/protocolVersion"), versions.second);
  }
}

TEST(mcp, the_current_revision_needs_no_handshake) {
  const std::string headers{current_headers};
  const auto found =
      play(message("server/discover", meta(), headers + "\nmcp-method:server/discover"), {anybody()});
  EXPECT_EQ(found.at("/result/supportedVersions/0"), "2026-07-28");
  EXPECT_EQ(found.at("/result/_meta/io.modelcontextprotocol~1serverInfo/version"), "1.2.3");
  const auto deleted = play(message("tools/call", meta() + R"(,"name":"delete","arguments":{"key":"a"})",
                                    headers + "\nmcp-method:tools/call\nmcp-name:=?base64?ZGVsZXRl?="),
                            {answer(R"({"revision":4})")});
  EXPECT_EQ(deleted.at("/result/resultType"), "complete");
  EXPECT_EQ(deleted.output("/revision"), 4);
}

TEST(mcp, wrong_messages_get_the_codes_of_the_specification) {
  const std::string current{current_headers};
  const std::string list = "\nmcp-method:tools/list";
  const std::tuple<http_request, unsigned, int> cases[]{
      {test::post("/mcp", "{"), 400, -32'700},
      {test::post("/mcp", R"([{"jsonrpc":"2.0","id":1,"method":"ping"}])"), 400, -32'600},
      {test::post("/mcp", R"({"jsonrpc":"2.0","id":null,"method":"ping"})"), 400, -32'600},
      {message(std::string(257, 'm')), 400, -32'600},
      {message("resources/list"), 200, -32'601},
      {message("ping", meta(), current + "\nmcp-method:ping"), 404, -32'601},
      {call("compact", "{}"), 200, -32'602},
      {message("tools/list", {}, current + list), 400, -32'602},
      {message("tools/list", meta(), list), 400, -32'020},
      {message("tools/list", meta(), current), 400, -32'020},
      {message("tools/list", meta(), current + list + list), 400, -32'020},
      {message("tools/call", meta() + R"(,"name":"put")", current + "\nmcp-method:tools/call\nmcp-name:get"),
       400, -32'020},
      {message("tools/list", meta("2099-01-01"), "\nmcp-protocol-version:2099-01-01" + list), 400, -32'022},
      {message("tools/list", {}, "\nmcp-protocol-version:1"), 400, -32'022}};
  for (const auto& [request, status, code] : cases) {
    const auto done = play(request);
    EXPECT_EQ(done.status, status) << request.body;
    EXPECT_EQ(done.at("/error/code"), code) << request.body;
  }
  EXPECT_EQ(play(test::post("/mcp", R"({"jsonrpc":"2.0","method":"notifications/initialized"})")).status,
            202U);
  EXPECT_EQ(play(call("search", R"({"query":"\ud83d"})")).at("/id"), 7);
  EXPECT_EQ(play(test::get("/mcp")).status, 405U);
  EXPECT_EQ(play(message("ping"), {}, {false, false, {}}).status, 404U);
}

TEST(mcp, tools_that_write_need_the_setting_and_a_permission) {
  const auto tools = [](const std::string& role, const mcp_options& options = writing) {
    const auto caller = answer(R"({"access_control":true,"roles":[)" + role + "]}");
    return play(message("tools/list"), {caller}, options).at("/result/tools").as_array().size();
  };
  EXPECT_EQ(tools(R"({"write":["a/"]})"), 7U);
  EXPECT_EQ(tools(R"({"write":[],"write_ranges":[{}]})"), 7U);
  EXPECT_EQ(tools(R"({"write":[]})"), 4U);
  EXPECT_EQ(tools(R"({"write":["a/"]})", {}), 4U);
  EXPECT_EQ(play(call("delete", R"({"key":"a"})"), {}, {}).at("/error/code"), -32'602);
}

TEST(mcp, wrong_arguments_are_named) {
  for (const auto& [tool, arguments, said] : std::initializer_list<std::array<std::string, 3>>{
           {"get", "{}", "key is required"},
           {"get", "[]", "must be an object"},
           {"get", R"({"key":true})", "key must be a string"},
           {"get", R"({"key":"a","key":"b"})", "key is given twice"},
           {"get", R"({"name":"a"})", "the arguments are key, offset"},
           {"search", R"({"filter":{"a":1}})", "must be a string. price<20"},
           {"search", R"({"limit":101})", "limit must be a whole number from 0 to 100"},
           {"search", R"({"limit":"2 or 3"})", "limit must be a whole number"},
           {"search", R"({"facets":"{}"})", "facets must be an array"},
           {"search", R"({"mode":"fuzzy"})", R"(one of ["text","semantic","hybrid"])"},
           {"patch", R"({"key":"a","patch":7})", "patch must be an object or an array"},
           {"delete", R"({"key":"a","if_revision":-1})", "from 1 on"},
           {"put", R"({"key":"a","value":{"base64":"?"}})", "not valid base64"}})
    EXPECT_THAT(play(call(tool, arguments)).tool_error(), HasSubstr(said));
}

TEST(mcp, an_argument_may_come_as_json_in_a_string_where_no_string_is_allowed) {
  const auto body_for = [](const std::string& tool, const std::string& arguments) {
    return play(call(tool, arguments), {answer(R"({"hits":[],"total":20})")}).asked.at(0).body;
  };
  const auto plain = body_for("search", R"({"query":"1984","limit":2,"facets":["a"]})");
  EXPECT_EQ(body_for("search", R"({"query":1984,"limit":"2","facets":" [\"a\"]","offset":"null"})"), plain);
  EXPECT_EQ(body_for("search", R"("{\"query\":\"1984\",\"limit\":2,\"facets\":[\"a\"]}")"), plain);
  EXPECT_EQ(body_for("patch", R"({"key":"k","patch":"{\"a\":1}"})"), R"({"a":1})");
  EXPECT_EQ(body_for("patch", R"({"key":"k","patch":"[]"})"), "[]");
  EXPECT_EQ(play(call("put", R"({"key":"k","value":"[1]"})"), {answer("{}")}).asked.at(0).content_type,
            "text/plain; charset=utf-8");
}

TEST(mcp, similar_values_are_listed_apart_from_those_that_match) {
  const auto found = play(call("search", R"({"query":"a","facets":["f"]})"),
                          {answer(R"({"total":2,"facets":{"f":[]},"hits":)" + rows(2, 1) + "}"),
                           answer(R"({"total":90,"hits":)" + rows(10, 1) + "}")});
  EXPECT_EQ(found.output("/total"), 2);
  EXPECT_EQ(found.output("/hits").as_array().size(), 2U);
  EXPECT_EQ(found.output("/similar").as_array().size(), 5U);
  EXPECT_EQ(found.output("/similar/0/key"), "2");
  EXPECT_TRUE(found.output("").as_object().contains("facets"));
  EXPECT_FALSE(found.output("").as_object().contains("next_offset"));
}

TEST(mcp, a_failure_to_find_similar_values_keeps_the_matches) {
  const auto found =
      play(call("search", R"({"query":"a"})"),
           {answer(R"({"total":1,"hits":)" + rows(1, 1) + "}"), answer(R"({"detail":"busy"})", 503)});
  EXPECT_EQ(found.output("/total"), 1);
  EXPECT_EQ(found.output("/warnings/0"), "similar values were not searched: busy");
}

TEST(mcp, tool_arguments_are_escaped_and_keep_their_digits_in_the_http_request) {
  auto request = call("put", R"({"key":"../x?ttl=1s&","value":{"n":12345678901234567890123},"ttl":null})");
  request.authorization = "Bearer t";
  const auto asked = play(request, {answer("{}")}).asked.at(0);
  EXPECT_EQ(asked.target, "/v1/kv?key=..%2Fx%3Fttl%3D1s%26");
  EXPECT_EQ(asked.body, R"({"n":12345678901234567890123})");
  EXPECT_EQ(asked.authorization, "Bearer t");
}

TEST(mcp, only_a_search_without_a_mode_falls_back_to_words) {
  const auto refused = answer(R"({"detail":"no model"})", 400);
  const auto found = play(call("search", R"({"query":"a"})"), {refused, answer(R"({"hits":[],"total":20})")});
  EXPECT_THAT(found.asked.at(0).body, HasSubstr(R"("mode":"hybrid")"));
  EXPECT_EQ(found.output("/mode"), "text");
  EXPECT_EQ(found.output("/warnings/0"), "only words were searched: no model");
  EXPECT_EQ(play(call("search", R"({"query":"a","mode":"hybrid"})"), {refused}).tool_error(), "no model");
}

TEST(mcp, a_semantic_search_that_times_out_suggests_the_text_mode) {
  const auto late = answer(R"({"type":"urn:troupe:problem:index-behind","detail":"late"})", 504);
  EXPECT_THAT(play(call("search", R"({"query":"a","mode":"semantic"})"), {late}).tool_error(),
              HasSubstr("use the mode text"));
  EXPECT_EQ(play(call("search", R"({"query":"a","mode":"text"})"), {late}).tool_error(), "late");
}

TEST(mcp, a_search_by_score_offers_no_page_beyond_the_last_offset) {
  for (const std::string order :
       {R"("mode":"text")", R"("sort":"a,@score")", R"("sort":"a","mode":"hybrid")"}) {
    const auto last = play(call("search", R"({"query":"a","offset":9997,)" + order + "}"),
                           {answer(R"({"total":10200,"hits":)" + rows(3, 1) + "}")});
    EXPECT_THAT(last.asked.at(0).body, HasSubstr(R"("limit":3,)"));
    EXPECT_THAT(last.asked.at(0).body, testing::Not(HasSubstr("paged")));
    EXPECT_FALSE(last.output("").as_object().contains("next_offset"));
    EXPECT_THAT(last.output("/more").as_string().c_str(), HasSubstr("narrow"));
  }
}

TEST(mcp, a_cursor_is_offered_only_with_all_the_hits_before_it) {
  const auto page = [](int count) {
    return answer(R"({"total":10200,"cursor":"after )" + std::to_string(count) + R"(","hits":)" +
                  rows(count, 900) + "}");
  };
  const auto cut = play(call("search", R"({"offset":9950,"limit":50})"), {page(50)});
  EXPECT_EQ(cut.output("/next_offset"), 9'975);
  EXPECT_FALSE(cut.output("").as_object().contains("cursor"));

  const auto last = play(call("search", R"({"offset":9975,"limit":50})"), {page(25)});
  EXPECT_THAT(last.asked.at(0).body, HasSubstr(R"("paged":true})"));
  EXPECT_EQ(last.output("/cursor"), "after 25");

  const auto further =
      play(call("search", R"({"query":"a","sort":"b","cursor":"c","limit":50})"), {page(50), page(25)});
  EXPECT_EQ(further.asked.at(1).body, R"({"cursor":"c","limit":25})");
  EXPECT_EQ(further.output("/hits").as_array().size(), 25U);
  EXPECT_EQ(further.output("/cursor"), "after 25");
}

TEST(mcp, the_empty_members_of_a_facet_count_as_not_given) {
  const auto found =
      play(call("search", R"({"facets":["a:5",{"field":"b","by":0.10,"zone":"","sort":null}]})"),
           {answer(R"({"hits":[],"total":0})")});
  EXPECT_THAT(found.asked.at(0).body, HasSubstr(R"("facets":["a:5",{"field":"b","by":0.10}])"));
}

TEST(mcp, a_sum_and_a_count_without_hits_leave_out_partial_matches) {
  const auto none = answer(R"({"hits":[],"total":0})");
  for (const auto* asked : {R"({"query":"a b","limit":0})", R"({"query":"a b","facets":["c:stats=n"]})"}) {
    const auto found = play(call("search", asked), {none});
    EXPECT_THAT(found.asked.at(0).body, HasSubstr(R"("fill":0,)"));
    EXPECT_EQ(found.output("/total"), 0);
  }
}

TEST(mcp, a_filter_that_finds_nothing_is_no_error_and_has_its_hints) {
  const auto none = answer(R"({"hits":[],"total":0,"warnings":["filter: no t","prefix: not indexed"]})");
  EXPECT_EQ(play(call("search", R"({"filter":"t=1"})"), {none}).output("/warnings/0"), "filter: no t");
}

TEST(mcp, only_a_syntax_error_gets_the_syntax_of_filters) {
  const auto asked = call("search", R"({"filter":"t=1"})");
  EXPECT_EQ(play(asked, {answer(R"({"part":"filter","detail":"no index"})", 400)}).tool_error(), "no index");
  EXPECT_THAT(play(asked, {answer(R"({"part":"filter","position":[0,1]})", 400)}).tool_error(),
              HasSubstr("A filter looks like"));
}

TEST(mcp, a_search_for_all_values_needs_no_model) {
  const auto none = answer(R"({"hits":[],"total":0})");
  for (const auto* arguments :
       {R"({"query":"*"})", R"({"query":" ","prefix":"a"})", R"({"filter":"t=1","mode":"semantic"})"}) {
    const auto found = play(call("search", arguments), {none});
    EXPECT_EQ(found.output("/mode"), "text") << arguments;
    EXPECT_FALSE(json::parse(found.asked.at(0).body).as_object().contains("vectors")) << arguments;
  }
  EXPECT_EQ(play(call("search", R"({"query":"a*"})"), {none, none, none}).output("/mode"), "hybrid");
}

TEST(mcp, a_search_that_finds_no_leader_is_not_repeated_in_text_mode) {
  EXPECT_EQ(play(call("search", R"({"query":"a"})"), {answer(R"({"detail":"no leader"})", 503)}).tool_error(),
            "no leader");
}

TEST(mcp, a_denial_says_what_is_permitted) {
  const auto denied = play(call("list", "{}"),
                           {answer(R"({"detail":"no"})", 403), answer(R"({"roles":[{"read":["notes/"]}]})")});
  EXPECT_THAT(denied.tool_error(), HasSubstr(R"({"read":["notes/"]})"));
}

TEST(mcp, pages_are_bounded_in_bytes_and_give_the_position_of_the_next_page) {
  const auto hits = answer(R"({"total":500,"hits":)" + rows(100, 5'000) + "}");
  const auto found = play(call("search", R"({"limit":100,"offset":7})"), {hits});
  EXPECT_LT(json::serialize(found.output("")).size(), tool_page::bytes_max + 500);
  EXPECT_EQ(found.output("/next_offset"), 7 + found.output("/hits").as_array().size());
  EXPECT_EQ(found.output("/hits/0/next_offset"), tool_page::row_value_bytes_max);
  EXPECT_EQ(play(call("search", R"({"select":["a"]})"), {hits}).output("/hits/0/next_offset"), 0);

  const auto page = [](int count) { return answer(R"({"cursor":"c","items":)" + rows(count, 900) + "}"); };
  const auto listed = play(call("list", "{}"), {page(50), page(25)});
  EXPECT_EQ(listed.asked.at(1).target, "/v1/kv?limit=25");
  EXPECT_EQ(listed.output("/cursor"), "c");
}

TEST(mcp, an_error_about_the_query_vector_keeps_its_cause) {
  const auto said = [](const std::string& detail) {
    const auto refusal = answer(json::serialize(json::object{{"part", "vector"}, {"detail", detail}}), 400);
    return play(call("search", R"({"query":"a","mode":"semantic"})"), {refusal}).tool_error();
  };
  EXPECT_EQ(said("it has no direction"), "it has no direction; use the mode text");
  EXPECT_EQ(said("they come from clients: pass the query vector"),
            "they come from clients; use the mode text");
}

TEST(mcp, the_parts_of_a_value_add_up_to_it) {
  std::string text;
  while (text.size() < 3 * tool_call::part_bytes_max)
    text += "\"€\n𝄞";
  const auto stored =
      answer(json::serialize(json::object{{"key", "k"}, {"value", text}, {"mod_revision", 3}}));
  std::string joined;
  for (bool more = true; more;) {
    const auto part =
        play(call("get", R"({"key":"k","offset":)" + std::to_string(joined.size()) + "}"), {stored});
    joined += part.output("/value_part").as_string();
    more = part.output("").as_object().contains("next_offset");
    EXPECT_TRUE(!more || part.output("/next_offset") == joined.size());
  }
  EXPECT_EQ(joined, text);
  EXPECT_THAT(play(call("get", R"({"key":"k","offset":99999})"), {stored}).tool_error(), HasSubstr("beyond"));
}

} // namespace
} // namespace troupe::net::mcp_tests
