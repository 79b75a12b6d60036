# shellcheck shell=bash disable=SC2154
# ./dwcp test --nightly (cmake/nightly), and the commands of its parts that take too long for every commit.

integration_parts=(sdk jaeger vault post-quantum kubernetes ansible packages hosts storage)

prepare_bare_debian() {
  [[ $EUID -eq 0 ]] || fail "installing the packages needs root, for debootstrap and chroot"
  "$root/dwcp" package
  lock_build
  install_packages debootstrap git "$@"
  exec 9>&-
}

# ./dwcp test --integration PART [TEST...]
# The part sdk-build is for every commit: it needs no program, and keeps its tools and caches outside the checkout.
run_integration() {
  local parts="${integration_parts[*]} sdk-build"
  [[ " $parts " == *" ${1-} "* ]] || fail "unknown part '${1-}'; expected one of: $parts"
  if [[ $1 == packages ]]; then
    prepare_bare_debian
    exec "$root/tests/install/packages-debian12.sh"
  fi
  [[ $1 != hosts && $1 != storage ]] || prepare_bare_debian e2fsprogs openssh-client
  if [[ $1 == sdk-build ]]; then
    export DWCP_TOOLS=${DWCP_TOOLS:-${XDG_CACHE_HOME:-$HOME/.cache}/dwcp/tools}
    mkdir -p "$DWCP_TOOLS"
    exec 8>"$DWCP_TOOLS/.lock"
    flock 8
  else
    "$root/dwcp" build
  fi
  lock_build
  ! has_apt || install_packages "${integration_packages[@]}"
  ensure_curl_crates
  exec 9>&-
  DWCP_PROGRAM=$program exec /usr/bin/python3 -B "$root/tests/integration/run.py" "$@"
}

# ./dwcp test --chaos [--short]: random faults must never lose, duplicate, damage or stall a guest.
run_chaos() {
  local scenario seeds divisor=1 output
  [[ $# -eq 0 || $* == --short ]] || fail "unknown option '$*'; expected --short"
  [[ $# -eq 0 ]] || divisor=50
  while read -r -u 3 scenario seeds; do
    output=$("$root/dwcp" explore "$root/scenarios/$scenario.yaml" --seeds "1..$((seeds / divisor))" --time 60min \
      --jobs "$(nproc)" --quiet --out "$root/build/explored") || fail "$output"
    sed -n "s|^ *✓ |$scenario: |p" <<<"$output"
  done 3<"$root/cmake/nightly/chaos_seeds.txt"
  exit 0
}

# ./dwcp test --stacks: the guest matrix, which also stages, and a stress seed with each libvirt and QEMU.
run_stacks() {
  local stack status=0
  [[ $# -eq 0 ]] || fail "unknown option '$*'; --stacks takes none"
  for stack in oldest debian13 newest; do
    "$root/dwcp" test --lab "matrix.$stack" || status=1
    "$root/dwcp" test --lab stress --stack "$stack" || status=1
  done
  exit "$status"
}

run_nightly() {
  exec /usr/bin/python3 -B "$root/cmake/nightly/nightly.py" "$@"
}
