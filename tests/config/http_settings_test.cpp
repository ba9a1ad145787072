// [http]: names as browsers show them.

#include "tests/config/config_support.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace troupe::config::http_settings_tests {
namespace {

using ::testing::HasSubstr;
using testing::problems_of;

std::vector<std::string> hosts_of(const std::string& list) {
  const auto parsed = parse_cluster("[http]\nhosts = [" + list + "]\n", "c.toml");
  EXPECT_TRUE(parsed) << parsed.error().detail;
  return parsed ? parsed->gateway.hosts : std::vector<std::string>{};
}

TEST(http_settings, hosts_have_one_spelling) {
  using list = std::vector<std::string>;
  EXPECT_EQ(hosts_of(""), list{});
  EXPECT_EQ(hosts_of("\"DB.example.com.\", \"kv.example.com:8443\""),
            (list{"db.example.com", "kv.example.com:8443"}));
  EXPECT_EQ(hosts_of("\"localhost:3000\", \"[::1]\", \"[0::1]:80\", \"db\""),
            (list{"127.0.0.1:3000", "[::1]", "[::1]:80", "db"}));
}

TEST(http_settings, mistakes_are_named) {
  for (auto host : {"https://db.example.com", "db.example.com/", "*.example.com", "", ":80",
                    "db.example.com:", "0.0.0.0", "[::]:80", "db.example.com:http", "::1", "1.2.3", "me@db"})
    EXPECT_THAT(problems_of("[http]\nhosts = [\n\"" + std::string(host) + "\"]\n"),
                HasSubstr("c.toml:3: http.hosts: \"" + std::string(host) +
                          "\" is not a host; write it as browsers show it"))
        << host;
  EXPECT_THAT(
      problems_of("[http]\nhosts = \"db\"\n"),
      HasSubstr(
          "c.toml:2: http.hosts: is a string; write an array of strings, such as [\"db.example.com\"]"));
  EXPECT_THAT(problems_of("[http]\nhosts = [1]\n"), HasSubstr("c.toml:2: http.hosts: is a bare number"));
  EXPECT_THAT(problems_of("[http]\nhost = \"db\"\n"), HasSubstr("did you mean \"hosts\"?"));
  std::string many;
  for (std::size_t i = 0; i <= http_settings::hosts_max; ++i)
    many += "\"h" + std::to_string(i) + "\",";
  EXPECT_THAT(problems_of("[http]\nhosts = [" + many + "]\n"),
              HasSubstr("http.hosts: has more than 64 hosts"));
}

TEST(http_settings, origins_are_spelled_as_browsers_send_them) {
  const auto parsed = parse_cluster(R"([http]
cors_origins = ["HTTPS://Shop.Example.com:443/", "http://localhost:5173", "http://127.0.0.1:80",
                "https://a.example:80", "http://[0::1]:3000", "capacitor://localhost", "*"])",
                                    "c.toml");
  ASSERT_TRUE(parsed);
  EXPECT_EQ(
      parsed->gateway.cors_origins,
      (std::vector<std::string>{"https://shop.example.com", "http://localhost:5173", "http://127.0.0.1",
                                "https://a.example:80", "http://[::1]:3000", "capacitor://localhost", "*"}));
  for (const std::string origin : {"shop.example.com", "localhost:5173", "https://*.example.com", "null", "",
                                   "https://a.example/shop", "https://me@a.example", "http://", "http://a:"})
    EXPECT_THAT(problems_of("[http]\ncors_origins = [\"" + origin + "\"]\n"),
                HasSubstr("http.cors_origins: \"" + origin + "\" is not an origin"));
}

} // namespace
} // namespace troupe::config::http_settings_tests
