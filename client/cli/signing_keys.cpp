// troupe signing-key: the public keys of signed tokens, and a key pair and tokens for trying them.

#include "client/cli/access.hpp"
#include "client/cli/options.hpp"
#include "formats/files/text_reader.hpp"
#include "net/jwt/keys.hpp"
#include "net/jwt/tokens.hpp"
#include "net/secrets/secrets.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cstring>

namespace troupe::client {

namespace {

struct signing_arguments {
  net::token_to_sign token; ///< All commands take the user and the id of the key from it.
  std::string file;
  std::int64_t ttl_ms = std::chrono::milliseconds{std::chrono::hours{1}}.count();
};

exit_code refuse_signing(const cli_options& o, std::string why) {
  return say(o, {failure_kind::invalid, std::move(why)});
}

troupe::result<std::string> text_of_key_file(const std::string& file) {
  constexpr std::size_t bytes_max = 65'536;
  auto reader = files::text_reader::open(
      file, "FILE", {.has_encoding_option = false, .binary_advice = "save the key in PEM"});
  if (!reader) return reader.error();
  return reader->read_all(bytes_max);
}

/// Returns why the file could not be written, or an empty string. It never replaces a file.
std::string write_key_file(const std::string& path, std::string_view text, mode_t mode) {
  const int fd = ::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode);
  if (fd < 0) return "cannot create " + path + ": " + std::strerror(errno);
  errno = ENOSPC; // That is the cause of a short write.
  const bool is_written = ::write(fd, text.data(), text.size()) == std::ssize(text) && ::fsync(fd) == 0;
  auto problem = is_written ? std::string{} : "cannot write " + path + ": " + std::strerror(errno);
  ::close(fd);
  if (!is_written) ::unlink(path.c_str());
  return problem;
}

exit_code run_key_generate(const cli_options& o, const signing_arguments& a) {
  const auto pair = net::generate_key_pair();
  if (!pair) return refuse_signing(o, pair.error().detail);
  const auto public_file = a.file + ".pub";
  auto problem = write_key_file(a.file, pair->private_key, 0600);
  if (!problem.empty()) return refuse_signing(o, problem);
  problem = write_key_file(public_file, pair->public_key, 0644);
  if (!problem.empty()) {
    ::unlink(a.file.c_str());
    return refuse_signing(o, problem);
  }
  if (!o.json_output)
    return show(o, "wrote the private key to " + a.file + ", and the public key to " + public_file + "\n");
  return show(o, net::json_object([&](net::json_writer& out) {
                   out.add("private_key_file", a.file).add("public_key_file", public_file);
                 }) + "\n");
}

exit_code run_key_add(const cli_options& o, const signing_arguments& a) {
  const auto pem = text_of_key_file(a.file);
  if (!pem) return refuse_signing(o, pem.error().detail);
  auto key = net::read_public_key(*pem);
  if (!key) return refuse_signing(o, a.file + ": " + key.error().detail);
  key->user = a.token.user;
  key->id = a.token.key_id;
  return change_access(o, {*std::move(key)});
}

exit_code run_key_remove(const cli_options& o, const signing_arguments& a) {
  return change_access(o, {remove_signing_key{a.token.user, a.token.key_id}});
}

exit_code run_key_list(const cli_options& o, const signing_arguments&) {
  const auto listing = client{o.endpoints, o.client}.access();
  if (!listing) return say(o, listing.error());
  if (o.json_output) return show(o, net::access_document(*listing, net::access_view::signing_keys) + "\n");
  std::string lines;
  for (const auto& key : listing->signing_keys)
    lines += key.user + "\t" + key.id + "\t" + std::string{to_string(key.algorithm)} + "\n";
  return show(o, lines);
}

exit_code run_key_sign(const cli_options& o, const signing_arguments& a) {
  if (std::chrono::milliseconds{a.ttl_ms} > std::chrono::hours{24})
    return refuse_signing(o, "--ttl may be at most 24 hours");
  const auto pem = text_of_key_file(a.file);
  if (!pem) return refuse_signing(o, pem.error().detail);
  const auto now_ms = net::unix_now_ms();
  auto claims = a.token;
  claims.expires_s = (now_ms + a.ttl_ms + 999) / 1'000;
  const auto token = net::sign_token(claims, *pem);
  if (!token) return refuse_signing(o, a.file + ": " + token.error().detail);
  if (auto problem = net::read_signed_token(*token)->claims.problem_at(now_ms); !problem.empty())
    return refuse_signing(o, std::move(problem));
  if (!o.json_output) return show(o, *token + "\n");
  return show(o, net::json_object([&](net::json_writer& out) { out.add("token", *token); }) + "\n");
}

} // namespace

void add_signing_key_commands(CLI::App& app, cli_actions& actions) {
  const auto a = std::make_shared<signing_arguments>();
  const CLI::Validator filled{refuse_empty, ""};
  auto* group =
      app.add_subcommand("signing-key", "manage the keys with which applications sign tokens for tenants")
          ->fallthrough()
          ->require_subcommand(1);
  const auto add = [&](const char* name, const char* what,
                       exit_code (*run)(const cli_options&, const signing_arguments&)) {
    auto* added = group->add_subcommand(name, what)->fallthrough();
    actions[added] = [a, run](const cli_options& o) { return run(o, *a); };
    return added;
  };
  const auto with_key = [&](CLI::App* command) {
    command->add_option("USER", a->token.user, "the user whose permission to read its tokens share")
        ->required();
    command->add_option("ID", a->token.key_id, "the id of the key, which is the kid of its tokens")
        ->required();
    return command;
  };
  const auto with_file = [&](CLI::App* command, const char* what) {
    command->add_option("FILE", a->file, what)->required()->check(filled);
    return command;
  };

  with_file(add("generate", "make an Ed25519 key pair; this needs no cluster", run_key_generate),
            "the new file for the private key; the public key goes to FILE.pub");
  with_file(with_key(add("add", "trust the tokens that are signed with a key", run_key_add)),
            "the public key in PEM: Ed25519, P-256 or RSA");
  with_key(add("remove", "remove a key, which ends its tokens", run_key_remove));
  add("list", "list all signing keys: user, id, algorithm", run_key_list);
  auto* sign =
      with_file(with_key(add("sign", "sign a token and print it; this needs no cluster", run_key_sign)),
                "the private key in PEM");
  sign->add_option("--subject", a->token.subject, "whom the token is for");
  sign->add_option("--read", a->token.read, "allow reading keys with this prefix")
      ->required()
      ->check(filled)
      ->allow_extra_args(false)
      ->type_name("PREFIX");
  sign->add_option("--filter", a->token.filter, "allow only the values that pass this filter; * allows all")
      ->required()
      ->check(filled);
  sign->add_option("--ttl", a->ttl_ms, "time until the token expires, at most 24h")
      ->transform(CLI::Validator{read_time, ""})
      ->type_name("TIME")
      ->default_str("1h");
}

} // namespace troupe::client
