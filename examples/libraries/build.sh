#!/usr/bin/env bash
# Builds Go and Java workers. Needs Go 1.27, or JDK 25 and Maven 3.10.
# Usage: build.sh DIRECTORY TARGET...
#
# A directory of go/, such as `etcd`, becomes the program DIRECTORY/bin/etcd. `java` puts all Java workers in one jar,
# and their options in DIRECTORY/bin/java.options. A target may name a release of client-go, redsync or Curator:
# `java@5.4.0`.
set -euo pipefail
source=$(dirname "$(realpath "$0")")
mkdir -p "$1/bin"
bin=$(realpath "$1/bin")
shift
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

build_go() {
    cd "$source/go"
    cp go.mod go.sum "$scratch"
    if [[ $release && $name = client-go ]]; then
        # An older release does not compile with the dependencies of the pinned one.
        printf 'module workers\ngo 1.27\nrequire k8s.io/client-go v%s\n' "$release" >"$scratch/go.mod"
    elif [[ $release ]]; then
        go mod edit -require "github.com/go-redsync/redsync/v4@v$release" "$scratch/go.mod"
    fi
    # Optimising the generated code of Kubernetes would take minutes.
    CGO_ENABLED=0 go build -modfile "$scratch/go.mod" -mod=mod -buildvcs=false \
        -gcflags 'k8s.io/...=-N -l -dwarf=false' -ldflags -s -o "$bin/$target" "./$name"
}

build_java() {
    local jars=$bin/$target
    rm -rf "$jars"
    MAVEN_OPTS="-XX:TieredStopAtLevel=1 ${MAVEN_OPTS:-}" mvn -q -B -f "$source/java" -DoutputDirectory="$jars" \
        ${release:+"-Dcurator-recipes=$release"} org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies
    javac --release 25 -J-XX:TieredStopAtLevel=1 -Xlint:all,-classfile,-path -Werror -XDstringConcat=inline -cp "$jars/*" -d "$scratch/classes" "$source"/java/*.java
    jar cf "$jars/workers.jar" -C "$scratch/classes" .
    # An archive of classes is valid only while the jars keep their times.
    touch -d "@$(stat -L -c %Y "$source"/java/*.{java,xml} | sort -n | tail -1)" "$jars"/*.jar
    # Each schedule starts two JVMs, and each step waits for all their threads and timers.
    cat >"$jars.options" <<END
-XX:TieredStopAtLevel=1 -Xrs -XX:+UseSerialGC -XX:-UsePerfData -XX:+DisableAttachMechanism -Djavax.net.ssl.trustStore=NONE
-XX:+UnlockDiagnosticVMOptions -XX:GuaranteedSafepointInterval=0 -XX:-BytecodeVerificationRemote
-cp "$(printf '%s:' "$jars"/*.jar | sed 's/:$//')"
END
}

for target in "$@"; do
    IFS=@ read -r name release <<<"$target"
    if [ "$name" = java ]; then build_java; else build_go; fi
done
