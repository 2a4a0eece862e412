#!/usr/bin/env bash
# Builds build/shop.jar, and an archive of its classes that starts it faster. Needs JDK 25 and Maven 3.10.
set -euo pipefail
cd "$(dirname "$0")"

rm -rf build
mvn -q -B -DoutputDirectory=build/lib org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies
javac --release 25 -Xlint:all,-classfile,-path -Werror -cp 'build/lib/*' -d build/classes ./*.java
(cd build && echo 'Class-Path: ' && printf '  %s\n' lib/*.jar) >build/manifest
jar --create --file build/shop.jar --main-class shop.Shop --manifest build/manifest application.properties -C build/classes .

# This run exits before the first job, so it needs no database.
java @java.options -XX:ArchiveClassesAtExit=build/shop.jsa -Xlog:disable \
    -Dspring.context.exit=onRefresh -jar build/shop.jar --billing.version=guard
