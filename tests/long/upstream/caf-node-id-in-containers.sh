#!/usr/bin/env bash
# C++ Actor Framework 0.17.6 (Debian 12): two processes are one node when each is process 1 of its own PID namespace.
#
# The middleman gives every process a node id, by which a receiver decides whether an actor handle is remote or one of its
# own. A good guess is that such an id is random. It is a hash of the machine's network cards and root disk, with the process
# id behind it. In containers the process id is 1 as a rule, so two containers of one machine, or of two machines that were made
# from one image and have equal network addresses, have one node id: each takes the other's handles for its own actors, and
# messages that were meant for the other one never leave the process.
#
# Prints the two ids. Exit code 0: as described; 1: it behaves otherwise now; 2: cannot be tried here.
set -euo pipefail
# shellcheck source=deploy/toolchain.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../../deploy/toolchain.sh"

version=0.17.6-2.1+b1
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"

cannot() { echo "cannot be tried here: $*"; exit 2; }
command -v g++ >/dev/null || cannot "g++ is missing"
unshare --pid --fork true 2>/dev/null || cannot "PID namespaces need root"
for package in libcaf-dev libcaf-core0.17 libcaf-io0.17; do
  apt-get download "$package=$version" >/dev/null 2>&1 || cannot "apt-get has no $package $version"
done
for file in *.deb; do dpkg --extract "$file" .; done

cat >node.cpp <<'EOF'
#include <caf/all.hpp>
#include <caf/io/all.hpp>
#include <iostream>
int main() {
  caf::actor_system_config config;
  config.load<caf::io::middleman>();
  caf::actor_system system{config};
  std::cout << to_string(system.node()) << std::endl;
}
EOF
libraries=$folder/usr/lib/$(gcc -print-multiarch)
g++ -w -std=c++17 -I usr/include node.cpp -L "$libraries" -lcaf_io -lcaf_core -pthread -o node
run() { LD_LIBRARY_PATH=$libraries "$@" ./node; }

first=$(run unshare --pid --fork)
second=$(run unshare --pid --fork)
outside=$(run env)
echo "libcaf $version"
echo "process 1 of a namespace:       $first"
echo "process 1 of another namespace: $second"
echo "a process outside:              $outside"
[[ $first == "$second" && $first != "$outside" ]] || { echo "changed: the ids should be equal for the first two"; exit 1; }
