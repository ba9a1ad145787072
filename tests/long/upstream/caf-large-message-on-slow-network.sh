#!/usr/bin/env bash
# C++ Actor Framework 0.17.6 (Debian 12): a message that takes longer than `middleman.connection-timeout` to transfer never
# arrives, although its bytes keep coming in.
#
# The option reads like a limit for silence. CAF renews it only when a header or a whole message is complete. A large message on a
# slow network is neither for a while, so the receiver closes a connection that is busy receiving. A sender that tries again begins
# anew, with the same end. Heartbeats do not help: they wait behind the large message.
#
# Sends 6 MB through a relay that passes on at most 6.5 MB/s, on the loopback device. Prints what became of it with two values of
# the option. Exit code 0: as described; 1: it behaves otherwise now; 2: cannot be tried here.
set -euo pipefail
# shellcheck source=deploy/toolchain.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../../deploy/toolchain.sh"

version=0.17.6-2.1+b1
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"

cannot() { echo "cannot be tried here: $*"; exit 2; }
command -v g++ >/dev/null || cannot "g++ is missing"
for package in libcaf-dev libcaf-core0.17 libcaf-io0.17; do
  apt-get download "$package=$version" >/dev/null 2>&1 || cannot "apt-get has no $package $version"
done
for file in *.deb; do dpkg --extract "$file" .; done

cat >send.cpp <<'EOF'
#include <caf/all.hpp>
#include <caf/io/all.hpp>
#include <arpa/inet.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>
#include <chrono>
#include <cstdlib>
#include <iostream>
#include <string>
#include <thread>
#include <vector>

using namespace std::chrono_literals;

struct config : caf::actor_system_config {
  explicit config(std::chrono::milliseconds timeout) {
    load<caf::io::middleman>();
    set("middleman.heartbeat-interval", caf::timespan(50ms));
    set("middleman.connection-timeout", caf::timespan(timeout));
  }
};

caf::behavior receiver(caf::event_based_actor*) {
  return {[](const std::string& text) { return static_cast<std::uint64_t>(text.size()); }};
}

// Passes the bytes of one connection on to another port, a little at a time.
void relay(int listener, std::uint16_t to) {
  int ends[2] = {accept(listener, nullptr, nullptr), socket(AF_INET, SOCK_STREAM, 0)};
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  address.sin_port = htons(to);
  if (connect(ends[1], reinterpret_cast<sockaddr*>(&address), sizeof address) != 0) return;
  std::vector<char> bytes(64 * 1024);
  while (true) {
    pollfd both[] = {{ends[0], POLLIN, 0}, {ends[1], POLLIN, 0}};
    poll(both, 2, -1);
    for (int from = 0; from < 2; ++from) {
      if (both[from].revents == 0) continue;
      auto size = recv(ends[from], bytes.data(), bytes.size(), 0);
      if (size <= 0 || send(ends[1 - from], bytes.data(), static_cast<std::size_t>(size), MSG_NOSIGNAL) != size) {
        close(ends[0]);
        close(ends[1]);
        return;
      }
      std::this_thread::sleep_for(10ms);
    }
  }
}

int main(int, char** arguments) {
  const std::chrono::milliseconds timeout{std::atoi(arguments[1])};
  config there_config{timeout}, here_config{timeout};
  caf::actor_system there{there_config}, here{here_config};
  auto actor = there.spawn(receiver);
  const auto port = there.middleman().publish(actor, 0, "127.0.0.1").value();
  int listener = socket(AF_INET, SOCK_STREAM, 0);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  socklen_t size = sizeof address;
  if (bind(listener, reinterpret_cast<sockaddr*>(&address), size) != 0 || listen(listener, 1) != 0) return 2;
  getsockname(listener, reinterpret_cast<sockaddr*>(&address), &size);
  std::thread between{relay, listener, port};
  {
    caf::scoped_actor self{here};
    auto remote = here.middleman().remote_actor("127.0.0.1", ntohs(address.sin_port)).value();
    self->request(remote, 15s, std::string(6'000'000, 'x'))
        .receive([](std::uint64_t) { std::cout << "received" << std::endl; },
                 [](caf::error&) { std::cout << "lost" << std::endl; });
  }
  std::_Exit(0); // a connection may still be open
}
EOF
libraries=$folder/usr/lib/$(gcc -print-multiarch)
g++ -w -std=c++17 -I usr/include send.cpp -L "$libraries" -lcaf_io -lcaf_core -pthread -o send
run() { LD_LIBRARY_PATH=$libraries timeout 60 ./send "$1"; }
short=$(run 300)
long=$(run 10000)

echo "libcaf $version, 6 MB that take about a second:"
echo "connection-timeout 0.3 s: $short"
echo "connection-timeout 10 s:  $long"
[[ $short == lost && $long == received ]] || { echo "changed: only the first message should be lost"; exit 1; }
