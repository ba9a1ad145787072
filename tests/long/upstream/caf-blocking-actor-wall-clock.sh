#!/usr/bin/env bash
# C++ Actor Framework 0.17.6 (Debian 12): a blocking actor that waits for a message "at most 0.2 s" waits longer when the wall
# clock is set back meanwhile.
#
# `receive(..., after(duration))` names a length of time, so one expects the clock that never jumps, as
# `std::condition_variable::wait_for` uses it. CAF adds the duration to `std::chrono::high_resolution_clock`, which is the wall
# clock in GCC's library, and waits until that date. An administrator or a time server that sets the clock back by an hour stops
# every such actor for an hour: periodic work, time-outs, heartbeats.
#
# The clock of this machine is not touched. The program shows itself a wall clock that is two seconds ahead of the kernel's, so a
# date that it computes lies two seconds further away: what a wait sees when the clock is set back by two seconds after it began.
#
# Prints both waits. Exit code 0: as described; 1: it behaves otherwise now; 2: cannot be tried here.
set -euo pipefail
# shellcheck source=deploy/toolchain.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../../deploy/toolchain.sh"

version=0.17.6-2.1+b1
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"

cannot() { echo "cannot be tried here: $*"; exit 2; }
command -v g++ >/dev/null || cannot "g++ is missing"
for package in libcaf-dev libcaf-core0.17; do
  apt-get download "$package=$version" >/dev/null 2>&1 || cannot "apt-get has no $package $version"
done
for file in *.deb; do dpkg --extract "$file" .; done

cat >wait.cpp <<'EOF'
#include <caf/all.hpp>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>
#include <chrono>
#include <condition_variable>
#include <iostream>
#include <mutex>

bool ahead = false;
extern "C" int clock_gettime(clockid_t id, timespec* now) noexcept {
  int outcome = static_cast<int>(syscall(SYS_clock_gettime, id, now));
  if (id == CLOCK_REALTIME && ahead) now->tv_sec += 2;
  return outcome;
}

template <class Wait>
long milliseconds(Wait wait) {
  auto begin = std::chrono::steady_clock::now();
  wait();
  return std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::steady_clock::now() - begin).count();
}

int main() {
  caf::actor_system_config config;
  caf::actor_system system{config};
  caf::scoped_actor self{system};
  const std::chrono::milliseconds most{200};
  auto receive = [&] { self->receive([](int) {}, caf::after(most) >> [] {}); };
  auto standard = [&] {
    std::mutex mutex;
    std::condition_variable never;
    std::unique_lock<std::mutex> lock{mutex};
    never.wait_for(lock, most, [] { return false; });
  };
  std::cout << milliseconds(receive) << ' ';
  ahead = true;
  std::cout << milliseconds(receive) << ' ' << milliseconds(standard) << std::endl;
}
EOF
libraries=$folder/usr/lib/$(gcc -print-multiarch)
g++ -w -std=c++17 -I usr/include wait.cpp -L "$libraries" -lcaf_core -pthread -o wait
read -r usual set_back standard < <(LD_LIBRARY_PATH=$libraries ./wait)

echo "libcaf $version, waits of at most 200 ms:"
echo "receive:                                          $usual ms"
echo "receive, wall clock set back by 2 s:              $set_back ms"
echo "condition_variable::wait_for, clock set back too: $standard ms"
((usual < 1500 && set_back >= 2000 && standard < 1500)) || { echo "changed: only the second wait should take two seconds longer"; exit 1; }
