#include "node/admin_token.hpp"

#include "base/utc_text.hpp"
#include "command/codec.hpp"
#include "net/secrets/secrets.hpp"

#include <caf/all.hpp>
#include <spdlog/spdlog.h>

#include <fcntl.h>
#include <unistd.h>

#include <cstring>

namespace troupe {

namespace {

constexpr auto admin_token_pause = std::chrono::milliseconds{200};

std::string unfinished_name(const std::string& file) {
  return file + ".unfinished";
}

void publish_token(const admin_token& token) {
  const auto from = unfinished_name(token.file);
  if (::rename(from.c_str(), token.file.c_str()) != 0)
    return spdlog::error("--admin-token-file: the token stays in {}: {}", from, std::strerror(errno));
  spdlog::warn("--admin-token-file: {} has a token of the user admin, valid until {}", token.file,
               utc_text(token.command.token.expires_s));
}

caf::behavior admin_token_behavior(caf::event_based_actor* self, admin_token token,
                                   request_handler_actor raft) {
  // With the idempotency key, an attempt whose answer was lost cannot undo later changes.
  const idempotency_stamp once{"admin-token-" + token_id_text(token.command.token.hash.id()), 0, 0};
  const request proposal{.id = 1,
                         .body = write_request{encode_command({{}, once, access_change{token.command}})},
                         .from = {member_caller}};
  self->send(self, caf::tick_atom_v);
  return {
      [=](caf::tick_atom) {
        caf::anon_send(raft, request_batch{{proposal}}, caf::actor_cast<answer_sink_actor>(self));
      },
      [=, reason = std::string{}](answer_batch& batch) mutable {
        const auto& body = batch.answers.front().body;
        const auto* done = std::get_if<command_result>(&body);
        if (done && done->code == outcome::applied) return publish_token(token);
        const auto why = done ? "the cluster has no room for the request" : std::get<refusal>(body).detail;
        if (std::exchange(reason, why) != why) spdlog::info("--admin-token-file: waiting: {}", why);
        self->delayed_send(self, admin_token_pause, caf::tick_atom_v);
      },
  };
}

} // namespace

result<void> write_token_file(const std::string& path, const std::string& secret) {
  const auto line = secret + "\n";
  ::unlink(path.c_str()); // of an earlier start; if it stays, open() says so
  const int fd = ::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
  const bool written =
      fd >= 0 && ::write(fd, line.data(), line.size()) == std::ssize(line) && ::fsync(fd) == 0;
  const int why = errno;
  if (fd >= 0) ::close(fd);
  if (written) return {};
  return error{errc::inaccessible, "cannot write " + path + ": " + std::strerror(why)};
}

result<std::optional<admin_token>> prepare_admin_token(const std::string& file) {
  if (file.empty()) return std::nullopt;
  if (file == "-")
    return error{errc::invalid_argument,
                 "--admin-token-file: the token cannot go to standard output; name a file"};
  if (::access(file.c_str(), F_OK) == 0) {
    spdlog::info("--admin-token-file: {} exists, so no token is made", file);
    return std::nullopt;
  }
  const auto token = net::draw_token(std::string{admin_name}, "admin-token-file", net::token_ttl_default);
  if (auto written = write_token_file(unfinished_name(file), token.secret); !written)
    return error{errc::inaccessible, "--admin-token-file: " + written.error().detail};
  return admin_token{file, {token.command}};
}

caf::actor spawn_admin_token(caf::actor_system& system, admin_token token, request_handler_actor raft) {
  return system.spawn(admin_token_behavior, std::move(token), std::move(raft));
}

} // namespace troupe
