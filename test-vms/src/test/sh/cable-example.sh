#!/bin/bash
# cable-example.sh FOLDER RELEASED...: tests a copy of examples/cable-test after './dev install', and compiles it
# as a Java module. Then it runs each RELEASED, a release's CableTest.java, in its place.
set -euo pipefail
mapfile -t released < <(realpath "${@:2}")
cd "$1"

passes() {
  rm -rf target/surefire-reports target/test-classes
  mvn -B -ntp test "$@"
  grep -q "Tests run: 1, Failures: 0, Errors: 0, Skipped: 0" target/surefire-reports/example.CableTest.txt
}

passes dependency:copy-dependencies

echo 'open module example { requires braid.vm; requires org.assertj.core; requires org.junit.jupiter.api; }' >target/module-info.java
"$JAVA_HOME/bin/javac" --module-path target/dependency -d target/module target/module-info.java src/test/java/example/CableTest.java

for test in "${released[@]:?name a released CableTest.java}"; do
  cp "$test" src/test/java/example/CableTest.java
  passes
done
