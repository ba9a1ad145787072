name: test

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  test:
    name: ${{ matrix.command }}
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        command: [tests/run --all, tests/compat, tests/long/builds/run, tests/long/arm64/run]
    container:
      image: mambaorg/micromamba:2-debian12 # Debian 12 with micromamba, which fetches GCC, CMake and Node.js
      # The tests make namespaces and mounts, and leave ended processes to process 1.
      options: --user root --privileged --init
    env:
      CCACHE_DIR: /var/cache/ccache
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends git ca-certificates
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # tests/compat builds the releases
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/cache@v6
        with:
          path: /var/cache/ccache
          key: ccache-${{ matrix.command }}-${{ github.sha }}
          restore-keys: ccache-${{ matrix.command }}-
      - run: deploy/install-dependencies --tests
      - run: ${{ matrix.command }}
      - uses: actions/upload-artifact@v7
        if: failure() && matrix.command == 'tests/run --all'
        with:
          name: test-results
          path: build/test-results
