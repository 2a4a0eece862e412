name: Set up
description: Adds what .ci/run needs to a Rust container, and caches the tools and the builds

inputs:
  part:
    description: The part of .ci/full that the job runs, or `run` for the job of .ci/run, which saves the tools and its own build
    required: true

runs:
  using: composite
  steps:
    - uses: actions/setup-node@v7
      with:
        node-version: 26
    - uses: ./.github/toolchains
    - run: rustup component add rustfmt clippy
      shell: bash
    - run: git config --global --add safe.directory '*'
      shell: bash
    # .ci/run builds in a copy of the checkout, and updates only the files that differ from the last commit's.
    - uses: actions/cache@v6
      if: inputs.part == 'run'
      with:
        path: /var/cache/fencepost-ci/build
        key: build-${{ hashFiles('Cargo.lock') }}-${{ github.sha }}
        restore-keys: build-${{ hashFiles('Cargo.lock') }}-
    # The parts of .ci/full build in the checkout. They share the dependencies of `playground`, which runs for every change.
    - uses: Swatinem/rust-cache@v2
      if: inputs.part != 'run'
      with:
        shared-key: linux
        save-if: ${{ inputs.part == 'playground' }}
    - id: tools
      run: echo "key=tools-$({ node --version; python3 -VV; cat .ci/lib/tools editors/vscode/package*.json; } | sha256sum | cut -c 1-20)" >>"$GITHUB_OUTPUT"
      shell: bash
    # A repository has 10 GB of caches, which expire after a week. The weekly jobs therefore only read those of `run`.
    - uses: actions/cache@v6
      if: inputs.part == 'run'
      with:
        path: /var/cache/fencepost-ci/tools
        key: ${{ steps.tools.outputs.key }}
    - uses: actions/cache/restore@v6
      if: inputs.part != 'run'
      with:
        path: /var/cache/fencepost-ci/tools
        key: ${{ steps.tools.outputs.key }}
