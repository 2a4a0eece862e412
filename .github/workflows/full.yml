name: Full tests

on:
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  full:
    name: ${{ matrix.part }}
    strategy:
      fail-fast: false
      matrix:
        part: [lints, models, editors, action, site, playground, engines, exhaustive, replay, runtimes, commands, clients, applications, patroni, storage, platforms, install]
    runs-on: ubuntu-latest
    container: rust:1.100-bookworm
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # .ci/parts/install clones the checkout
      - uses: ./.github/setup
        with:
          part: ${{ matrix.part }}
      - uses: actions/setup-go@v7 # Debian's is too old for the workers and the applications
        with:
          go-version-file: examples/libraries/go/go.mod
          cache: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - uses: stCarolas/setup-maven@v5.1
        with:
          maven-version: 3.10.3
      - run: .ci/full ${{ matrix.part }}
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with:
          name: timings-${{ matrix.part }}
          path: /var/cache/fencepost-ci/timings

  advisories:
    name: Security advisories of the dependencies
    runs-on: ubuntu-latest
    container: rust:1.100-bookworm
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/setup
        with:
          part: lints
      - run: .ci/extra/shell lints cargo deny --locked --workspace check advisories

  other-seeds:
    name: ${{ matrix.part }} with other seeds
    strategy:
      fail-fast: false
      matrix:
        part: [engines, exhaustive]
    runs-on: ubuntu-latest
    container: rust:1.100-bookworm
    timeout-minutes: 360
    env:
      # Each run has new seeds, and each test keeps its number of cases.
      PROPTEST_RNG_SEED: ${{ github.run_number }}0000
      FENCEPOST_RANDOM: ${{ github.run_number }}0000..
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/setup
        with:
          part: ${{ matrix.part }}
      - run: .ci/full ${{ matrix.part }}
      - name: Replay new random paths on real servers
        if: matrix.part == 'exhaustive'
        run: |
          tail -n +2 models/replayed.csv | while IFS=, read -r model variant _; do
            target/debug/fencepost-replay "$model" --variant "$variant" --random 10 --seed "${GITHUB_RUN_NUMBER}0"
          done
