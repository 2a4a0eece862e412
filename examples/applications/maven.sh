#!/usr/bin/env bash
# Fetches a server and its client from Maven, and compiles the programs beside them. Needs JDK 17 and Maven.
# Usage: maven.sh kafka, or maven.sh hdfs. Run it again after you move the directory.
set -euo pipefail
cd "$(dirname "$0")/${1:?name a directory: kafka or hdfs}"

rm -rf build
mvn -q -B -DoutputDirectory=build/lib org.apache.maven.plugins:maven-dependency-plugin:3.6.1:copy-dependencies
javac -Xlint:all,-classfile,-path -Werror -XDstringConcat=inline -cp 'build/lib/*' -d build/classes ./*.java
jar --create --file build/programs.jar -C build/classes .
printf '%s\n' "$PWD"/build/programs.jar "$PWD"/build/lib/*.jar >build/jars

# Each schedule starts several JVMs, and each step waits for all their threads and timers. Most options only save time.
cat >build/java.options <<END
-cp "$(paste -sd: build/jars)" -Djava.net.preferIPv4Stack=true -Dorg.slf4j.simpleLogger.defaultLogLevel=off
-Xmx512m -XX:TieredStopAtLevel=1 -Xrs -XX:+UseSerialGC -XX:-UsePerfData -XX:+DisableAttachMechanism
-XX:+UnlockDiagnosticVMOptions -XX:GuaranteedSafepointInterval=0 -XX:-BytecodeVerificationRemote
END
