name: Full tests

on:
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  full:
    name: Every test
    runs-on: ubuntu-latest
    container: rust:1.95-bookworm
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # .ci/install clones the checkout
      - uses: ./.github/setup
      - uses: actions/setup-go@v6 # Debian's is too old for .ci/clients and .ci/applications
        with:
          go-version-file: examples/libraries/go/go.mod
          cache: false
      - run: git config --global --add safe.directory '*'
      - run: .ci/full

  other-seeds:
    name: Random tests with more seeds
    runs-on: ubuntu-latest
    container: rust:1.95-bookworm
    timeout-minutes: 360
    env:
      PROPTEST_CASES: 1000
      PROPTEST_RNG_SEED: ${{ github.run_id }}
      FENCEPOST_RANDOM: 0..2000
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/setup
      - run: .ci/full exhaustive
      - name: Replay new random paths on real servers
        run: |
          tail -n +2 models/replayed.csv | while IFS=, read -r model variant _; do
            target/debug/fencepost-replay "$model" --variant "$variant" --random 10 --seed "${GITHUB_RUN_NUMBER}0"
          done
