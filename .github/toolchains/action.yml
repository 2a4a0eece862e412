name: Toolchains
description: Installs micromamba, GCC 16 and Python in a Debian container, whose own compiler lacks C23

runs:
  using: composite
  steps:
    - uses: mamba-org/setup-micromamba@v3
      with:
        init-shell: none
    # The container's headers and libraries decide which glibc a binary needs, so they replace those of the package.
    - run: |
        micromamba create --yes --channel conda-forge --prefix /opt/gcc gcc=16
        printf '#!/bin/sh\nexec /opt/gcc/bin/%s-conda-linux-gnu-cc --sysroot=/ "$@"\n' "$(uname -m)" >/usr/local/bin/cc
        chmod +x /usr/local/bin/cc
      shell: bash
    # `actions/setup-python` would take a build for the host, which needs a newer glibc than the container has.
    - run: |
        micromamba create --yes --channel conda-forge --prefix /opt/python "python=$(<.python-version)" pip
        echo /opt/python/bin >>"$GITHUB_PATH"
      shell: bash
