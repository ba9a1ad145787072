#include "config/text_keys.hpp"

#include "base/assert.hpp"
#include "config/member.hpp"
#include "config/origin.hpp"

#include <algorithm>

namespace troupe::config {
namespace {

std::string disk_or_memory(const bool& on_disk) {
  return on_disk ? "disk" : "memory";
}

/// Hides the password of a URL, because people paste the printed configuration into bug reports.
std::string without_password(const std::string& url) {
  const auto at = url.rfind('@');
  const auto colon = url.find(':', url.find("://") + 1);
  return at == std::string::npos || colon > at ? url : url.substr(0, colon) + ":***" + url.substr(at);
}

bool uses_outside_model(const settings& all) {
  return all.embedding.provider == embedding_provider::client ||
         all.embedding.provider == embedding_provider::http;
}

/// Makes the form of a text of [backup]. Its parser comes from backup_target_keys, which the options of the
/// command line use too.
single_text backup_text(std::string backup_target::*member) {
  const auto* row = std::ranges::find(backup_target_keys, member, &backup_target_key::member);
  TROUPE_ASSERT(row != backup_target_keys.end(), "each text of [backup] has a parser");
  return one_text(member, row->parse);
}

std::string prefix_text(const std::optional<std::string>& prefix) {
  return prefix.value_or("");
}

std::vector<text_key> node_text_keys() {
  return {
      {"cluster", "name", read_separately{}, "`\"troupe\"`",
       "A name by which operators tell clusters apart."},
      {"node", "id", node_text(&draft_node::id, &draft_node::id_source, parse_node_id), "required",
       "The node's name. A data directory keeps the id with which it was created."},
      {"node", "peer", node_text(&draft_node::peer, &draft_node::peer_source, parse_address), "required",
       "The address for the other nodes, the command line and C++ clients. Either all peer addresses are "
       "loopback addresses, or none is and the file has `[tls]`."},
      {"node", "http", node_text(&draft_node::http, &draft_node::http_source, parse_address), "required",
       "The address for HTTP clients. `0.0.0.0` and `[::]` stand for all addresses of the machine. "
       "`[http.tls]` encrypts it."},
      {"node", "data_dir", node_text(&draft_node::data_dir, &draft_node::data_dir_source, parse_path),
       "required",
       "The data directory, which is created at the first start. It must not be, or lie within, another "
       "node's directory."},
      {"node", "client", node_text(&draft_node::client, &draft_node::client_source, parse_address), "none",
       "The address for the command line and C++ clients with a token. Unless it is a loopback address, it "
       "needs `[client_tls]`."},
      {"node", "etcd", node_text(&draft_node::etcd, &draft_node::etcd_source, parse_address), "none",
       "The gRPC address for etcd's clients, such as `127.0.0.1:2379`. `[etcd.tls]` encrypts it. Clients are "
       "told the addresses of all nodes, with the `peer` host in place of `0.0.0.0` or `[::]`."},
      {"node", "monitoring",
       node_text(&draft_node::monitoring, &draft_node::monitoring_source, parse_address), "none",
       "An address that serves only the probes and `/metrics`, and asks for no client certificate. "
       "`[http.tls]` encrypts it."},
  };
}

std::vector<text_key> http_text_keys() {
  return {
      {"http", "hosts",
       text_list(&http_settings::hosts, parse_http_host, {http_settings::hosts_max, "db.example.com"}),
       "`[]`",
       "Up to 64 host names under which clients, scrapers and browsers reach the nodes: "
       "`[\"db.example.com\", \"kv.example.com:8443\"]`. IP addresses, names without a dot and the members' "
       "own addresses need not be listed. A request for any other name gets 421.",
       text_printing{.if_empty = empty_value::printed}},
      {"http", "cors_origins",
       text_list(&http_settings::cors_origins, parse_origin,
                 {http_settings::origins_max, "https://shop.example.com"}),
       "`[]`",
       "Up to 256 origins whose web pages may call the nodes: `[\"https://shop.example.com\", "
       "\"http://localhost:5173\"]`. `\"*\"` stands for all origins while access control is on, and for none "
       "before.",
       text_printing{.if_empty = empty_value::printed}},
      {"http", "tls", read_separately{}, "none", "The table `[http.tls]`."},
      {"http.tls", "certificate", tls_path{&tls_settings::certificate}, "required",
       "The node's certificate in PEM, followed by those that lead to its CA. It must name the host or "
       "address that clients use. It may come from a public CA."},
      {"http.tls", "key", tls_path{&tls_settings::key}, "required",
       "Its private key in PEM, without a passphrase."},
      {"http.tls", "client_ca", tls_path{&tls_settings::ca}, "none",
       "With this file, every client needs a certificate from one of the CAs in it, which must not be "
       "public, nor that of `[tls]`."},
  };
}

std::vector<text_key> etcd_text_keys() {
  return {
      {"etcd", "tls", read_separately{}, "none", "The table `[etcd.tls]`."},
      {"etcd.tls", "certificate", tls_path{&tls_settings::certificate}, "required",
       "The node's certificate in PEM. It may be that of `[tls]`."},
      {"etcd.tls", "key", tls_path{&tls_settings::key}, "required",
       "Its private key in PEM, without a passphrase."},
      {"etcd.tls", "client_ca", tls_path{&tls_settings::ca}, "none",
       "With this file, every client needs a certificate from this CA, which must not be that of `[tls]`."},
  };
}

std::vector<text_key> storage_text_keys() {
  return {
      {"storage", "values", one_text(&storage_settings::values_on_disk, parse_values_on_disk, disk_or_memory),
       "`\"memory\"`",
       "With `\"disk\"`, large values and vectors leave the memory. **A file in `snapshots/` is then no "
       "backup**, because it lacks them."},
  };
}

std::vector<text_key> search_text_keys() {
  return {
      {"search", "prefixes",
       text_list(&search_settings::prefixes, parse_prefix,
                 {.most = prefixes_max, .example = "articles/", .may_be_empty = false}),
       "all keys", "Index only the keys with one of these prefixes: `[\"articles/\", \"notes/\"]`.",
       text_printing{.if_empty = empty_value::explained, .last = true}},
      {"search", "language", one_text(&search_settings::language, parse_language), "`\"english\"`",
       "The language of the Snowball stemmer, which reduces words to their stems. `\"none\"` turns stemming "
       "off."},
      {"search", "synonyms_key", one_text(&search_settings::synonyms_key, parse_optional_key), "none",
       "The key whose value lists synonyms, such as `\"config/synonyms\"`.",
       text_printing{.if_empty = empty_value::printed}},
      {"search", "default_syntax", one_text(&search_settings::default_syntax, parse_syntax), "`\"plain\"`",
       "How an HTTP search without `syntax` reads `q`: as `\"plain\"` words, or as a `\"query\"` in the "
       "query language."},
  };
}

std::vector<text_key> embedding_text_keys() {
  return {
      {"embedding", "provider", one_text(&embedding_settings::provider, parse_provider), "`\"none\"`",
       "Where vectors come from. `\"builtin\"`: the nodes run a model. `\"http\"`: an endpoint with OpenAI's "
       "interface computes them. `\"client\"`: clients send them with the values. `\"none\"`: there are no "
       "vectors."},
      {"embedding", "model_dir", one_text(&embedding_settings::model_dir, parse_path), "the installed model",
       "For `builtin`: the directory of a BERT model. Every node needs the same files. The installed model "
       "is `../share/troupe/all-MiniLM-L6-v2`, seen from the directory of the program `trouped`."},
      {"embedding", "name", one_text(&embedding_settings::name, parse_model_name), "none",
       "Required for `client` and `http`: the model with its version, in at most 128 bytes. `http` sends it "
       "as `model`.",
       text_printing{.last = true}},
      {"embedding", "url", one_text(&embedding_settings::url, parse_endpoint), "none",
       "Required for `http`: the endpoint. A path that ends in `/embeddings` is used as it is, one that ends "
       "in `/v1` or `/v1/` gets `/embeddings`, and any other gets `/v1/embeddings`. A query string is sent "
       "too. Messages hide it, but `--check-config` prints it, so keep keys in `api_key_file`."},
      {"embedding", "metric", one_text(&embedding_settings::metric, parse_metric), "`\"cosine\"`",
       "For `client` and `http`: `\"cosine\"`, `\"inner_product\"` or `\"l2\"`.",
       text_printing{.only_if = uses_outside_model, .last = true}},
      {"embedding", "api_key_file", one_text(&embedding_settings::api_key_file, parse_path), "none",
       "For `http`: a file with the API key in its first line. It is read for each request, so a new key "
       "needs no restart."},
      {"embedding", "api_key_header", one_text(&embedding_settings::api_key_header, parse_header_name),
       "none",
       "For `http`: the header that carries the bare key, such as `\"api-key\"`. Without it, the key is sent "
       "as `Authorization: Bearer KEY`."},
      {"embedding", "proxy", one_text(&embedding_settings::proxy, parse_proxy, without_password), "none",
       "For `http`: `\"http://HOST:PORT\"`, or the same with `https`, `socks5` or `socks5h`, optionally with "
       "`USER:PASSWORD@` before the host. Variables such as `https_proxy` are ignored. `--check-config` "
       "hides the password."},
      {"embedding", "ca_file", one_text(&embedding_settings::ca_file, parse_path), "the system's CAs",
       "For `http`: a PEM file of at most 1 MiB with the only CAs to trust for the endpoint and an HTTPS "
       "proxy."},
      {"embedding", "query_prefix",
       one_text(&embedding_settings::query_prefix, parse_text_prefix, prefix_text),
       "a built-in model's own prompt",
       "For `http` and `builtin`: up to 1,024 bytes that are put before each query, such as `\"query: \"` "
       "for e5 or `\"search_query: \"` for nomic."},
      {"embedding", "document_prefix",
       one_text(&embedding_settings::document_prefix, parse_text_prefix, prefix_text),
       "a built-in model's own prompt",
       "For `http` and `builtin`: up to 1,024 bytes that are put before each passage of a value, such as "
       "`\"passage: \"` for e5 or `\"search_document: \"` for nomic."},
      {"embedding", "query_members", request_table{&embedding_settings::query_members}, "none",
       "For `http`: a table of further members of each request for a query, such as `{ input_type = "
       "\"query\" }`. It may have 4,096 bytes as JSON, and 8 levels."},
      {"embedding", "document_members", request_table{&embedding_settings::document_members}, "none",
       "For `http`: the same for values. The model's name in the status then ends with a hash of the table."},
      {"embedding", "models", read_separately{}, "none", "The tables `[embedding.models.NAME]`."},
  };
}

std::vector<text_key> backup_text_keys() {
  return {
      {"backup", "target", backup_text(&backup_target::target), "none",
       "Where the continuous backup goes: `\"s3://BUCKET/PREFIX\"`, or a directory that all nodes share. "
       "Without it there is none."},
      {"backup", "key_file", backup_text(&backup_target::key_file), "none",
       "Encrypt with the key in this file, which has at least 32 random bytes or characters: `openssl rand "
       "-hex 32`. Every node needs the same one."},
      {"backup", "s3_endpoint", backup_text(&backup_target::s3_endpoint),
       "the variable `AWS_ENDPOINT_URL_S3` or `AWS_ENDPOINT_URL`, or that of AWS",
       "The address of the service, such as `\"https://s3.example.com:9000\"`."},
      {"backup", "s3_region", backup_text(&backup_target::s3_region),
       "the variable `AWS_REGION` or `AWS_DEFAULT_REGION`, or `\"us-east-1\"`", "The region of the bucket."},
      {"backup", "s3_addressing", backup_text(&backup_target::s3_addressing),
       "as a rule `\"path\"` with an endpoint, and `\"host\"` without",
       "Whether the name of the bucket is a part of the `\"path\"` or of the `\"host\"` of a request."},
      {"backup", "s3_credentials_file", backup_text(&backup_target::s3_credentials_file),
       "the `AWS_*` variables",
       "A file in the format of `~/.aws/credentials`. It is read again when it changes."},
      {"backup", "s3_ca_file", backup_text(&backup_target::s3_ca_file),
       "the variable `AWS_CA_BUNDLE`, or the system's CAs",
       "A PEM file with the only CAs to trust for the endpoint."},
      {"backup", "s3_role", backup_text(&backup_target::s3_role), "none",
       "Ask AWS for temporary credentials: `\"web_identity\"` or `\"instance\"`."},
      {"backup", "s3_encryption", backup_text(&backup_target::s3_encryption), "that of the bucket",
       "Server-side encryption: `\"AES256\"`, `\"aws:kms\"` or `\"aws:kms:dsse\"`."},
      {"backup", "s3_kms_key", backup_text(&backup_target::s3_kms_key), "the service's own",
       "The id, alias or ARN of the key for `\"aws:kms\"`."},
  };
}

std::vector<text_key> log_text_keys() {
  return {
      {"log", "level", one_text(&log_settings::level, parse_log_level), "`\"info\"`",
       "The least severe lines that are logged: `\"trace\"`, `\"debug\"`, `\"info\"`, `\"warn\"` or "
       "`\"error\"`."},
      {"log", "file", one_text(&log_settings::file, parse_path), "standard error",
       "The file to which the log is written. `SIGHUP` reopens it after log rotation has renamed it.",
       text_printing{.if_empty = empty_value::explained}},
  };
}

std::vector<text_key> tls_text_keys() {
  return {
      {"tls", "certificate", tls_path{&tls_settings::certificate}, "required",
       "The node's certificate in PEM."},
      {"tls", "key", tls_path{&tls_settings::key}, "required",
       "Its private key in PEM, without a passphrase."},
      {"tls", "ca", tls_path{&tls_settings::ca}, "required",
       "The cluster's own certificate authority in PEM; the file may contain several. Every process with a "
       "certificate from it is trusted as a member, so never use a public CA."},
      {"client_tls", "certificate", tls_path{&tls_settings::certificate}, "required",
       "The node's certificate in PEM. It may be that of `[tls]`."},
      {"client_tls", "key", tls_path{&tls_settings::key}, "required",
       "Its private key in PEM, without a passphrase."},
      {"client_tls", "ca", tls_path{&tls_settings::ca}, "required",
       "The CA of the clients' certificates. It must not have signed a certificate of the node."},
  };
}

} // namespace

std::span<const text_key> text_keys() {
  static const auto rows = [] {
    std::vector<text_key> all;
    for (const auto& some :
         {node_text_keys(), http_text_keys(), etcd_text_keys(), storage_text_keys(), search_text_keys(),
          embedding_text_keys(), backup_text_keys(), log_text_keys(), tls_text_keys()})
      all.insert(all.end(), some.begin(), some.end());
    return all;
  }();
  return rows;
}

const text_key* find_text_key(std::string_view section, std::string_view key) {
  for (const auto& row : text_keys())
    if (row.section == section && row.key == key) return &row;
  return nullptr;
}

} // namespace troupe::config
