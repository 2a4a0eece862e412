name: GCC
description: Installs micromamba and GCC 16 in a Debian container, whose own compiler lacks C23

runs:
  using: composite
  steps:
    - uses: mamba-org/setup-micromamba@v2
      with:
        init-shell: none
    # The container's headers and libraries decide which glibc a binary needs, so they replace those of the package.
    - run: |
        micromamba create --yes --channel conda-forge --prefix /opt/gcc gcc=16
        printf '#!/bin/sh\nexec /opt/gcc/bin/%s-conda-linux-gnu-cc --sysroot=/ "$@"\n' "$(uname -m)" >/usr/local/bin/cc
        chmod +x /usr/local/bin/cc
      shell: bash
