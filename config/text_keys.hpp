#pragma once

// The keys of the cluster file whose values are texts, lists or tables. config/schema.cpp has the others.

#include <array>
#include <string_view>

namespace troupe::config {

struct text_key {
  std::string_view section;
  std::string_view key;
  std::string_view fallback; ///< the default in words, or in backticks as the file would write it
  std::string_view meaning;  ///< for the manual, in Markdown
};

inline constexpr auto text_keys = std::to_array<text_key>({
    {"cluster", "name", "`\"troupe\"`", "A name by which operators tell clusters apart."},

    {"node", "id", "required", "The node's name. A data directory keeps the id with which it was created."},
    {"node", "peer", "required",
     "The address for the other nodes, the command line and C++ clients. Either all peer addresses are "
     "loopback addresses, or none is and the file has `[tls]`."},
    {"node", "http", "required",
     "The address for HTTP clients. `0.0.0.0` and `[::]` stand for all addresses of the machine. "
     "`[http.tls]` encrypts it."},
    {"node", "data_dir", "required",
     "The data directory, which is created at the first start. It must not be, or lie within, another node's "
     "directory."},
    {"node", "client", "none",
     "The address for the command line and C++ clients with a token. Unless it is a loopback address, it "
     "needs `[client_tls]`."},
    {"node", "etcd", "none",
     "The gRPC address for etcd's clients, such as `127.0.0.1:2379`. `[etcd.tls]` encrypts it. Clients are "
     "told the addresses of all nodes, with the `peer` host in place of `0.0.0.0` or `[::]`."},
    {"node", "monitoring", "none",
     "An address that serves only the probes and `/metrics`, and asks for no client certificate. "
     "`[http.tls]` encrypts it."},

    {"http", "hosts", "`[]`",
     "Up to 64 host names under which clients, scrapers and browsers reach the nodes: `[\"db.example.com\", "
     "\"kv.example.com:8443\"]`. IP addresses, names without a dot and the members' own addresses need not "
     "be listed. A request for any other name gets 421."},
    {"http", "cors_origins", "`[]`",
     "Up to 256 origins whose web pages may call the nodes: `[\"https://shop.example.com\", "
     "\"http://localhost:5173\"]`. `\"*\"` stands for all origins while access control is on, and for none "
     "before."},
    {"http", "tls", "none", "The table `[http.tls]`."},
    {"http.tls", "certificate", "required",
     "The node's certificate in PEM, followed by those that lead to its CA. It must name the host or address "
     "that clients use. It may come from a public CA."},
    {"http.tls", "key", "required", "Its private key in PEM, without a passphrase."},
    {"http.tls", "client_ca", "none",
     "With this file, every client needs a certificate from one of the root CAs in it. Never use a public "
     "CA, nor that of `[tls]`, whose certificates also open the peer port."},

    {"etcd", "tls", "none", "The table `[etcd.tls]`."},
    {"etcd.tls", "certificate", "required", "The node's certificate in PEM. It may be that of `[tls]`."},
    {"etcd.tls", "key", "required", "Its private key in PEM, without a passphrase."},
    {"etcd.tls", "client_ca", "none",
     "With this file, every client needs a certificate from this CA, which must not be that of `[tls]`."},

    {"storage", "values", "`\"memory\"`",
     "With `\"disk\"`, large values and vectors leave the memory. **A file in `snapshots/` is then no "
     "backup**, "
     "because it lacks them."},

    {"search", "prefixes", "all keys",
     "Index only the keys with one of these prefixes: `[\"articles/\", \"notes/\"]`."},
    {"search", "language", "`\"english\"`",
     "The language of the Snowball stemmer, which reduces words to their stems. `\"none\"` turns stemming "
     "off."},
    {"search", "synonyms_key", "none", "The key whose value lists synonyms, such as `\"config/synonyms\"`."},
    {"search", "default_syntax", "`\"plain\"`",
     "How an HTTP search without `syntax` reads `q`: as `\"plain\"` words, or as a `\"query\"` in the query "
     "language."},

    {"embedding", "provider", "`\"none\"`",
     "Where vectors come from. `\"builtin\"`: the nodes run a model. `\"http\"`: an endpoint with OpenAI's "
     "interface computes them. `\"client\"`: clients send them with the values. `\"none\"`: there are no "
     "vectors."},
    {"embedding", "model_dir", "none",
     "For `builtin`: the directory of a BERT model, such as `/usr/share/troupe/all-MiniLM-L6-v2`. Every node "
     "needs the same files."},
    {"embedding", "model_file", "the installed file",
     "For `builtin` without `model_dir`: the file of the model `use-lite-en`. The installed file is "
     "`../share/troupe/use-lite-en.troupe-model`, seen from the directory of the program `trouped`."},
    {"embedding", "name", "none",
     "Required for `client` and `http`: the model with its version, in at most 128 bytes. `http` sends it as "
     "`model`."},
    {"embedding", "url", "none",
     "Required for `http`: the endpoint. A path that ends in `/embeddings` is used as it is, one that ends "
     "in `/v1` or `/v1/` gets `/embeddings`, and any other gets `/v1/embeddings`. A query string is sent "
     "too. Messages hide it, but `--check-config` prints it, so keep keys in `api_key_file`."},
    {"embedding", "metric", "`\"cosine\"`",
     "For `client` and `http`: `\"cosine\"`, `\"inner_product\"` or `\"l2\"`."},
    {"embedding", "api_key_file", "none",
     "For `http`: a file with the API key in its first line. It is read for each request, so a new key needs "
     "no restart."},
    {"embedding", "api_key_header", "none",
     "For `http`: the header that carries the bare key, such as `\"api-key\"`. Without it, the key is sent "
     "as `Authorization: Bearer KEY`."},
    {"embedding", "proxy", "none",
     "For `http`: `\"http://HOST:PORT\"`, or the same with `https`, `socks5` or `socks5h`, optionally with "
     "`USER:PASSWORD@` before the host. Variables such as `https_proxy` are ignored. `--check-config` hides "
     "the password."},
    {"embedding", "ca_file", "the system's CAs",
     "For `http`: a PEM file of at most 1 MiB with the only CAs to trust for the endpoint and an HTTPS "
     "proxy."},
    {"embedding", "query_prefix", "none",
     "For `http` and `model_dir`: up to 1,024 bytes that are put before each query, such as `\"query: \"` "
     "for e5 or `\"search_query: \"` for nomic."},
    {"embedding", "document_prefix", "none",
     "For `http` and `model_dir`: up to 1,024 bytes that are put before each passage of a value, such as "
     "`\"passage: \"` for e5 or `\"search_document: \"` for nomic."},
    {"embedding", "query_members", "none",
     "For `http`: a table of further members of each request for a query, such as `{ input_type = \"query\" "
     "}`. It may have 4,096 bytes as JSON, and 8 levels."},
    {"embedding", "document_members", "none",
     "For `http`: the same for values. The model's name in the status then ends with a hash of the table."},
    {"embedding", "models", "none", "The tables `[embedding.models.NAME]`."},

    {"backup", "target", "none",
     "Where the continuous backup goes: `\"s3://BUCKET/PREFIX\"`, or a directory that all nodes share. "
     "Without "
     "it there is none."},
    {"backup", "key_file", "none",
     "Encrypt with the key in this file, which has at least 32 random bytes or characters: `openssl rand "
     "-hex "
     "32`. Every node needs the same one."},
    {"backup", "s3_endpoint", "the variable `AWS_ENDPOINT_URL_S3` or `AWS_ENDPOINT_URL`, or that of AWS",
     "The address of the service, such as `\"https://s3.example.com:9000\"`."},
    {"backup", "s3_region", "the variable `AWS_REGION` or `AWS_DEFAULT_REGION`, or `\"us-east-1\"`",
     "The region of the bucket."},
    {"backup", "s3_addressing", "as a rule `\"path\"` with an endpoint, and `\"host\"` without",
     "Whether the name of the bucket is a part of the `\"path\"` or of the `\"host\"` of a request."},
    {"backup", "s3_credentials_file", "the `AWS_*` variables",
     "A file in the format of `~/.aws/credentials`. It is read again when it changes."},
    {"backup", "s3_ca_file", "the variable `AWS_CA_BUNDLE`, or the system's CAs",
     "A PEM file with the only CAs to trust for the endpoint."},
    {"backup", "s3_role", "none", "Ask AWS for temporary credentials: `\"web_identity\"` or `\"instance\"`."},
    {"backup", "s3_encryption", "that of the bucket",
     "Server-side encryption: `\"AES256\"`, `\"aws:kms\"` or `\"aws:kms:dsse\"`."},
    {"backup", "s3_kms_key", "the service's own", "The id, alias or ARN of the key for `\"aws:kms\"`."},

    {"log", "level", "`\"info\"`",
     "The least severe lines that are logged: `\"trace\"`, `\"debug\"`, `\"info\"`, `\"warn\"` or "
     "`\"error\"`."},
    {"log", "file", "standard error",
     "The file to which the log is written. `SIGHUP` reopens it after log rotation has renamed it."},

    {"tls", "certificate", "required", "The node's certificate in PEM."},
    {"tls", "key", "required", "Its private key in PEM, without a passphrase."},
    {"tls", "ca", "required",
     "The cluster's own certificate authority in PEM; the file may contain several. Every process with a "
     "certificate from it is trusted as a member, so never use a public CA."},

    {"client_tls", "certificate", "required", "The node's certificate in PEM. It may be that of `[tls]`."},
    {"client_tls", "key", "required", "Its private key in PEM, without a passphrase."},
    {"client_tls", "ca", "required",
     "The CA of the clients' certificates. It must not have signed a certificate of the node."},
});

} // namespace troupe::config
