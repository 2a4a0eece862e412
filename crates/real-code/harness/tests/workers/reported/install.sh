#!/usr/bin/env bash
# Installs the releases that these workers test in the directory $1, after examples/libraries/build.sh has built `java` there.
set -euo pipefail
libraries=$(realpath "$1")
cd "$(dirname "$0")"

pip install -q --target "$libraries/etcd3-0.12.0" etcd3==0.12.0 grpcio==1.86.1 protobuf==3.20.3 tenacity==6.1.0
pip install -q --target "$libraries/aiozk-0.32.0" aiozk==0.32.0
npm install --silent --no-audit --no-fund --prefix "$libraries/redlock" \
    ioredis@5.11.1 redlock@5.0.0-beta.2 @sesamecare-oss/redlock@1.4.0
cp ./*.mjs "$libraries/redlock"
npm install --silent --no-audit --no-fund --prefix "$libraries/etcd3" etcd3-1.1.0@npm:etcd3@1.1.0 etcd3-1.1.2@npm:etcd3@1.1.2
cp ./*.mjs "$libraries/etcd3"

for target in Fabric8Release:io.fabric8:kubernetes-client:{6.4.0,6.5.0} RedissonInterrupt:org.redisson:redisson:{3.16.2,3.16.3}; do
    IFS=: read -r worker group name release <<<"$target"
    jars=$libraries/bin/java@$name-$release
    MAVEN_OPTS="-XX:TieredStopAtLevel=1 ${MAVEN_OPTS:-}" mvn -q -B -DoutputDirectory="$jars" -Dlibrary.group="$group" \
        -Dlibrary.name="$name" -Dlibrary.release="$release" org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies
    javac -J-XX:TieredStopAtLevel=1 -Xlint:all,-classfile,-path -Werror -XDstringConcat=inline -cp "$jars/*" -d "$jars" \
        "$worker.java" FencepostJob.java
    {
        grep -v '^-cp' "$libraries/bin/java.options"
        echo "-cp \"$(printf '%s:' "$jars"/*.jar)$jars\""
    } >"$jars.options"
done

for release in 2.3.0 3.0.0; do
    pip install -q --target "$libraries/python-redis-lock-$release" "python-redis-lock==$release" redis==3.5.3
done
for release in 4.1.0 4.2.0; do
    pip install -q --target "$libraries/portalocker-$release" "portalocker==$release" redis==8.2.1
done
npm install --silent --no-audit --no-fund --prefix "$libraries/node-consul" \
    consul-0.18.0@npm:consul@0.18.0 consul-0.18.1@npm:consul@0.18.1
cp node_consul.mjs fencepost_job.mjs "$libraries/node-consul"
pip install -q --target "$libraries/pals-0.4.0" pals==0.4.0 'psycopg[binary]==3.3.11' sqlalchemy==2.1.11
npm install --silent --no-audit --no-fund --prefix "$libraries/node-redis-locks" ioredis@4.28.5 redis@3.1.2 \
    redis-lock-0.0.2@npm:redis-lock@0.0.2 redis-lock-0.0.4@npm:redis-lock@0.0.4 \
    redis-semaphore-3.2.1@npm:redis-semaphore@3.2.1 redis-semaphore-4.1.0@npm:redis-semaphore@4.1.0
cp redis_lock.mjs redis_semaphore.mjs fencepost_job.mjs "$libraries/node-redis-locks"
for release in 1.0.43 1.0.44; do
    module=$libraries/rueidis-$release
    mkdir -p "$module"
    cp rueidis.go ../../../templates/fencepost_job.go "$module"
    printf 'module worker\ngo 1.27\nrequire github.com/redis/rueidis v%s\n' "$release" >"$module/go.mod"
    CGO_ENABLED=0 go -C "$module" build -mod=mod -buildvcs=false
done
