name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call: # A release depends on these jobs

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  linux:
    name: Everything that must pass
    runs-on: ubuntu-latest
    container: rust:1.100-bookworm
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/setup
        with:
          part: run
      - run: .ci/run
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with:
          name: timings-run
          path: /var/cache/fencepost-ci/timings

  playground:
    name: The playground against the command
    runs-on: ubuntu-latest
    container: rust:1.100-bookworm
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/setup
        with:
          part: playground
      - run: .ci/full playground

  quick:
    name: Quick tests on ${{ matrix.runner }}
    strategy:
      fail-fast: false
      matrix:
        runner: [macos-latest, windows-latest]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: Swatinem/rust-cache@v2
      - run: cargo test --locked --no-run
      - run: cargo test --locked --no-fail-fast
        timeout-minutes: 20 # Ends a test that hangs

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
      - uses: ./.github/toolchains
      - run: apt-get update -qq && apt-get install -y -qq redis-server
      - run: bash .ci/parts/install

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
