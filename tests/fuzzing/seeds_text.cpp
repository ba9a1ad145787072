#include "tests/fuzzing/seeds.hpp"

namespace troupe::fuzzing {

namespace {

std::string cluster_text() {
  return R"([cluster]
name = "c"
[[node]]
id = "n1"
peer = "127.0.0.1:7000"
http = "127.0.0.1:8000"
data_dir = "d/n1"
[[node]]
id = "n2"
peer = "[::1]:7001"
http = "127.0.0.1:8001"
data_dir = "d/n2"
[raft]
tick = "25ms"
[search]
prefixes = ["a/", "b"]
language = "german"
k1 = 0.9
stop_words = false
[embedding]
provider = "http"
url = "http://h:1/v1/embeddings"
name = "m"
dimension = 3
metric = "l2"
)";
}

} // namespace

void make_text_seeds(const seed_sink& keep) {
  keep("cluster_file", "two-nodes", cluster_text());
  keep("cluster_file", "models", cluster_text() + R"([embedding.models.other]
provider = "http"
url = "http://h:2/v1"
name = "o"
dimension = 2
query_members = { input_type = "query" }
)");
  keep("cluster_file", "tls",
       cluster_text().substr(0, 260) + "[tls]\nca = \"ca.pem\"\ncertificate = \"n.pem\"\nkey = \"k\"\n");
  keep("start_line", "flags",
       "127.0.0.1\n8000\n\n7000\nn1\nhttp://127.0.0.1:8001,http://[::1]:8002?peer_port=7\n./"
       "d\ninfo\n\n\n\n\n150ms\n64MiB\n"
       "[::1]:7000");
  keep("start_line", "variables",
       "\n\n\n\n\n\n\n\n8000\n./d\nn1\nhttp://localhost:8001\n7d\n1TiB\nlocalhost:1");
}

} // namespace troupe::fuzzing
