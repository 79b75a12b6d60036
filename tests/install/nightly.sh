#!/bin/bash
# Tests how ./dwcp test starts --nightly, and --chaos with a fake program that fails one scenario. $1 is the project directory.
set -euo pipefail
project=$1
root=$(mktemp -d)
trap 'rm -rf "$root"' EXIT
cd "$root"
cat >dwcp <<'FAKE'
#!/bin/bash
echo "$*" >>calls
[[ $2 != */fenced-cluster.yaml ]]
FAKE
chmod +x dwcp
say() { echo "$*"; }
fail() { say "$@"; exit 1; }
source "$project/cmake/launch/test.sh"
cp -r "$project/cmake" cmake
unset DWCP_NIGHTLY_RECORD

(run_tests --nightly --list chaos) >output || fail "--nightly --list: $(<output)"
grep -q 'three-hosts.yaml --seeds 401..500 ' output || fail "--nightly --list: $(<output)"
if (run_tests --nightly asan msan) 2>output; then fail "--nightly accepts an unknown part"; fi
grep -q "unknown nightly part 'msan'" output || fail "--nightly asan msan: $(<output)"

if (run_tests --chaos --short) >output; then fail "--chaos passes despite a failing scenario"; fi
grep -q 'three-hosts.yaml --seeds 1..10 ' calls || fail "--chaos --short: $(<calls)"
