#include "client/cli/mcp_input.hpp"

#include "formats/json/json.hpp"
#include "formats/json/mcp_message.hpp"
#include "formats/json/parts.hpp"

#include <poll.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <utility>

namespace troupe::client {

namespace {

/// Equal ids may be written with other escapes.
std::string comparable_id(std::string_view json) {
  return json.starts_with('"') ? '"' + unescaped(json) : std::string{json};
}

} // namespace

std::optional<std::string> mcp_input::next() {
  while (!has_ended_ && bytes_ < bytes_max && read_some(lines_.empty())) {
  }
  if (lines_.empty()) return std::nullopt;
  auto first = std::move(lines_.front());
  lines_.pop_front();
  bytes_ -= first.text.size();
  current_id_ = std::move(first.id);
  is_cancelled_ = false;
  return std::move(first.text);
}

bool mcp_input::is_cancelled() {
  while (!has_ended_ && bytes_ < bytes_max && read_some(false)) {
  }
  return is_cancelled_;
}

bool mcp_input::read_some(bool waits) {
  pollfd input{STDIN_FILENO, POLLIN, 0};
  const auto ready = ::poll(&input, 1, waits ? -1 : 0);
  if (ready == 0) return false;
  std::array<char, 64 << 10> buffer{};
  const auto count = ready < 0 ? -1 : ::read(STDIN_FILENO, buffer.data(), buffer.size());
  if (count < 0 && (errno == EINTR || errno == EAGAIN)) return true;
  if (count <= 0) {
    failure_ = count < 0 ? errno : 0;
    has_ended_ = true;
    end_line();
    return false;
  }
  for (std::string_view rest{buffer.data(), static_cast<std::size_t>(count)}; !rest.empty();) {
    const auto part = rest.substr(0, rest.find('\n'));
    unfinished_ += part.substr(0, bytes_max + 1 - unfinished_.size());
    if (part.size() == rest.size()) break;
    end_line();
    rest.remove_prefix(part.size() + 1);
  }
  return true;
}

void mcp_input::end_line() {
  auto text = std::exchange(unfinished_, {});
  if (text.find_first_not_of(" \t\r") == std::string::npos) return;
  const auto message = net::read_mcp_message(text);
  if (message && message->id.empty() && message->method == "notifications/cancelled") {
    const auto id = comparable_id(net::json_member(message->params, "requestId"));
    if (id.empty()) return;
    is_cancelled_ = is_cancelled_ || id == current_id_;
    std::erase_if(lines_, [&](const line& one) {
      if (one.id == id) bytes_ -= one.text.size();
      return one.id == id;
    });
    return;
  }
  auto id = message ? comparable_id(message->id) : std::string{};
  bytes_ += text.size();
  lines_.push_back({std::move(text), std::move(id)});
}

} // namespace troupe::client
