#!/usr/bin/env bash
# Builds build/controller. Needs Go 1.27.
set -euo pipefail
cd "$(dirname "$0")"

# Optimising the generated code of Kubernetes would take minutes.
CGO_ENABLED=0 go build -buildvcs=false -gcflags 'k8s.io/...=-N -l -dwarf=false' -ldflags -s -o build/controller
