#include "backup/s3/s3_roles.hpp"

#include "backup/s3/s3_http.hpp"
#include "backup/s3/s3_xml.hpp"
#include "base/ascii.hpp"
#include "base/json_cursor.hpp"

namespace troupe::backup {

namespace {

constexpr std::size_t role_answer_bytes_max = std::size_t{64} << 10;

/// The body of the answer. No error quotes `secret`.
result<std::string> ask_for_role(const s3_options& options, const s3_location& service,
                                 s3_http_request request, const std::string& secret = {}) {
  const auto http = s3_http::make(service, options);
  if (!http) return error{errc::unavailable, "libcurl cannot be set up"};
  request.path.insert(0, service.bucket_path);
  request.answer_bytes_max = role_answer_bytes_max;
  const auto answer = http->exchange(request);
  if (answer.failure.empty() && answer.is_success()) return std::string{ascii::trimmed(answer.body)};
  auto why = answer.failure.empty() ? "status " + std::to_string(answer.status) : answer.failure;
  if (const auto refusal = parse_s3_document(answer.body).child("Error"); !refusal.name.empty())
    why += ", " + refusal["Code"] + ": " + refusal["Message"];
  return error{answer.status / 100 == 4 && answer.status != 429 ? errc::inaccessible : errc::unavailable,
               service.host + request.path + ": " + s3_credentials{{}, secret}.made_safe(why)};
}

result<s3_credentials> usable_keys(s3_credentials keys, const s3_location& service) {
  if (!keys.key_id.empty() && !keys.secret.empty() && keys.fit_into_headers()) return keys;
  return error{errc::unavailable, service.host + ": the answer has no usable credentials"};
}

/// Kubernetes replaces the file before the token expires.
result<std::string> read_identity_token(const s3_options& options) {
  auto text = open_secret_file(aws_variable(options, "AWS_WEB_IDENTITY_TOKEN_FILE"));
  std::string why = text ? text->name() + ": its first line is empty" : text.error().detail;
  if (text) {
    const auto line = text->next_line();
    if (!line)
      why = line.error().detail;
    else if (const auto token = ascii::trimmed(line->value_or("")); !token.empty())
      return std::string{token};
  }
  return error{errc::inaccessible, "AWS_WEB_IDENTITY_TOKEN_FILE: " + why};
}

result<s3_credentials> assume_web_identity(const s3_options& options, const s3_location& sts) {
  const auto token = read_identity_token(options);
  if (!token) return token.error();
  const auto session = aws_variable(options, "AWS_ROLE_SESSION_NAME");
  const auto form = query_text({{"Action", "AssumeRoleWithWebIdentity"},
                                {"Version", "2011-06-15"},
                                {"RoleArn", aws_variable(options, "AWS_ROLE_ARN")},
                                {"RoleSessionName", session.empty() ? "troupe" : session},
                                {"WebIdentityToken", *token}});
  const auto body = ask_for_role(options, sts, {.method = "POST", .path = "/", .body = form}, *token);
  if (!body) return body.error();
  const auto keys = parse_s3_document(*body).child("AssumeRoleWithWebIdentityResult").child("Credentials");
  return usable_keys({keys["AccessKeyId"], keys["SecretAccessKey"], keys["SessionToken"]}, sts);
}

result<s3_credentials> read_instance_role(const s3_options& options, const s3_location& metadata) {
  const auto token = ask_for_role(
      options, metadata, {"PUT", "/latest/api/token", {}, {{"x-aws-ec2-metadata-token-ttl-seconds", "300"}}});
  if (!token) return token.error();
  if (!s3_credentials{*token, {}}.fit_into_headers()) return usable_keys({}, metadata);
  s3_http_request get{
      "GET", "/latest/meta-data/iam/security-credentials/", {}, {{"x-aws-ec2-metadata-token", *token}}};
  const auto role = ask_for_role(options, metadata, get, *token);
  if (!role) return role.error();
  get.path += uri_encoded(*role, "+=,@");
  const auto body = ask_for_role(options, metadata, get, *token);
  if (!body) return body.error();
  s3_fields keys;
  json_cursor json{*body};
  json.elements([&] {
    const auto name = json.name();
    const auto value = json.value();
    if (!json.failed() && value.starts_with('"')) keys[unescaped(name)] = unescaped(value);
    return true;
  });
  if (!json.finish()) keys.clear();
  return usable_keys({keys["AccessKeyId"], keys["SecretAccessKey"], keys["Token"]}, metadata);
}

} // namespace

result<s3_credential_source::reader> open_s3_role(const s3_options& options, const s3_location& bucket) {
  const auto refused = [](const std::string& why) {
    return error{errc::invalid_argument, "s3_role: " + why};
  };
  if (!options.credentials_file.empty()) return refused("give it or s3_credentials_file, not both");
  const bool is_web = options.role == "web_identity";
  if (is_web) {
    for (const std::string name : {"AWS_ROLE_ARN", "AWS_WEB_IDENTITY_TOKEN_FILE"})
      if (aws_variable(options, name).empty()) return refused("web_identity needs the variable " + name);
    if (const auto token = read_identity_token(options); !token) return refused(token.error().detail);
  } else if (ascii::equal_ignoring_case(aws_variable(options, "AWS_EC2_METADATA_DISABLED"), "true")) {
    return refused("AWS_EC2_METADATA_DISABLED forbids the role of the instance");
  }
  const auto service =
      is_web ? locate_service(options, {"AWS_ENDPOINT_URL_STS", "AWS_ENDPOINT_URL"},
                              aws_endpoint("sts", bucket.region))
             : locate_service(options, {"AWS_EC2_METADATA_SERVICE_ENDPOINT"}, "http://169.254.169.254");
  if (!service) return service.error();
  return s3_credential_source::reader{
      std::bind_front(is_web ? assume_web_identity : read_instance_role, options, *service)};
}

} // namespace troupe::backup
