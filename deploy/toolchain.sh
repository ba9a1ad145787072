# shellcheck shell=bash
# Sourced before a build: the GCC, CMake and Node.js that deploy/install-dependencies has fetched, if any, come first.
toolchain=$(cd -P "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)/build/toolchain
[[ $PATH == "$toolchain/bin:"* ]] || PATH=$toolchain/bin:$PATH
