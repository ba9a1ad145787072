// Temporary credentials, from scripted services on the loopback interface.

#include "tests/backup/s3_service.hpp"

#include <gmock/gmock.h>

#include <filesystem>
#include <fstream>

namespace troupe::backup::s3_roles_tests {

using namespace s3_testing;
using testing::ElementsAre;
using testing::EndsWith;
using testing::HasSubstr;

/// A bucket whose environment has static keys, and names the scripted service for both kinds of roles.
struct bucket_with_role : scripted_bucket {
  bucket_with_role(const char* role, std::deque<script> of_issuer, std::deque<script> of_bucket = {says(204)})
      : scripted_bucket(std::move(of_bucket)), issuer(std::move(of_issuer)) {
    auto set = test_keys;
    set["AWS_ENDPOINT_URL_STS"] = set["AWS_EC2_METADATA_SERVICE_ENDPOINT"] =
        "http://127.0.0.1:" + issuer.port();
    set["AWS_ROLE_ARN"] = "arn:role/r";
    set["AWS_WEB_IDENTITY_TOKEN_FILE"] = token_file;
    std::ofstream{token_file} << "first.identity\n";
    options.variable = looks_up(set);
    options.role = role;
  }
  ~bucket_with_role() {
    std::error_code ignored;
    std::filesystem::remove(token_file, ignored);
  }

  /// Makes a request, and returns the session token that it used, or its error.
  std::string token_used() {
    const auto done = store().remove("x");
    return done ? std::string{server.requests().back()["x-amz-security-token"]} : outcome(done);
  }

  service issuer;
  std::string token_file = testing::TempDir() + "troupe-identity-" + issuer.port();
};

script grants(const std::string& token) {
  const auto keys =
      element("AccessKeyId", "ID") + element("SecretAccessKey", "SECRET") + element("SessionToken", token);
  return says(200, element("AssumeRoleWithWebIdentityResponse",
                           element("AssumeRoleWithWebIdentityResult", element("Credentials", keys))));
}

TEST(s3_roles, no_role_credentials_are_requested_unless_a_role_is_configured) {
  bucket_with_role b{"", {grants("one")}};
  EXPECT_EQ(b.token_used(), test_keys.at("AWS_SESSION_TOKEN"));
  EXPECT_EQ(b.issuer.connections(), 0);
}

TEST(s3_roles, web_identity_credentials_are_reused_until_the_bucket_refuses_them) {
  bucket_with_role b{"web_identity",
                     {says(503), grants("one"), grants("two")},
                     {says(204), says(204), refuses(400, "ExpiredToken"), says(204)}};
  EXPECT_EQ(b.token_used(), "one");
  std::ofstream{b.token_file} << "second.identity";
  EXPECT_EQ(b.token_used(), "one");
  EXPECT_EQ(b.token_used(), "two");
  EXPECT_EQ(b.issuer.requests().back().body(),
            "Action=AssumeRoleWithWebIdentity&RoleArn=arn%3Arole%2Fr&"
            "RoleSessionName=troupe&Version=2011-06-15&WebIdentityToken=second.identity");
}

TEST(s3_roles, credentials_are_renewed_when_due_and_kept_if_the_renewal_fails) {
  bucket_with_role b{"web_identity", {grants("one"), says(500), grants("a\nb"), grants("two")}};
  b.options.limits.role_renewal = {};
  for (const auto* token : {"one", "one", "one", "two"})
    EXPECT_EQ(b.token_used(), token);
}

TEST(s3_roles, a_refusal_of_the_role_is_reported_with_the_identity_token_masked) {
  const auto why = element("Code", "AccessDenied") + element("Message", "not first.identity");
  bucket_with_role b{"web_identity", {says(403, element("ErrorResponse", element("Error", why)))}};
  EXPECT_THAT(b.token_used(), EndsWith("status 403, AccessDenied: not ***"));
  EXPECT_EQ(b.server.connections(), 0);
}

TEST(s3_roles, instance_credentials_are_fetched_with_a_metadata_session_token) {
  bucket_with_role b{
      "instance",
      {says(200, "session=="), says(200, "node\n"),
       says(200, R"({ "AccessKeyId" : "ID", "SecretAccessKey" : "SECRET", "Token" : "a\/b" })")}};
  EXPECT_EQ(b.token_used(), "a/b");
  EXPECT_THAT(std::string{b.server.requests().at(0)["Authorization"]}, HasSubstr("Credential=ID/"));
  const std::string get = "GET /latest/meta-data/iam/security-credentials/";
  EXPECT_THAT(b.issuer.lines(), ElementsAre("PUT /latest/api/token", get, get + "node"));
  EXPECT_EQ(b.issuer.requests().back()["x-aws-ec2-metadata-token"], "session==");
}

} // namespace troupe::backup::s3_roles_tests
