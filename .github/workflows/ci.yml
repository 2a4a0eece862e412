name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  everything:
    name: Everything that must pass
    runs-on: ubuntu-latest
    container: rust:1-bookworm
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v6 # Debian's is too old for the tools of .ci/editors
        with:
          node-version: 24
      - uses: actions/setup-go@v6 # Debian's is too old for the libraries of .ci/clients
        with:
          go-version-file: examples/libraries/go/go.mod
          cache: false
      - uses: mamba-org/setup-micromamba@v2 # for Kubernetes and MinIO
        with:
          init-shell: none
      - run: rustup component add rustfmt clippy
      - name: Lints, tests, and real clients and servers
        run: bash .ci/run

  oldest-rust:
    name: The oldest Rust that Cargo.toml promises
    runs-on: ubuntu-latest
    container: rust:1.88-bookworm
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - run: cargo check --locked --workspace --all-targets --all-features

  install:
    name: Install from packages, from git and by the action
    runs-on: ubuntu-latest
    container: rust:1-bookworm
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - run: git config --global --add safe.directory '*'
      - run: apt-get update -qq && apt-get install -y -qq python3-venv redis-server
      - run: bash .ci/install

  action:
    name: The action on ${{ matrix.runner }}
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
      - uses: ./
        with:
          models: models/study-guide.toml
