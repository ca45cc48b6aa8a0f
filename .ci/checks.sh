# shellcheck shell=bash
# shellcheck disable=SC2034 # the scripts that source this file use its variables
# The checks that .ci/run and .ci/full share.

# changed_files COMMIT: prints the files that differ from that commit. A renamed file appears under both names.
changed_files() {
  git -c core.quotePath=false diff --name-only --no-renames "$1" --
  git -c core.quotePath=false ls-files --others --exclude-standard
}

# join_by SEPARATOR WORD...
join_by() {
  local separator=$1 joined=${2:-} word
  for word in "${@:3}"; do
    joined+=$separator$word
  done
  echo "$joined"
}

# How long `bounded` lets a check run.
bound=10m

# bounded COMMAND...: ends a check that hangs outside JUnit, whose timeouts cannot name it.
bounded() (
  # timeout ends the command's whole process group. That group does not receive the terminal's signals.
  timeout --verbose --kill-after=30s "$bound" "$@" <&0 &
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

lint_go() {
  local file=dev/benchmarks/src/main/go/dqlite.go
  gofmt "$file" | diff "$file" -
  debian_go vet "$file"
}

# changed_java COMMIT: prints a regular expression for the names of the Java files that differ from that commit.
changed_java() {
  local names
  names=$(changed_files "$1" | sed -n 's|.*/\([^/]*\)\.java$|\1|p' | sort -u | paste -s -d '|' -) || return
  echo "($names)[.]java"
}

# The checks that the last upgrade of Error Prone added or widened. They apply only to the files that were added since.
newer_checks=(BoxingComparator ExposedPrivateType IfChainToSwitch InlineFormatString JUnitMethodInvoked
  ListRemoveAmbiguous MixedMutabilityReturnType NotJavadoc RecordComponentOverride SystemConsoleNull ThreadPriorityCheck
  UndefinedEquals UnnamedVariable)

# Error Prone can only exclude files, and all their paths would exceed the size of an argument, so this lists names.
lint_newer_java() {
  local upgrade older
  upgrade=$(git log -1 --format=%H -G'<errorprone.version>' -- pom.xml)
  older=$(git ls-tree -r --name-only "$upgrade" | sed -n 's|.*/\([^/]*\)\.java$|\1|p' | sort -u | paste -s -d '|' -)
  mvn -B test-compile -Plint,full -Dspotless.check.skip "-Dpando.lintExcluded=.*/($older)[.]java" \
    "-Dpando.lintChecks=-XepDisableAllChecks $(printf -- '-Xep:%s ' "${newer_checks[@]}")"
}

# lint_java [COMMIT]: without a commit, runs all but the newer checks on all files. With one, Error Prone runs only the
# checks that pom.xml names, and Spotless skips all unchanged files.
lint_java() {
  local changed scope=("-Dpando.lintChecks=$(printf -- '-Xep:%s:OFF ' "${newer_checks[@]}")")
  if (($# > 0)); then
    changed=$(changed_java "$1")
    # Spotless's own ratchetFrom fails in a git worktree.
    scope=("-DspotlessFiles=.*/$changed")
  fi
  # Each module loads Error Prone again, so the JVM needs a larger code cache. Only Linux has transparent huge pages.
  local flags="-XX:ReservedCodeCacheSize=256m -Xms1g -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages"
  local -x MAVEN_OPTS="$flags ${MAVEN_OPTS:-}"
  # The phase "package" leaves jars, with which the later steps need not compile again.
  maven package -Plint,full -DskipTests "${scope[@]}"
  # The comparison is a separate build. maven.clean.skip keeps the library's classes, which were linted above.
  maven -f dev/benchmarks/compare -pl :compare-harness,:compare-pando,:compare-store,:compare-etcd -am \
    test-compile -Plint -Dmaven.clean.skip "${scope[@]}"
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

# The command that `simulate` runs.
simulator=(./pando sim)

# simulate FILE OPTION...: runs the simulator, and keeps its summary in target/FILE.
simulate() {
  mkdir -p target
  bounded "${simulator[@]}" --json "${@:2}" | tee "target/$1"
}

# The simulator's options for each mode.
mode_options() {
  case $1 in
    cluster) ;;
    fleet) echo --groups 3 ;;
    witness) echo --witnesses 1 --operations-per-second 60 ;;
    witness-operator) echo --witnesses 1 --operator ;;
    operator) echo --operator ;;
    fleet-operator) echo --operator --groups 3 ;;
    faulty-apps) echo --operator --faulty-apps ;;
    witness-rollouts) echo --witnesses 1 --operator --faulty-apps ;;
  esac
}

# seed_options MODE FIRST COUNT: prints the simulator's options for these seeds.
seed_options() {
  echo "$(mode_options "$1") --seed $2 --seeds $3"
}

# simulate_seeds MODE FIRST COUNT: simulates these seeds, and keeps the summary in target/MODE.json.
simulate_seeds() {
  local options
  read -ra options <<<"$(seed_options "$@")"
  echo "\$ ./pando sim ${options[*]}"
  simulate "$1.json" "${options[@]}"
}
