#include "formats/json/text.hpp"
#include "net/rest/cursor.hpp"
#include "tests/fuzzing/seeds.hpp"

namespace troupe::fuzzing {

namespace {

void make_request_seeds(const seed_sink& keep) {
  const auto ask = [&](std::string_view name, std::string_view line, std::string_view headers,
                       std::string_view body) {
    std::string text =
        std::string("\x0f\1", 2) + std::string(line) + " HTTP/1.1\r\nHost: h\r\n" + std::string(headers);
    if (!body.empty()) text += "Content-Length: " + std::to_string(body.size()) + "\r\n";
    keep("http_request", name, text + "\r\n" + std::string(body));
  };
  const std::string_view json = "Content-Type: application/json\r\n";
  ask("get", "GET /v1/kv/user%2F1?consistency=stale&revision=7",
      "Accept: text/html, application/json;q=0.5\r\n", "");
  ask("get-if", "GET /v1/kv/k", "If-None-Match: \"12\"\r\n", "");
  ask("get-key", "GET /v1/kv?key=%2Fa|b", "If-None-Match: W/\"12\", \"13-gzip\"\r\n", "");
  ask("put", "PUT /v1/kv/k?embed=true", "Content-Type: text/plain; charset=utf-8\r\nIf-Match: \"12\"\r\n",
      "text");
  ask("put-json", "PUT /v1/kv/k", json, R"({"a":[1,2.5e3,"\u00e4"]})");
  ask("delete", "DELETE /v1/kv/k", "Idempotency-Key: abc\r\nIf-Match: *\r\n", "");
  ask("delete-range", "DELETE /v1/kv?prefix=a&start=b&end=c&all=false", "Idempotency-Key: abc\r\n", "");
  ask("txn-delete-range", "POST /v1/txn", json,
      R"({"success":[{"delete_range":{"prefix":"a"}},)"
      R"({"delete_range":{"end":{"base64":"AP8="},"all":true}}]})");
  ask("range", "GET /v1/kv?prefix=a&start=b&end=c&limit=5&keys_only=true&reverse=true", "", "");
  ask("bulk", "POST /v1/bulk", json,
      R"({"items":[{"key":"a","value":{"base64":"AP8="}},{"key":"b","value":1.5e3,"vector":[0.5,1]}],)"
      R"("delete":["k"]})");
  ask("bulk-keys", "POST /v1/bulk", json,
      R"({"items":[{"key":{"base64":"AP8="},"value": {"a" : "\u00e4\ud83d\ude00\n"}}],)"
      R"("delete":[{"base64":"YQ=="}]})");
  ask("txn", "POST /v1/txn", json,
      R"({"compare":[{"key":"a","target":"version","op":">","value":1}],)"
      R"("success":[{"put":{"key":"a","value":"x"}},)"
      R"({"delete":{"key":"b"}}],"failure":[{"get":{"key":"b"}}]})");
  ask("search",
      "GET /v1/search?q=a+%22b+c%22&mode=hybrid&limit=3&fields=a,b&facets=c:2&min_revision=4&timeout=2s", "",
      "");
  ask("search-post", "POST /v1/search", json,
      R"({"q":"a","mode":"semantic","vector":[1,-2.5e-3],"filter":"p<2",)"
      R"("facets":["a:2",{"field":"b","limit":4}]})");
  ask("search-places",
      "GET /v1/search?near=at:1,2,3km&box=1,2,3,4&boost=n%5E2&sort=@distance&min_similarity=auto", "", "");
  ask("search-options", "POST /v1/search", json,
      R"({"near":{"lat":1,"lng":2,"radius":"5km"},"boost":["a=1^2"],"sort":"t","collation":"de",)"
      R"("facets":[{"field":"b","query":"x"}]})");
  ask("search-like",
      "GET /v1/search?like=a&keys=b,c&passages=2&ef=9&include_vectors=true&vector_format=base64", "", "");
  ask("search-keys", "POST /v1/search", json,
      R"({"q":"a","mode":"hybrid","text_fallback":true,"keys":["a",{"base64":"/w=="}]})");
  ask("bulk-vectors", "POST /v1/bulk", json,
      R"({"items":[{"key":"a","value":1,"vector":{"base64":"AACAPw=="},)"
      R"("further_vectors":[[2],{"base64":"AAAAQA=="}]}]})");
  ask("collection-model", "PUT /v1/collections/c?drop_vectors=true", json, R"({"model":"m"})");
  ask("collection-vectors", "PUT /v1/collections/c", json,
      R"({"model":null,"client_vectors":{"dimension":2,"metric":"l2"}})");
  ask("put-ttl", "PUT /v1/kv/k?ttl=30s", json, "1");
  ask("txn-ends", "POST /v1/txn", json,
      R"({"success":[{"put":{"key":"a","value":1,"ttl":"keep"}},{"incr":{"key":"b","lease":7}},)"
      R"({"touch":{"key":"c","ttl":"5m"}}]})");
  ask("touch", "POST /v1/touch", json, R"({"key":"a","lease":"7"})");
  ask("lease", "POST /v1/leases", json, R"({"ttl":"10s","id":7})");
  ask("leases-renew", "POST /v1/leases/renew", json, R"({"leases":[7,"8"]})");
  ask("leases", "GET /v1/leases?after=7", "", "");
  ask("lease-keys", "GET /v1/leases/7?after=k&limit=5", "", "");
  ask("lease-delete", "DELETE /v1/leases/7", "Idempotency-Key: abc\r\n", "");
  ask("watch", "GET /v1/watch?prefix=a&from_revision=3&filter=b%3D1&values=false&previous=true&wait=2s",
      "Last-Event-ID: 7\r\n", "");
  ask("whoami", "GET /v1/whoami", "Authorization: Bearer troupe_0123\r\n", "");
  ask("role", "PUT /v1/roles/r", json, R"({"read":["a"],"write":[{"base64":"/w=="}],"cluster":["users"]})");
  ask("collection", "PUT /v1/collections/c", json,
      R"({"prefix":"a","fields":["t^2"],"embed":["t"],"synonyms":["x, y"],"tie_break":"-n"})");
  ask("collection-options", "PUT /v1/collections/c", json,
      R"({"prefix":"a","geo":["at"],"html":["t"],"infix":["t"],"rules":[{"query":"x","pin":["a1"]}]})");
  ask("user", "PUT /v1/users/ada", json, R"({"roles":["r"],"password":"12345678"})");
  ask("user-delete", "DELETE /v1/users/ada", "", "");
  ask("login", "POST /v1/login", json, R"({"user":"ada","password":"12345678","ttl":"1h"})");
  ask("token", "POST /v1/tokens", json, R"({"user":"ada","name":"shop","ttl":"90d"})");
  ask("token-delete", "DELETE /v1/tokens/0123456789abcdef", "", "");
  ask("transfer", "POST /v1/cluster/transfer", json, R"({"to":"n2"})");
  ask("members", "POST /v1/cluster/members", json,
      R"({"id":"n4","peer":"127.0.0.1:7003","http":"127.0.0.1:8003"})");
  ask("members-delete", "DELETE /v1/cluster/members/n4", "", "");
  ask("members-promote", "POST /v1/cluster/members/n4/promote", json, "{}");
  ask("snapshot", "POST /v1/snapshot", json, "{}");
  ask("foreign-origin", "DELETE /v1/kv/k", "Origin: http://db.example.com:1\r\n", "");
  ask("foreign-site", "DELETE /v1/kv/k", "Origin: http://h\r\nSec-Fetch-Site: same-site\r\n", "");
  for (auto path : {"/v1/cluster", "/healthz", "/readyz", "/openapi.json", "/docs", "/"})
    ask("page" + std::to_string(std::string_view{path}.size()), "GET " + std::string(path), "", "");
  keep("http_request", "chunked",
       std::string("\7\0", 2) + "PUT /v1/kv/k HTTP/1.1\r\nHost: h\r\nTransfer-Encoding: "
                                "chunked\r\n\r\n5\r\nhello\r\n1\r\n!\r\n0\r\n\r\n"
                                "GET /healthz HTTP/1.0\r\n\r\n");
}

} // namespace

void make_http_seeds(const seed_sink& keep) {
  make_request_seeds(keep);
  keep("http_text", "json",
       std::string(1, '\0') + R"({"items":[{"key":"a","value":{"base64":"AP8="},"vector":[1,2e1]}]})");
  keep("http_text", "value", "\1{\"a\":[1,\"\xc3\xa4\"]}");
  keep("http_text", "base64", "\2AP8=");
  const auto cursor = net::write_cursor({revision_t{7}, "a", "b", true, 9});
  auto bytes = net::from_base64url(cursor).value_or("");
  keep("http_text", "cursor", '\3' + bytes.substr(0, bytes.size() - 4));
  keep("http_text", "target", "\4/v1/kv/a%2Fb?a=1&b=%20+&a");
  keep("embedder_answer", "two",
       "\1\1"
       R"({"data":[{"index":1,"embedding":[0.5,-1]},{"index":0,"embedding":[1e1,2]}]})");
  keep("embedder_answer", "complaint",
       "\1\1"
       R"([{"error":{"code":429,"message":"quota","details":[{"retryDelay":"1.5s"}]}}])");
  keep("embedder_answer", "one",
       std::string("\0\2", 2) + R"({"object":"list","data":[{"embedding":[1,2,3]}],"usage":{}})");
  const auto mcp = [&](const char* name, const std::string& rest, const std::string& headers = {}) {
    keep("mcp_request", name, headers + '\0' + R"({"jsonrpc":"2.0","id":1,"method":)" + rest + "}");
  };
  mcp("initialize", R"("initialize","params":{"protocolVersion":"2025-06-18"})");
  mcp("tools", R"("tools/list")");
  mcp("search", R"("tools/call","params":{"name":"search","arguments":{"query":"a","filter":"n>1","limit":5,)"
                R"("facets":["n"],"select":["n"],"sort":"","mode":null,"offset":1.0}})");
  mcp("list", R"("tools/call","params":{"name":"list","arguments":{"delimiter":"/","keys_only":true}})");
  mcp("put", R"("tools/call","params":{"name":"put","arguments":{"key":"a","value":{"base64":"AP8="},)"
             R"("ttl":"1h","if_revision":0}})");
  mcp("patch",
      R"("tools/call","params":{"name":"patch","arguments":{"key":"a","patch":{},"if_revision":17}})");
  mcp("current",
      R"("tools/call","params":{"name":"get","arguments":{"key":"a"},"_meta":{)"
      R"("io.modelcontextprotocol/protocolVersion":"2026-07-28",)"
      R"("io.modelcontextprotocol/clientCapabilities":{}}})",
      "\nmcp-protocol-version:2026-07-28\nmcp-method:tools/call\nmcp-name:=?base64?Z2V0?=");
  keep("token_text", "claims",
       std::string{R"({"alg":"EdDSA","kid":"k"})"} + '\0' +
           R"({"iss":"a","sub":"b","exp":1.5e3,"nbf":0,"read":["a/",""],"filter":"t=a OR n IN [1, 2]"})" +
           '\0' + std::string(64, 's'));
  keep("token_text", "encoded", "eyJhbGciOiJub25lIn0.e30.");
}

} // namespace troupe::fuzzing
