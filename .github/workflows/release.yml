name: Release

# A tag builds the binaries and, if the tests pass, attaches them to a draft release. A manual run drafts none.
on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  test:
    name: Tests
    uses: ./.github/workflows/ci.yml

  build:
    name: ${{ matrix.target }}
    strategy:
      fail-fast: false
      matrix:
        # Linux builds use Debian 12 for its older glibc. `fencepost test` does not work with musl.
        include:
          - { target: x86_64-unknown-linux-gnu, runner: ubuntu-latest, container: "rust:1-bookworm" }
          - { target: aarch64-unknown-linux-gnu, runner: ubuntu-24.04-arm, container: "rust:1-bookworm" }
          - { target: aarch64-apple-darwin, runner: macos-latest }
          - { target: x86_64-pc-windows-msvc, runner: windows-latest }
    runs-on: ${{ matrix.runner }}
    container: ${{ matrix.container }}
    timeout-minutes: 75
    env:
      TARGET: ${{ matrix.target }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/toolchains
        if: runner.os == 'Linux'
      - name: Build with profile-guided optimisation
        if: runner.os == 'Linux'
        run: |
          rustup component add llvm-tools
          .ci/extra/release-build "$TARGET"
      - name: Build
        if: runner.os != 'Linux'
        run: cargo install --locked --path . --target "$TARGET" --root installed
      - name: The binary gives the expected verdicts
        run: installed/bin/fencepost check study-guide no-expiry
      - name: The tag is the binary's version
        if: github.ref_type == 'tag'
        run: test "$(installed/bin/fencepost --version)" = "fencepost ${GITHUB_REF_NAME#v}"
      - name: Pack
        run: |
          name=fencepost-$TARGET
          mkdir dist "$name"
          cp installed/bin/* README.md CHANGELOG.md LICENSE-* "$name"
          # The binary contains its dependencies and a font, whose licences ask for their notices.
          (
            cd "${CARGO_HOME:-$HOME/.cargo}"/registry/src/*/
            find . -type f \( -iname 'licen[cs]e*' -o -iname 'copying*' -o -iname 'notice*' \) -exec tail -n +1 {} +
          ) >"$name/THIRD-PARTY-LICENSES"
          if [ "$RUNNER_OS" = Windows ]; then
            7z a "dist/$name.zip" "$name"
          else
            tar czf "dist/$name.tar.gz" "$name"
          fi
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.target }}
          path: dist/
          if-no-files-found: error

  draft:
    name: Draft the release
    if: github.event_name == 'push'
    needs: [test, build]
    runs-on: ubuntu-latest
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          merge-multiple: true
      - env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          sha256sum fencepost-* >SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --title "Fencepost ${GITHUB_REF_NAME#v}" \
            --notes "See CHANGELOG.md." fencepost-* SHA256SUMS
