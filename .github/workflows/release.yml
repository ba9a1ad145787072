# For a tag such as v0.7.0: a draft release with archives, Debian packages, an image, the clients and checksums.
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/test.yml

  server:
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    container:
      image: mambaorg/micromamba:2-debian12
      options: --user root
    timeout-minutes: 120
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends git ca-certificates
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: deploy/package --optimize --out dist
      - name: The tag names the version of the programs
        run: test "v$(build/quickstart/bin/trouped --version)" = "$GITHUB_REF_NAME"
      - uses: actions/upload-artifact@v7
        with:
          name: dist-${{ matrix.runner }}
          path: dist

  clients:
    runs-on: ubuntu-24.04
    container:
      image: mambaorg/micromamba:2-debian12
      options: --user root
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends git ca-certificates flit
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - run: deploy/install-toolchain node
      - run: deploy/package-clients dist
      - uses: actions/upload-artifact@v7
        with:
          name: dist-clients
          path: dist

  release:
    needs: [test, server, clients]
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          pattern: dist-*
          path: artifacts
      # One by one, because both architectures have made the packages that are the same for all.
      - run: mkdir dist && for directory in artifacts/*; do cp "$directory"/* dist; done
      - uses: docker/setup-qemu-action@v4
      - uses: docker/setup-buildx-action@v4
      - name: One image for both architectures
        run: >-
          docker buildx build --file deploy/Dockerfile --platform linux/amd64,linux/arm64
          --build-context packages=dist --tag "troupe:${GITHUB_REF_NAME#v}"
          --output "type=oci,dest=troupe-${GITHUB_REF_NAME#v}-image.tar" .
      - run: mv troupe-*-image.tar dist && cd dist && sha256sum -- * >../SHA256SUMS
      - run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes "See CHANGELOG.md." dist/* SHA256SUMS
        env:
          GH_TOKEN: ${{ github.token }}
