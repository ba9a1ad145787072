// [search] and [embedding]: keys that are not numbers, and keys that depend on each other.

#include "tests/config/config_support.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace troupe::config::search_settings_tests {
namespace {

using ::testing::HasSubstr;
using testing::problems_of;

settings of(const std::string& text) {
  const auto parsed = parse_cluster(text, "c.toml");
  EXPECT_TRUE(parsed) << parsed.error().detail;
  return parsed ? static_cast<const settings&>(*parsed) : settings{};
}

TEST(search_settings, are_read) {
  const auto search =
      of("[search]\ntext = false\nprefixes = [\"a/\", \"b\"]\nlanguage = \"german\"\nk1 = 0.9\nb = 1\n"
         "value_bytes = \"64KiB\"\nhnsw_ef = 100\nsynonyms_key = \"config/synonyms\"\n")
          .search;
  EXPECT_FALSE(search.text);
  EXPECT_TRUE(search.vectors);
  EXPECT_EQ(search.prefixes, (std::vector<std::string>{"a/", "b"}));
  EXPECT_EQ(search.language, "german");
  EXPECT_EQ(search.k1, 0.9);
  EXPECT_EQ(search.b, 1.0);
  EXPECT_EQ(search.value_bytes, 64u * 1024);
  EXPECT_EQ(search.hnsw_ef, 100u);
  EXPECT_EQ(search.synonyms_key, "config/synonyms");
  EXPECT_EQ(of("").search.synonyms_key, "");
  EXPECT_EQ(of("[search]\nsynonyms_key = \"\"\n").search.synonyms_key, "");
}

TEST(search_settings, a_cluster_without_a_model_is_the_default) {
  EXPECT_EQ(of("").embedding.provider, embedding_provider::none);
}

TEST(search_settings, each_provider_has_its_keys) {
  const auto builtin = of("[embedding]\nprovider = \"builtin\"\n").embedding;
  EXPECT_EQ(builtin.provider, embedding_provider::builtin);
  EXPECT_EQ(builtin.model_dir, "") << "the installed one";
  const auto bert =
      of("[embedding]\nprovider = \"builtin\"\nmodel_dir = \"e5\"\nquery_prefix = \"query: \"\n").embedding;
  EXPECT_EQ(bert.model_dir, "e5");
  EXPECT_EQ(bert.query_prefix, "query: ");
  const auto client =
      of("[embedding]\nprovider = \"client\"\nname = \"mine@2\"\ndimension = 3\nmetric = \"inner_product\"\n")
          .embedding;
  EXPECT_EQ(client.provider, embedding_provider::client);
  EXPECT_EQ(client.name, "mine@2");
  EXPECT_EQ(client.dimension, 3u);
  EXPECT_EQ(client.metric, vector_metric::inner_product);
  const auto http =
      of("[embedding]\nprovider = \"http\"\nurl = \"http://[::1]:9/v1/embeddings\"\nname = \"m\"\n"
         "dimension = 8\napi_key_file = \"k\"\ntimeout = \"1s\"\nretries = 0\n")
          .embedding;
  EXPECT_EQ(http.provider, embedding_provider::http);
  EXPECT_EQ(http.url, "http://[::1]:9/v1/embeddings");
  EXPECT_EQ(http.api_key_file, "k");
  EXPECT_EQ(http.timeout, milliseconds{1000});
  EXPECT_EQ(http.retries, 0u);
}

TEST(search_settings, the_default_syntax_is_plain) {
  EXPECT_EQ(of("").search.default_syntax, search_syntax::plain);
  EXPECT_EQ(of("[search]\ndefault_syntax = \"query\"\n").search.default_syntax, search_syntax::query);
}

TEST(search_settings, those_of_an_endpoint_are_read_and_described) {
  const std::string text = R"([search]
default_syntax = "query"
[embedding]
provider = "http"
url = "https://h/v1?version=1"
name = "m"
dimension = 8
api_key_file = "k"
api_key_header = "api-key"
proxy = "http://me:secret@proxy:3128"
ca_file = "ca.pem"
send_dimensions = true
passage_bytes = "1KiB"
query_prefix = "Instruct: \"find\"\nQuery: "
document_prefix = "passage: "
batch_values = 10
concurrent_requests = 4
query_members = { input_type = "a \"b\"\n", more.list = [1, true, 1e20, {}] }
)";
  auto e = of(text).embedding;
  EXPECT_EQ(e.api_key_header, "api-key");
  EXPECT_EQ(e.proxy, "http://me:secret@proxy:3128");
  EXPECT_EQ(e.ca_file, "ca.pem");
  EXPECT_TRUE(e.send_dimensions);
  EXPECT_EQ(e.passage_bytes, 1024U);
  EXPECT_EQ(e.query_prefix, "Instruct: \"find\"\nQuery: ");
  EXPECT_EQ(e.document_prefix, "passage: ");
  EXPECT_EQ(e.batch_values, 10U);
  EXPECT_EQ(e.concurrent_requests, 4U);
  EXPECT_EQ(e.query_members.json,
            R"({"input_type": "a \"b\"\u000A", "more": {"list": [1, true, 1e+20, {}]}})");
  testing::start start;
  start.flags.config = "c.toml";
  start.files["c.toml"] = text;
  const auto described = of(describe(*start.load()));
  e.proxy = "http://me:***@proxy:3128";
  EXPECT_EQ(described.embedding, e);
  EXPECT_EQ(described.search.default_syntax, search_syntax::query);
}

TEST(search_settings, mistakes_are_named) {
  const std::pair<std::string, std::string> cases[] = {
      {"[search]\nlanguage = \"englsh\"\n",
       "c.toml:2: search.language: \"englsh\" is not a language with a stemmer"},
      {"[search]\nlanguage = \"englsh\"\n", "(did you mean \"english\"?)"},
      {"[search]\nlanguage = 1\n", "c.toml:2: search.language: is a bare number; write text in quotes"},
      {"[search]\nprefixes = \"a/\"\n", "c.toml:2: search.prefixes: is a string; write an array of strings"},
      {"[search]\nprefixes = []\n", "search.prefixes: is empty; write an array of strings"},
      {"[search]\nprefixes = [\n\"a\",\n\"\"]\n",
       "c.toml:4: search.prefixes: an empty prefix matches all keys"},
      {"[search]\nprefixes = [1]\n", "c.toml:2: search.prefixes: is a bare number; write text in quotes"},
      {"[search]\nsynonyms_key = [\"a\"]\n",
       "c.toml:2: search.synonyms_key: is an array; write text in quotes"},
      {"[search]\nsynonyms_key = \"" + std::string(65'537, 'k') + "\"\n", "is longer than any key"},
      {"[search]\ntexts = true\n", "c.toml:2: search.texts: there is no such key; did you mean \"text\"?"},
      {"[search]\nlanguage = \"french\"\nstop_words = true\n",
       "c.toml:3: search.stop_words: there is a list of stop words for \"english\" only"},
      {"[search]\nb = 1.5\n", "c.toml:2: search.b: 1.5 is out of range; it has to be from 0 to 1"},
      {"[search]\nprovider = \"http\"\n",
       "c.toml:2: search.provider: does not belong here but in [embedding]"},
      {"[embedding]\nprovider = \"built-in\"\n",
       "c.toml:2: embedding.provider: \"built-in\" is not a provider of vectors; "
       "use none, builtin, client or http (did you mean \"builtin\"?)"},
      {"[embedding]\nprovider = \"builtin\"\nmodel_dir = \"m\"\nurl = \"http://h\"\n",
       "c.toml:4: embedding.url: belongs to provider = \"http\", and provider is \"builtin\""},
      {"[embedding]\ndimension = 3\n", "c.toml:2: embedding.dimension: belongs to provider = \"client\" or "
                                       "\"http\", and provider is \"none\""},
      {"[embedding]\nprovider = \"client\"\n", "c.toml:2: embedding.provider: \"client\" needs name"},
      {"[embedding]\nprovider = \"client\"\nname = \"m\"\n",
       "c.toml:2: embedding.provider: \"client\" needs dimension"},
      {"[embedding]\nprovider = \"http\"\nname = \"m\"\ndimension = 3\n",
       "embedding.provider: \"http\" needs url"},
      {"[embedding]\ndimension = 4097\n",
       "embedding.dimension: 4097 is out of range; it has to be from 1 to 4096"},
      {"[embedding]\nmetric = \"euclid\"\n",
       "\"euclid\" is not a way to compare vectors; use cosine, inner_product or l2"},
      {"[embedding]\nname = \"\"\n", "c.toml:2: embedding.name: is empty"},
      {"[embedding]\nname = \"" + std::string(129, 'n') + "\"\n", "is longer than 128 bytes"},
      {"[embedding]\nurl = \"h:80\"\n",
       "embedding.url: \"h:80\" is not an http or https URL; write the address"},
      {"[embedding]\nurl = \"http://\"\n", "has no host"},
      {"[embedding]\nurl = \"http://me:secret@h/\"\n",
       "has a user name in it, and keys belong in api_key_file"},
      {"[embedding]\nurl = \"a b\"\n", "is not a URL"},
      {"[search]\ndefault_syntax = \"lucene\"\n", "is not a syntax of queries; use plain or query"},
      {"[embedding]\ndimensions = 256\n", "write dimension, and send_dimensions = true"},
      {"[embedding]\nproxy = \"proxy:3128\"\n", "embedding.proxy: is not a URL"},
      {"[embedding]\nproxy = \"ftp://proxy\"\n", "is not an http, https, socks5 or socks5h URL"},
      {"[embedding]\nproxy = \"http://me@:1\"\n", "embedding.proxy: has no host"},
      {"[embedding]\nproxy = \"http://proxy/a.pac\"\n", "has something after the host"},
      {"[embedding]\napi_key_header = \"a\\r\\nb\"\n", "is not the name of a header"},
      {"[embedding]\napi_key_header = \"Host\"\n", "cannot carry the key"},
      {"[embedding]\nprovider = \"http\"\napi_key_header = \"k\"\n", "api_key_header: needs api_key_file"},
      {"[embedding]\nquery_prefix = \"" + std::string(1'025, 'q') + "\"\n", "is longer than 1024 bytes"},
      {"[embedding]\nquery_members = 1\n", "is no table"},
      {"[embedding]\nquery_members.input = 1\n", "may not have model, input"},
      {"[embedding]\nquery_members.a = [nan]\n", "inf or nan"},
      {"[embedding]\ndocument_members.a = [[[[[[[[1]]]]]]]]\n", "more than 8 levels"},
      {"[embedding]\nprovider = \"builtin\"\nmodel_file = \"m\"\n",
       "c.toml:3: embedding.model_file: its model, use-lite-en, has been removed; install"},
      {"[search]\nhnsw_links = 8\n", "c.toml:2: search.hnsw_links: write hnsw_m"},
      {"[embedding]\nmodel_dir = \"d\"\n", "embedding.model_dir: belongs to provider = \"builtin\""},
  };
  for (const auto& [text, problem] : cases)
    EXPECT_THAT(problems_of(text), HasSubstr(problem)) << text;
}

TEST(search_settings, a_wrong_provider_is_not_held_against_other_keys) {
  EXPECT_THAT(problems_of("[embedding]\nprovider = \"x\"\nurl = \"http://h\"\n"),
              ::testing::Not(HasSubstr("belongs")));
}

} // namespace
} // namespace troupe::config::search_settings_tests
