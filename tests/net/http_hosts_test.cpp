// Which host names belong to a node, and which pages may write.

#include "net/http/hosts.hpp"

#include <gtest/gtest.h>

namespace troupe::net::http_hosts_tests {
namespace {

http_hosts known(std::initializer_list<std::string_view> names) {
  http_hosts hosts;
  for (auto name : names)
    hosts.add(name);
  return hosts;
}

TEST(http_hosts, serves_addresses_and_names_without_a_dot) {
  const http_hosts hosts;
  for (auto host : {"", "localhost", "localhost:8000", "LocalHost:8000", "db", "db_1:80",
                    "db-1:", "127.0.0.1", "127.0.0.1:8000", "10.255.0.1:65535", "[::1]", "[::1]:8000",
                    "[2001:db8::7]:1", "[::ffff:10.0.0.1]:8000"})
    EXPECT_TRUE(hosts.serves(host)) << host;
}

TEST(http_hosts, refuses_unknown_domains) {
  const http_hosts hosts;
  for (auto host : {"evil.example",
                    "evil.example:8000",
                    "EVIL.example.",
                    "127.0.0.1.evil.example",
                    "localhost.evil.example",
                    "1.2.3.4.5",
                    "1.2.3",
                    "1.2.3.",
                    "256.0.0.1",
                    "1.2.3.4x",
                    ".1.2.3",
                    "0x7f.0.0.1",
                    "1234.0.0.1",
                    ".",
                    "ai.",
                    "[evil.example]",
                    "[::1",
                    "[::1].evil.example",
                    "[]",
                    "[",
                    "::1",
                    "[::1]x:80",
                    "localhost:80:80",
                    "localhost:evil.example",
                    "localhost,evil.example",
                    "localhost evil",
                    "me@localhost",
                    "localhost/",
                    "db\xc3\xa9",
                    "%6cocalhost"})
    EXPECT_FALSE(hosts.serves(host)) << host;
  EXPECT_FALSE(hosts.serves("[" + std::string(200, ':') + "]"));
}

TEST(http_hosts, serves_listed_names_at_any_port) {
  const auto hosts = known({"db.example.com", "kv.example.com:8443"});
  for (auto host :
       {"db.example.com", "db.example.com:8000", "DB.Example.COM.:1", "kv.example.com", "kv.example.com:1"})
    EXPECT_TRUE(hosts.serves(host)) << host;
  for (auto host :
       {"example.com", "x.db.example.com", "db.example.com.evil.example", "db.example.comx", "db.example"})
    EXPECT_FALSE(hosts.serves(host)) << host;
}

TEST(http_hosts, trusts_pages_of_the_requested_host) {
  const http_hosts hosts;
  const std::pair<std::string_view, std::string_view> own[]{
      {"http://localhost:8000", "localhost:8000"},
      {"http://LOCALHOST:8000", "localhost:8000"},
      {"http://10.0.0.5:8000", "10.0.0.5:8000"},
      {"http://[::1]:8000", "[::1]:8000"},
      {"http://db", "db"},
      {"http://db", "db:80"},
      {"https://db", "db"},
      {"https://db", "db:443"}, // behind a proxy that adds its port
      {"https://db.example.com", "db.example.com"},
  };
  for (auto& [origin, host] : own)
    EXPECT_TRUE(hosts.trusts(origin, host)) << origin << " " << host;
}

TEST(http_hosts, trusts_no_other_pages) {
  // An IP address or a name without a dot names this node in a Host header, but not in an Origin.
  const std::pair<std::string_view, std::string_view> foreign[]{
      {"http://evil.example", "localhost:8000"},
      {"http://203.0.113.9", "127.0.0.1:8000"},
      {"http://203.0.113.9:8000", "127.0.0.1:8000"},
      {"http://[2001:db8::9]:8000", "[::1]:8000"},
      {"http://wiki", "db"},
      {"http://localhost:3000", "localhost:8000"},
      {"http://localhost", "localhost:8000"},
      {"https://localhost", "localhost:80"},
      {"http://localhost:8000.evil.example", "localhost:8000"},
      {"http://localhost:8000 http://evil.example", "localhost:8000"},
      {"http://evil.example http://localhost:8000", "localhost:8000"},
      {"http://localhost:8000@evil.example", "localhost:8000"},
      {"http://localhost:8000/", "localhost:8000"},
      {"null", "localhost:8000"},
      {"null", "null"},
      {"", "localhost:8000"},
      {"", ""},
      {"http://", ""},
      {"http://:80", ""},
      {"localhost:8000", "localhost:8000"},
      {"file://localhost:8000", "localhost:8000"},
      {"chrome-extension://localhost", "localhost"},
  };
  for (auto& [origin, host] : foreign)
    EXPECT_FALSE(http_hosts{}.trusts(origin, host)) << origin << " " << host;
}

TEST(http_hosts, trusts_pages_of_listed_names_behind_a_proxy) {
  const auto hosts =
      known({"db.example.com", "kv.example.com:8443", "127.0.0.1:8001", "old.example.com:443"});
  for (auto origin : {"https://db.example.com", "http://db.example.com", "https://kv.example.com:8443",
                      "http://127.0.0.1:8001", "http://localhost:8001", "https://old.example.com"})
    EXPECT_TRUE(hosts.trusts(origin, "10.0.0.1:8000")) << origin;
  for (auto origin : {"https://db.example.com:8443", "https://kv.example.com", "http://127.0.0.1:3000",
                      "http://localhost:3000", "https://x.db.example.com"})
    EXPECT_FALSE(hosts.trusts(origin, "10.0.0.1:8000")) << origin;
}

TEST(http_hosts, adds_the_addresses_of_members) {
  http_hosts hosts;
  hosts.add_member("n1.example.com:8000", "10.0.0.1:7000");
  hosts.add_member("0.0.0.0:8000", "n2.example.com:7000");
  hosts.add_member("[::]:8000", "n3.example.com:7000");
  hosts.add_member("", "n4.example.com:7000");
  hosts.add_member("0.0.0.0:8000", "");
  for (auto host : {"n1.example.com:8000", "n2.example.com:8000", "n3.example.com:8000"})
    EXPECT_TRUE(hosts.serves(host)) << host;
  EXPECT_FALSE(hosts.serves("n4.example.com:8000"));
  EXPECT_TRUE(hosts.trusts("http://n2.example.com:8000", "10.0.0.1:8000"));
  EXPECT_FALSE(hosts.trusts("http://n2.example.com:7000", "10.0.0.1:8000"));
  auto again = hosts;
  again.add_member("n1.example.com:8000", "10.0.0.1:7000");
  EXPECT_EQ(again, hosts) << "the same address is added once";
}

TEST(http_hosts, reads_the_host_of_an_absolute_target) {
  const std::pair<std::string_view, std::string_view> cases[]{
      {"http://evil.example/v1/kv/a", "evil.example"},
      {"http://evil.example:80?q=1", "evil.example:80"},
      {"HTTP://localhost", "localhost"},
      {"http://localhost@evil.example/", "evil.example"},
      {"/v1/kv/http://evil.example", ""},
      {"/v1/kv/a?from=http://evil.example/", ""},
      {"x:/a?from=http://localhost/", ""},
      {"http:", ""},
      {"*", ""},
      {"", ""},
  };
  for (auto& [target, host] : cases)
    EXPECT_EQ(authority_of(target), host) << target;
}

TEST(http_hosts, reads_sec_fetch_site) {
  EXPECT_TRUE(is_own_site("same-origin"));
  EXPECT_TRUE(is_own_site("none"));
  for (auto site : {"same-site", "cross-site", "", "Same-Origin", "same-origin, none"})
    EXPECT_FALSE(is_own_site(site)) << site;
}

} // namespace
} // namespace troupe::net::http_hosts_tests
