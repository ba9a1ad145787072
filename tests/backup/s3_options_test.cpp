// Options, variables and credentials files.

#include "backup/s3/s3_credentials.hpp"
#include "backup/s3/s3_location.hpp"
#include "tests/backup/s3_service.hpp"

#include <gmock/gmock.h>

#include <filesystem>
#include <fstream>

namespace troupe::backup::s3_options_tests {

using namespace s3_testing;
using testing::AllOf;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

/// Returns the URL of the object "x" and the region, or the error.
std::string located(s3_options options, const variables& set = {}) {
  options.variable = looks_up(set);
  const auto at = locate_bucket(options);
  if (!at) return at.error().detail;
  return at->scheme + "://" + at->host + at->path_of(at->prefix + "x") + " " + at->region;
}

TEST(s3_locations, are_at_aws_by_default) {
  EXPECT_EQ(located({"s3://b"}), "https://b.s3.us-east-1.amazonaws.com/x us-east-1");
  EXPECT_EQ(located({"s3://b.c/p/"}), "https://s3.us-east-1.amazonaws.com/b.c/p/x us-east-1");
  EXPECT_EQ(located({"s3://Old"}), "https://s3.us-east-1.amazonaws.com/Old/x us-east-1");
  EXPECT_EQ(located({.url = "s3://b/", .region = "cn-north-1", .addressing = "path"}),
            "https://s3.cn-north-1.amazonaws.com.cn/b/x cn-north-1");
}

TEST(s3_locations, prefer_options_to_variables) {
  variables set{{"AWS_ENDPOINT_URL", "http://c:80/"}, {"AWS_DEFAULT_REGION", "rc"}, {"AWS_REGION", ""}};
  EXPECT_EQ(located({"s3://b"}, set), "http://c/b/x rc");
  set["AWS_ENDPOINT_URL_S3"] = "HTTPS://[::1]:9000//s3/\n";
  set["AWS_REGION"] = "rb";
  EXPECT_EQ(located({"s3://b"}, set), "https://[::1]:9000/s3/b/x rb");
  EXPECT_EQ(located({"s3://b", "https://a", "ra", "host"}, set), "https://b.a/x ra");
}

TEST(s3_locations, an_invalid_setting_is_named_in_the_error_without_its_value) {
  for (const auto* url : {"", "b/p", "https://b", "s3://", "s3:///p", "s3://u:hidden@b", "s3://..",
                          "s3://b?x", "s3://b/../p", "s3://b/\n", "s3://b/\xff"})
    EXPECT_THAT(located({url}), AllOf(StartsWith("target: "), Not(HasSubstr("hidden")))) << url;
  for (const auto* endpoint : {"a:9000", "ftp://a", "http://", "http://a:0", "http://a:hidden", "http://a b",
                               "http://a?hidden", "http://u:hidden@a", "http://u:1/hidden@a", "u:hidden@a"})
    EXPECT_THAT(located({"s3://b"}, {{"AWS_ENDPOINT_URL", endpoint}}),
                AllOf(StartsWith("AWS_ENDPOINT_URL: "), Not(HasSubstr("hidden"))))
        << endpoint;
  EXPECT_THAT(located({.url = "s3://b", .region = "a/b"}), StartsWith("s3_region: "));
  EXPECT_THAT(located({.url = "s3://b", .addressing = "virtual"}), StartsWith("s3_addressing: "));
  EXPECT_THAT(located({"s3://b", "http://127.0.0.1:1", "", "host"}), StartsWith("s3_addressing: "));
  EXPECT_THAT(located({"s3://b"}, {{"AWS_CA_BUNDLE", "/no/such.pem"}}),
              StartsWith("AWS_CA_BUNDLE: /no/such"));
}

class s3_credential_files : public testing::Test {
protected:
  ~s3_credential_files() override { std::filesystem::remove(path); }

  void save(const std::string& text) const { std::ofstream{path} << text; }

  /// Returns the credentials as "ID SECRET TOKEN", or the error.
  static std::string found(const std::string& file, const variables& set = {}) {
    auto source =
        s3_credential_source::open({.url = "", .credentials_file = file, .variable = looks_up(set)}, {});
    if (!source) return source.error().detail;
    const auto& keys = source->refreshed();
    return keys.key_id + " " + keys.secret + " " + keys.session_token;
  }

  static std::string profile(const std::string& id) {
    return "[default]\naws_access_key_id=" + id + "\naws_secret_access_key=hidden\n";
  }

  std::string path = testing::TempDir() + "troupe-s3-credentials-" + std::to_string(::getpid());
};

TEST_F(s3_credential_files, the_parser_accepts_profiles_comments_crlf_and_a_byte_order_mark) {
  save("\xef\xbb\xbf# keys\r\n[default] ; main\r\n  AWS_ACCESS_KEY_ID = id # old\r\n\r\n"
       "aws_secret_access_key=a#b=\r\n[profile other]\r\naws_access_key_id: id2\r\n"
       "aws_secret_access_key = s2\r\naws_session_token = t==");
  EXPECT_EQ(found(path), "id a#b= ");
  EXPECT_EQ(found(path, {{"AWS_PROFILE", "other"}}), "id2 s2 t==");
  EXPECT_THAT(found(path, {{"AWS_PROFILE", "third"}}), HasSubstr("has no profile [third]"));
  save(profile("'id'"));
  EXPECT_THAT(found(path), HasSubstr("without quotes"));
}

TEST_F(s3_credential_files, the_configured_file_overrides_key_variables_which_override_the_shared_file) {
  save(profile("file"));
  variables set{{"AWS_SHARED_CREDENTIALS_FILE", path}};
  EXPECT_EQ(found("", set), "file hidden ");
  set["AWS_ACCESS_KEY_ID"] = "id";
  EXPECT_THAT(found("", set), StartsWith("set both"));
  set["AWS_SECRET_ACCESS_KEY"] = "s\n";
  EXPECT_EQ(found("", set), "id s ");
  EXPECT_EQ(found(path, set), "file hidden ");
  set["AWS_SESSION_TOKEN"] = "a\r\nHeader: b";
  EXPECT_THAT(found("", set), HasSubstr("must be ASCII without blanks"));
  EXPECT_THAT(found(""), StartsWith("no credentials"));
}

TEST_F(s3_credential_files, errors_never_quote_the_content_of_the_file) {
  EXPECT_THAT(found(path), StartsWith("s3_credentials_file: " + path));
  for (const auto& text : std::vector<std::string>{
           "hidden", "[hidden", "[hidden]", "[default]\nhidden=", "hidden\xff", profile("hidden id"), ""}) {
    save(text);
    EXPECT_THAT(found(path), AllOf(StartsWith("s3_credentials_file: " + path), Not(HasSubstr("hidden"))));
  }
}

TEST_F(s3_credential_files, are_rotated_without_a_restart) {
  scripted_bucket b{{says(204), says(204), says(403)}};
  b.options.credentials_file = path;
  save(profile("ONE"));
  EXPECT_EQ(outcome(b.store().remove("x")), "ok");
  save(profile("TWO"));
  EXPECT_EQ(outcome(b.store().remove("x")), "ok");
  save("");
  EXPECT_THAT(outcome(b.store().remove("x")), HasSubstr("earlier reading of " + path + ": has no profile"));
  const auto sent = b.server.requests();
  EXPECT_THAT(std::string{sent.at(0)["Authorization"]}, HasSubstr("Credential=ONE/"));
  EXPECT_THAT(std::string{sent.at(1)["Authorization"]}, HasSubstr("Credential=TWO/"));
  EXPECT_THAT(std::string{sent.at(2)["Authorization"]}, HasSubstr("Credential=TWO/"));
}

} // namespace troupe::backup::s3_options_tests
