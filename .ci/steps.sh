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

# on_exit FUNCTION: reports when the script ends, and then calls the function with the outcome: "passed", "interrupted"
# or "failed", and the title of the step that was running. The script has passed only if it has set has_passed.
on_exit() {
  has_passed=false
  is_interrupted=false
  conclude=$1
  trap 'is_interrupted=true; exit 129' HUP
  trap 'is_interrupted=true; exit 130' INT
  trap 'is_interrupted=true; exit 143' TERM
  trap end_script EXIT
}

end_script() {
  local status=$? last_step=$running_step
  report
  if [[ $has_passed == true ]]; then
    "$conclude" passed
    exit 0
  elif [[ $is_interrupted == true ]]; then
    "$conclude" interrupted "$last_step"
  else
    "$conclude" failed "$last_step"
  fi
  exit $((status == 0 ? 1 : status))
}

# Prints the time of each step and the slowest test classes.
report() {
  local slowest
  [[ -z $running_step ]] || end_step " (did not pass)"

  slowest=$(test_class_times | LC_ALL=C sort -rn | awk 'NR <= 15 { printf "%5d s  %s\n", $1, $2 }') || true
  [[ -z $slowest ]] || printf '\nSlowest test classes:\n%s\n' "$slowest"
  printf '\nTime by step:\n'
  printf '%s\n' "${step_times[@]}"
  printf '%7s  in all\n\n' "$(minutes "$SECONDS")"
  rm -f "$run_began"
}
