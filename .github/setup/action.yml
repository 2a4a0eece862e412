name: Set up
description: Adds what .ci/run needs to a Rust container, and caches the built dependencies

runs:
  using: composite
  steps:
    - uses: actions/setup-node@v6 # Debian's is too old for the tools of .ci/editors
      with:
        node-version: 24
    - uses: mamba-org/setup-micromamba@v2
      with:
        init-shell: none
    - run: rustup component add rustfmt clippy
      shell: bash
    - uses: Swatinem/rust-cache@v2
