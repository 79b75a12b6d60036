#!/bin/bash
# What CI says, and that nothing which fails is passed over, also of what goes on in the background. $1 is the project's folder. In
# place of the launcher stands a fake: it says what the launcher would, and fails at the part that $work/fails names. Another stands in
# place of renice, since what has the lowest priority takes minutes where others keep the machine busy.
set -uo pipefail
project=$1
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
failures=0
mkdir "$work/.ci"
cp "$project/.ci/run" "$work/.ci/run"
cat >"$work/dwcp" <<'FAKE'
#!/bin/bash
echo "$*" >>calls
status=0
grep -qxF -e "$1 ${2-}" -e "$1 ${2-} ${3-}" fails && status=1
case "$1 ${2-}" in
  "test --lab") echo "passed  a.case"; echo "$3: 2 passed, $status failed" ;;
  "test --chaos") echo "three-hosts: 50 seeds passed" ;;
  "test --suites") echo "suites: 4 of 4 runs passed"; echo "gate: all is well" ;;
  "run "*) echo "  4 of 4 runs passed" ;;
  "gate "*) echo "all is well" ;;
  "test --sanitize") echo "asan: $status reports" ;;
  "test --integration") echo "sdk-build: $status failed" ;;
  "test --build-only") ;;
  "test "*) echo "100% tests passed, $status tests failed out of 7" ;;
esac
exit "$status"
FAKE
mkdir "$work/bin"
ln -s /bin/true "$work/bin/renice"
chmod +x "$work/dwcp"

# ci PART: CI's status when that part fails
ci() {
  echo "$1" >"$work/fails"
  : >"$work/calls"
  PATH=$work/bin:$PATH "$work/.ci/run" -R none >"$work/said" 2>"$work/errors"
}
expect() {
  local what=$1
  shift
  "$@" || { echo "FAILED: $what"; sed 's/^/  said: /' "$work/said"; sed 's/^/  error: /' "$work/errors"; failures=$((failures + 1)); }
}
not() { ! "$@"; }
says() { grep -qxF -- "$1" "$work/said"; }

expect "all is well" ci ""
expect "the last line is ctest's" test "$(tail -n 1 "$work/said")" = "100% tests passed, 0 tests failed out of 7"
for line in "suites: 4 of 4 runs passed" "gate: all is well" "three-hosts: 50 seeds passed"; do
  expect "it says: $line" says "$line"
done
expect "ctest's options are passed on" grep -qx "test -R none" "$work/calls"
parts=("test --build-only" "test -R" "test --suites" "test --chaos" "test --sanitize" "test --integration")
if [[ $EUID -eq 0 ]]; then
  parts+=("test --lab migration" "test --lab stress")
  expect "the lab counts" says "lab: migration: 2 passed, 0 failed"
  expect "the stress lab counts" says "lab: stress: 2 passed, 0 failed"
else
  expect "without root there is no lab" says "lab: SKIPPED: it needs root"
fi
for part in "${parts[@]}"; do
  expect "it fails where this fails: $part" not ci "$part"
  expect "and does not say that tests passed" not grep -q 'tests passed' "$work/said"
done
late_ci() { env SECONDS=2900 PATH="$work/bin:$PATH" "$work/.ci/run" >"$work/said" 2>"$work/errors"; }
: >"$work/fails"
: >"$work/calls"
expect "a late run passes" late_ci
expect "without the samples" not grep -qE -e '--sanitize|--lab stress' "$work/calls"
expect "and says so" grep -q '^sanitizers: SKIPPED' "$work/said"
echo "test --suites" >"$work/fails"
expect "but still fails with the other parts" not late_ci
expect "a lint finding fails it" not ci "lint "
expect "a gate that fails" not ci "test --suites"
expect "says why" says "gate: all is well"
: >"$work/calls"
expect "--nightly passes" "$work/.ci/run" --nightly fuzz
expect "and runs nothing else" test "$(<"$work/calls")" = "test --nightly fuzz"

# The launcher's part: a run or a gate that fails is not passed over.
mkdir -p "$work/reports/baselines"
touch "$work/reports/baselines/"{one,two}.json
suites() {
  echo "$1" >"$work/fails"
  : >"$work/calls"
  root=$work bash -euo pipefail -c "source '$project/cmake/launch/test.sh'; run_suites" >"$work/said" 2>"$work/errors"
}
expect "the suites pass" suites ""
expect "all that have baselines run" grep -q "^run --suite one --suite two " "$work/calls"
expect "a failed run fails them" not suites "run --suite"
expect "a failed gate fails them" not suites "gate --baseline"

[[ $failures -eq 0 ]] || { echo "$failures expectations failed"; exit 1; }
echo "CI behaves"
