# shellcheck shell=bash disable=SC2154
# ./dwcp test --nightly [PART...]: the checks that take too long for every commit. A failed part does not stop the others.

run_nightly() {
  local -A commands=([asan]="test --asan" [tsan]="test --tsan" [slow]="test --slow" [fuzz]="fuzz --time 10min" [lab]="test --lab")
  local all=(asan tsan slow fuzz lab) part command began result results=() status=0
  [[ $# -gt 0 ]] || set -- "${all[@]}"
  for part in "$@"; do
    [[ -n $part && -n ${commands[$part]-} ]] || fail "unknown nightly part '$part'; expected one of: ${all[*]}"
  done
  trap 'exit 130' INT
  for part in "$@"; do
    say "nightly: ./dwcp ${commands[$part]}"
    read -ra command <<<"${commands[$part]}"
    began=$SECONDS result=passed
    "$root/dwcp" "${command[@]}" || result=FAILED status=1
    results+=("nightly: $part $result in $((SECONDS - began)) s")
  done
  printf '%s\n' "${results[@]}"
  exit "$status"
}
