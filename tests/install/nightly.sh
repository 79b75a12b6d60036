#!/bin/bash
# Tests ./dwcp test --nightly against a fake launcher whose tsan part and one chaos scenario fail. $1 is the project directory.
set -euo pipefail
project=$1
root=$(mktemp -d)
trap 'rm -rf "$root"' EXIT
cd "$root"
cat >dwcp <<'FAKE'
#!/bin/bash
echo "$*" >>calls
[[ $2 != --tsan && $2 != */fenced-cluster.yaml ]]
FAKE
chmod +x dwcp
say() { echo "$*"; }
fail() { say "$@"; exit 1; }
source "$project/cmake/launch/test.sh"
ln -s "$project/cmake" cmake

# expect STATUS CALLS OUTPUT [PART...]
expect() {
  local status=0
  : >calls
  (run_tests --nightly "${@:4}") >output || status=$?
  [[ $status -eq $1 && $(paste -sd, calls) == "$2" && $(<output) == *"$3"* ]] ||
    fail "--nightly ${*:4}: status $status; $(cat calls output)"
}

integration=$(printf ",test --integration %s" sdk jaeger vault post-quantum kubernetes ansible packages hosts storage)
expect 1 "test --asan,test --tsan,test --slow,fuzz --time 10min,test --lab,test --lab stress --seeds 1..10 --migrations 1000,test --lab stress --reverts,test --stacks,test --chaos$integration" "tsan FAILED"
expect 0 "test --lab,test --asan" "lab passed" lab asan
expect 1 "" "unknown nightly part 'msan'" asan msan

if (run_tests --chaos --short) >output; then fail "--chaos passes despite a failing scenario"; fi
grep -q 'three-hosts.yaml --seeds 1..50 ' calls || fail "--chaos --short: $(<calls)"
