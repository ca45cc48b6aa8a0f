# shellcheck shell=bash
# shellcheck disable=SC2034 # the scripts that source this file use its variables
# The checks that both .ci/run and .ci/full run.

# The modules that only the profile "full" builds. None of their tests is tagged slow, and `mvn verify` runs none.
example_projects=(examples/embedded-map examples/leader-scheduler examples/spring-service examples/sqlite-log-store
  examples/two-servers examples/work-queue)
spring_boot_projects=(dev/spring-boot-3 dev/spring-boot-4)

# join_by SEPARATOR WORD...
join_by() {
  local separator=$1 joined=${2:-} word
  for word in "${@:3}"; do
    joined+=$separator$word
  done
  echo "$joined"
}

# bounded COMMAND...: ends a check that hangs outside JUnit, whose timeouts cannot name it.
bounded() (
  # timeout ends the command's whole process group. That group does not receive the terminal's signals.
  timeout --verbose --kill-after=30s 10m "$@" <&0 &
  trap 'kill $!' INT TERM HUP
  wait $!
)

# maven ARGUMENT...: runs Maven, and first prints the command, so that a failure can be repeated alone.
maven() {
  printf '$ mvn'
  printf ' %q' "$@"
  echo
  mvn -B "$@"
}

lint_files() {
  dev/lint/run
  dev/lint/workflows
  dev/lint/alerts
  dev/lint/compose
}

lint_java() {
  # Each module loads Error Prone again, so the JVM needs a larger code cache. Only Linux has transparent huge pages.
  local flags="-XX:ReservedCodeCacheSize=256m -Xms1g -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages"
  local -x MAVEN_OPTS="$flags ${MAVEN_OPTS:-}"
  # The phase "package" leaves jars, with which the later steps need not compile again.
  maven package -Plint,full -DskipTests
  # The comparison is a separate build. maven.clean.skip keeps the library's classes, which were linted above.
  maven -f dev/benchmarks/compare -pl :compare-harness,:compare-pando,:compare-store,:compare-etcd -am \
    test-compile -Plint -Dmaven.clean.skip
}

# test_modules [-DPROPERTY...] DIRECTORY...: runs the tests of these modules, and none of their dependencies' tests.
# Without a property, it runs every test with all its cases.
test_modules() {
  local command=(verify -Pfull)
  while [[ $1 == -D* ]]; do
    command+=("$1")
    shift
  done
  maven "${command[@]}" -am -pl "$(join_by , "$@")" "-Dpando.testOnly=$(join_by '|' "$@")"
}

test_comparison_harness() {
  maven -f dev/benchmarks/compare -pl :compare-harness test
}

# The command that `simulate` runs.
simulator=(./pando sim)

# simulate FILE OPTION...: runs the simulator, and keeps its summary in target/FILE.
simulate() {
  mkdir -p target
  bounded "${simulator[@]}" --json "${@:2}" | tee "target/$1"
}

fingerprint() {
  grep -o '"fingerprint":"[0-9a-f]*"' "$1"
}

# check_jdk25 HOME FILE OPTION...: builds a copy of the sources with that JDK, and runs the demo. Then it repeats the
# simulation whose summary is in target/FILE, which must give the same fingerprint.
check_jdk25() (
  copy=$(mktemp -d)
  trap 'rm -rf "$copy"' EXIT
  git ls-files -z --cached --others --exclude-standard | tar -c --null --ignore-failed-read -T - | tar -x -C "$copy"
  export JAVA_HOME=$1
  seq 1 2000 | bounded "$copy/pando" demo --json --input -
  bounded "$copy/pando" sim --json "${@:3}" | tee "$copy/summary.json"

  expected=$(fingerprint "target/$2")
  actual=$(fingerprint "$copy/summary.json")
  if [[ $actual != "$expected" ]]; then
    echo "The simulation gave $actual on JDK 25, but $expected on the default JDK." >&2
    exit 1
  fi
)

# .ci/run simulates one part of these seeds, and .ci/full all parts. SeedsTest has the seeds up to 100.
seed_parts=8
cluster_seeds_per_part=16
fleet_seeds_per_part=2

# cluster_seed_options PART [COUNT]: prints the simulator's options for COUNT parts, from that part on.
cluster_seed_options() {
  echo "--seed $((101 + ($1 - 1) * cluster_seeds_per_part)) --seeds $((${2:-1} * cluster_seeds_per_part))"
}

# operator_seeds PART [COUNT]: simulates the operator of clusters, fleets and faulty applications, for COUNT parts.
operator_seeds() {
  local clusters=20 fleets=3 applications=3 # seeds per part
  simulate operator.json --operator --seed $((101 + ($1 - 1) * clusters)) --seeds $((${2:-1} * clusters))
  simulate fleet-operator.json --operator --groups 3 --seed $((101 + ($1 - 1) * fleets)) --seeds $((${2:-1} * fleets))
  simulate faulty-apps.json --operator --faulty-apps \
    --seed $((101 + ($1 - 1) * applications)) --seeds $((${2:-1} * applications))
}

# witness_seeds PART [COUNT]: simulates clusters with a witness, without and with an operator, for COUNT parts.
witness_seeds() {
  local per_part=6
  local options=(--witnesses 1 --seed $((101 + ($1 - 1) * per_part)) --seeds $((${2:-1} * per_part)))
  simulate witness.json "${options[@]}" --operations-per-second 60
  simulate witness-operator.json "${options[@]}" --operator
}

# fleet_seed_options PART [COUNT]: the same for fleets.
fleet_seed_options() {
  echo "--groups 3 --seed $((101 + ($1 - 1) * fleet_seeds_per_part)) --seeds $((${2:-1} * fleet_seeds_per_part))"
}
