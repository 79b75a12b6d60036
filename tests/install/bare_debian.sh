# shellcheck shell=bash disable=SC2034,SC2154
# A Debian with nothing installed, in a folder that is removed at the end: needs root, debootstrap, and the package mirror that this
# machine uses. Everything is mounted in a mount namespace of its own, which ends with the script.
#
# A script sources this file, calls `bare_debian "$@"` with what is to be run in the chroot in the variable `commands`, and may define
# fill() and collect(), which are given the chroot's folder before and after. In its environment: SUITE=trixie for another suite of the
# same mirror; KEEP=1 leaves the chroot for a look.
suite=${SUITE:-bookworm}
time_limit=5400 # seconds, for everything in the chroot
source_root=$(readlink -f "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../..")

fail() { echo "${0##*/}: $*" >&2; exit 1; }
step() { echo "== $(date -u +%H:%M:%S) $*"; }

# The Debian mirror that this machine's apt is configured with.
host_mirror() {
  # shellcheck disable=SC2016  # apt expands these
  apt-get indextargets --format '$(REPO_URI) $(ORIGIN)' 'Created-By: Packages' |
    awk '$2 == "Debian" && $1 !~ /security/ { print $1; exit }'
}

# What this machine's apt needs to reach its mirror (proxies, tolerance of snapshots) the chroot's needs as well.
copy_network_settings() {
  local target=$1 mirror=$2
  cp -L /etc/resolv.conf "$target/etc/resolv.conf"
  cp -L /etc/hosts "$target/etc/hosts"
  apt-config dump | grep -E '^Acquire::(https?::Proxy|Check-(Valid-Until|Date))' >"$target/etc/apt/apt.conf.d/90host" || true
  echo "deb $mirror $suite main" >"$target/etc/apt/sources.list"
}

# add_toolchain TARGET: GCC and CMake from conda-forge, because the suite's are too old. Each has a prefix of its own, so that the
# libraries that CMake brings do not hide the distribution's. The chroot must run `$toolchain_setup` first.
add_toolchain() {
  local gcc=/opt/gcc/bin/x86_64-conda-linux-gnu tool
  command -v micromamba >/dev/null || fail "needs the program micromamba, for GCC and CMake"
  micromamba create --quiet --yes --always-copy --prefix "$1/opt/gcc" --channel conda-forge gxx_impl_linux-64=16 libstdcxx=16
  micromamba create --quiet --yes --always-copy --prefix "$1/opt/cmake" --relocate-prefix /opt/cmake --channel conda-forge cmake=4.4
  for tool in cc c++ gcc g++; do
    printf '#!/bin/sh\nexec %s --sysroot=/ "$@"\n' "$gcc-$tool" | install /dev/stdin "$1/usr/local/bin/$tool"
  done
  ln -s /opt/cmake/bin/{cmake,ctest,cpack} "$1/usr/local/bin"
  echo /opt/gcc/lib >"$1/etc/ld.so.conf.d/00-gcc.conf"
}
toolchain_setup='apt-get -qq update; DEBIAN_FRONTEND=noninteractive apt-get -qq install -y libc6-dev binutils >/dev/null; ldconfig'

# Runs in the mount namespace.
inside_namespace() {
  local target=$1
  mount -t proc proc "$target/proc"
  mount -t sysfs -o ro sysfs "$target/sys"
  mount -t tmpfs -o mode=1777 tmpfs "$target/dev/shm"
  mount -t devpts -o newinstance,ptmxmode=0666 devpts "$target/dev/pts"
  timeout --kill-after=30 "$time_limit" chroot "$target" /usr/bin/env -i \
    HOME=/root LANG=C.UTF-8 CI=true PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin \
    ${http_proxy:+http_proxy="$http_proxy"} ${https_proxy:+https_proxy="$https_proxy"} \
    bash -euo pipefail -c "$(cat "$target/commands")" </dev/null
}

bare_debian() {
  if [[ ${1-} == --inside ]]; then
    inside_namespace "$2"
    exit
  fi
  local tool mirror target started
  [[ $EUID -eq 0 ]] || fail "needs root, for debootstrap and chroot"
  for tool in debootstrap git unshare; do
    command -v "$tool" >/dev/null || fail "needs the program $tool"
  done
  mirror=$(host_mirror)
  [[ -n $mirror ]] || fail "this machine's apt knows no Debian mirror"
  target=$(mktemp -d "${TMPDIR:-/var/tmp}/dwcp-bare.XXXXXX")
  chmod 755 "$target" # it becomes the root folder, for users too
  # shellcheck disable=SC2064  # the folder of now
  [[ -n ${KEEP-} ]] || trap "rm -rf --one-file-system '$target' '$target.log'" EXIT

  step "bare $suite into $target"
  debootstrap --variant=minbase "$suite" "$target" "$mirror" >"$target.log" 2>&1 || {
    tail -n 20 "$target.log" >&2
    fail "debootstrap failed"
  }
  copy_network_settings "$target" "$mirror"
  fill "$target"
  printf '%s\n' "$commands" >"$target/commands"

  step "in the chroot, with nothing installed"
  started=$SECONDS
  unshare --mount --propagation private "$0" --inside "$target" || fail "failed in the chroot ($suite)"
  ! declare -F collect >/dev/null || collect "$target"
  step "passed on a bare $suite in $((SECONDS - started)) s"
}
