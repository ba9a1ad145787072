#include "node/container.hpp"

#include "program/health_socket.hpp"

#include <spdlog/spdlog.h>

#include <unistd.h>

#include <cstdlib>
#include <cstring>

namespace troupe {

namespace {

/// Of a node without --data-dir, below the working directory.
constexpr const char* default_stores = "troupe-data";

/// Empty outside of the image.
std::filesystem::path usual_store() {
  const char* named = std::getenv("TROUPE_IMAGE_DATA_DIR");
  return named ? named : "";
}

} // namespace

void note_image(config::start_arguments& flags) {
  const auto usual = usual_store();
  flags.in_image = !usual.empty();
  std::error_code unknown;
  // Earlier images have put the data of such a command line there, or a volume for it is mounted there.
  const auto former =
      std::filesystem::path{default_stores} / (exists(usual / "node.id", unknown) ? "node-8000" : "");
  if (!exists(former, unknown) && !unknown && equivalent(".", usual.parent_path(), unknown))
    flags.image_data_dir = usual;
}

void notice_other_stores(config::node_config& config) {
  std::vector stores{usual_store()};
  if (stores.front().empty()) return;
  std::error_code absent;
  for (const auto& entry :
       std::filesystem::directory_iterator{stores.front().parent_path() / default_stores, absent})
    stores.push_back(entry.path());
  for (const auto& store : stores)
    if (std::filesystem::exists(store / "node.id", absent) &&
        !std::filesystem::equivalent(store, config.data_dir, absent))
      config.notices.push_back("this node uses " + config.data_dir +
                               ", but there is a second store; --data-dir " + store.string() +
                               " opens that one");
}

int open_health_socket() {
  if (usual_store().empty()) return -1;
  const auto address = health_socket_address();
  const int listening = ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  if (listening >= 0 && ::bind(listening, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0 &&
      ::listen(listening, 16) == 0)
    return listening;
  spdlog::warn("troupe health --container cannot reach this node: {}", std::strerror(errno));
  ::close(listening);
  return -1;
}

void answer_health_check(int listening, const std::string& problem) {
  // The check reports any failure of these calls.
  const int asking = ::accept4(listening, nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK);
  if (asking < 0) return;
  const auto text = problem.empty() ? "ok" : problem;
  ::send(asking, text.data(), text.size(), MSG_NOSIGNAL);
  ::close(asking);
}

} // namespace troupe
