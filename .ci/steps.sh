# shellcheck shell=bash
# Runs and times the steps of .ci/run and .ci/full, and reports where the time went.

step_times=()
running_step=
step_began=0

# Surefire's reports that are older than this file come from an earlier run.
run_began=$(mktemp)

minutes() {
  printf '%d:%02d' $(($1 / 60)) $(($1 % 60))
}

# step TITLE COMMAND...: runs the command. If it fails, `set -e` ends the script, and the report names the step.
step() {
  running_step=$1
  step_began=$SECONDS
  shift
  printf '\n==> [%s] %s\n' "$(minutes "$SECONDS")" "$running_step"
  "$@"
  end_step
}

# end_step [REMARK]: records the time of the running step.
end_step() {
  step_times+=("$(printf '%7s  %s%s' "$(minutes $((SECONDS - step_began)))" "$running_step" "${1:-}")")
  running_step=
}

# Prints the seconds and the name of each test class of this run.
test_class_times() {
  find . -path '*/target/surefire-reports/TEST-*.xml' -newer "$run_began" -exec grep -h -m 1 '<testsuite ' {} + |
    sed 's/.* name="\([^"]*\)".* time="\([^"]*\)".*/\2 \1/'
}

# Prints the time of each step, the slowest test classes, and the step that failed, if any.
report() {
  local failed=$running_step slowest
  [[ -z $failed ]] || end_step " (FAILED)"

  slowest=$(test_class_times | LC_ALL=C sort -rn | awk 'NR <= 15 { printf "%5d s  %s\n", $1, $2 }') || true
  [[ -z $slowest ]] || printf '\nSlowest test classes:\n%s\n' "$slowest"
  printf '\nTime by step:\n'
  printf '%s\n' "${step_times[@]}"
  printf '%7s  in all\n\n' "$(minutes "$SECONDS")"
  rm -f "$run_began"
}
