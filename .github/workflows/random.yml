name: Random tests

on:
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  other-seeds:
    name: Property tests with seeds of their own
    runs-on: ubuntu-latest
    container: rust:1-bookworm
    timeout-minutes: 180
    env:
      PROPTEST_CASES: 1000
      PROPTEST_RNG_SEED: ${{ github.run_id }}
      FENCEPOST_RANDOM: 0..2000
      FENCEPOST_ALL_TIMINGS: 1
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v6 # Debian's is too old for the tools of .ci/editors
        with:
          node-version: 24
      - run: rustup component add rustfmt clippy
      - run: bash .ci/run
      - name: Replay new random paths on real servers
        run: |
          tail -n +2 models/replayed.csv | while IFS=, read -r model variant _; do
            target/debug/fencepost-replay "$model" --variant "$variant" --random 10 --seed "${GITHUB_RUN_NUMBER}0"
          done
