#!/bin/bash
# What pip needs to compile the Python module's extension (bindings/python/build_backend.py): headers that must not be installed come
# into build/deps; packages that are missing are named, since pip is no way to install those.
# shellcheck disable=SC2034,SC2154,SC1091
set -euo pipefail
root=$(readlink -f "$(dirname "$0")/../..")

say() { printf 'dwcp: %s\n' "$*" >&2; }
fail() { say "$@"; exit 1; }

mkdir -p "$root/build"
source "$root/cmake/launch/packages.sh"
source "$root/cmake/launch/private_prefix.sh"
source "$root/cmake/launch/build.sh"

without="or leave out dwcp.hde and dwcp.QemuStream: DWCP_PYTHON_NATIVE=0 pip install ..."
(ensure_toolchain check) || fail "$without"
if has_apt; then
  mapfile -t missing < <(missing_packages "${extension_packages[@]}")
  [[ ${#missing[@]} -eq 0 ]] ||
    fail "the module's extension is compiled here, and needs packages. As root: apt-get install ${missing[*]}"$'\n'"$without"
  : >"$root/build/apt.log"
  ensure_boost aside
  ensure_valijson
else
  command -v cmake ninja >/dev/null || { list_needs; fail "$without"; }
fi
