// Standard output and standard error of the command line: terminals, pipes whose reader is gone, and JSON.

#include "base/utf8.hpp"
#include "client/cli/commands.hpp"
#include "client/cli/json.hpp"
#include "net/jwt/tokens.hpp"

#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstring>

namespace troupe::client {

namespace {

/// Replaces control characters except line feeds and tabs by \u001b and the like, which means the same in
/// JSON, and bytes that are not UTF-8 by \xff. So a stored value cannot control the terminal.
std::string printable(std::string_view text) {
  std::string out;
  for (std::size_t at = 0; at < text.size();) {
    const auto c = decode_utf8(text, at);
    const bool is_control =
        (c.value < 0x20 && c.value != '\n' && c.value != '\t') || (c.value >= 0x7f && c.value < 0xa0);
    if (c.valid && !is_control) {
      out.append(text, at, c.size);
    } else {
      char escape[16];
      std::snprintf(escape, sizeof escape, c.valid ? "\\u%04x" : "\\x%02x", static_cast<unsigned>(c.value));
      out += escape;
    }
    at += c.size;
  }
  return out;
}

/// Returns 0, or the error as in errno.
int write_to(std::FILE* file, std::string_view text) {
  errno = 0;
  const bool written = std::fwrite(text.data(), 1, text.size(), file) == text.size();
  return written && std::fflush(file) == 0 ? 0 : errno;
}

int write_safely(std::FILE* file, std::string_view text) {
  return ::isatty(::fileno(file)) != 0 ? write_to(file, printable(text)) : write_to(file, text);
}

exit_code shown(const cli_options& o, int error, exit_code code) {
  if (error == 0) return code;
  if (error == EPIPE) return exit_code::no_reader;
  return say(o, {failure_kind::invalid, std::string{"standard output: "} + std::strerror(error)});
}

} // namespace

exit_code show(const cli_options& o, std::string_view text, exit_code code) {
  return shown(o, write_safely(stdout, text), code);
}

exit_code show_as_is(const cli_options& o, std::string_view text, exit_code code) {
  return shown(o, write_to(stdout, text), code);
}

exit_code show_change(const cli_options& o, std::string_view text, exit_code code) {
  const int error = write_safely(stdout, text);
  if (error == 0) return code;
  if (error == EPIPE) return exit_code::unknown;
  return say(
      o, {failure_kind::outcome_unknown,
          std::string{"the change was made, but its result could not be printed: "} + std::strerror(error)});
}

void report(const cli_options& o, std::string_view name, std::string_view detail) {
  // Always printable: messages also go to logs, and may name keys that are no text.
  write_to(stderr, o.json_output
                       ? error_json(name, detail)
                       : printable("troupe: " + std::string{name} + ": " + std::string{detail} + "\n"));
}

void warn(const cli_options& o, const std::vector<std::string>& warnings) {
  for (const auto& warning : warnings)
    report(o, "warning", warning);
}

exit_code say(const cli_options& o, const failure& why) {
  const auto* advice = why.kind != failure_kind::unauthenticated ? ""
                       : net::looks_signed(o.client.token)
                           ? "; a signed token works only over HTTP"
                           : "; log in at the same --endpoints with troupe login --user NAME and a password, "
                             "or give a token to troupe login or in TROUPE_TOKEN";
  report(o, to_string(why.kind), why.detail + advice);
  switch (why.kind) {
  case failure_kind::unavailable:
  case failure_kind::timed_out: return exit_code::unavailable;
  case failure_kind::outcome_unknown: return exit_code::unknown;
  case failure_kind::conflict:
  case failure_kind::compacted:
  case failure_kind::not_reached:
  case failure_kind::cursor_gone: return exit_code::no;
  case failure_kind::unauthenticated:
  case failure_kind::forbidden: return exit_code::denied;
  case failure_kind::invalid: break;
  }
  return exit_code::invalid;
}

} // namespace troupe::client
