#!/usr/bin/env bash
# Fetches a server and its client from Maven, and compiles the programs beside them. Needs JDK 25 and Maven 3.10.
# Usage: maven.sh kafka, or maven.sh hdfs. Run it again after you move the directory.
set -euo pipefail
cd "$(dirname "$0")/${1:?name a directory: kafka or hdfs}"

rm -rf build
mvn -q -B -DoutputDirectory=build/lib org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies
javac --release 25 -Xlint:all,-classfile,-path -Werror -XDstringConcat=inline -cp 'build/lib/*' -d build/classes ./*.java
jar --create --file build/programs.jar -C build/classes .
printf '%s\n' "$PWD"/build/programs.jar "$PWD"/build/lib/*.jar >build/jars

# Each schedule starts several JVMs, and each step waits for all their threads and timers. Most options only save time.
cat >build/java.options <<END
-cp "$(paste -sd: build/jars)" -Djava.net.preferIPv4Stack=true -Dorg.slf4j.simpleLogger.defaultLogLevel=off
-Xmx512m -XX:TieredStopAtLevel=1 -Xrs -XX:+UseSerialGC -XX:-UsePerfData -XX:+DisableAttachMechanism
-XX:+UnlockDiagnosticVMOptions -XX:GuaranteedSafepointInterval=0 -XX:-BytecodeVerificationRemote
# Hadoop calls sun.misc.Unsafe and native code, and a warning about that would fail a check.
--sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED
END

# An archive of classes spares each JVM their parsing. It has most of Java's own, and those of the jars that the clients use.
jars='programs|hadoop-(auth|common|hdfs|shaded)|kafka-clients|commons-(configuration2|lang3|logging)|reload4j|slf4j|stax2|woodstox'
home=$(java -XshowSettings:properties -version 2>&1 | sed -n 's/ *java.home = //p')
{
    cat "$home/lib/classlist"
    {
        "$home/bin/jimage" list "$home/lib/modules" | tr -d ' ' | grep -E '^(java|javax/(management|security|xml)|jdk/internal|sun)/'
        grep -E "/($jars)[^/]*$" build/jars | xargs -d '\n' -n 1 jar --list --file
    } | sed -n 's/\.class$//p'
} >build/class-list
java @build/java.options -Xshare:dump -XX:SharedClassListFile=build/class-list -XX:SharedArchiveFile=build/classes.jsa >build/archive.log
# Moving so large an archive to a random address would take as long as it saves.
echo "-XX:SharedArchiveFile=\"$PWD/build/classes.jsa\" -XX:ArchiveRelocationMode=0 -Xlog:disable" >>build/java.options
