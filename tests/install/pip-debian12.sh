#!/bin/bash
# Proves on a machine with only GCC and CMake (a debootstrap chroot) that pip installs the Python module from a local git repository: first
# it names the packages that are missing, and once these are there it compiles the extension. What it needs and takes from the
# environment: bare_debian.sh.
#
#   tests/install/pip-debian12.sh              Debian 12
#   SUITE=trixie tests/install/pip-debian12.sh another suite of the same mirror
# shellcheck disable=SC1091,SC2016,SC2034,SC2154
set -euo pipefail
source "$(dirname "$(readlink -f "$0")")/bare_debian.sh"

fill() { git clone --quiet --bare --no-hardlinks "$source_root" "$1/srv/dwcp.git" && add_toolchain "$1"; }

commands=$toolchain_setup'
cd /root
export DEBIAN_FRONTEND=noninteractive
apt-get -qq install -y --no-install-recommends git python3-venv >/dev/null
python3 -m venv here
install() { here/bin/pip install "git+file:///srv/dwcp.git#subdirectory=bindings/python"; }
if install >said 2>&1; then echo "pip needed nothing"; exit 1; fi
missing=$(sed -n "s/.*As root: apt-get install //p" said | tail -n 1)
[[ -n $missing ]] || { cat said; exit 1; }
echo "pip names: $missing"
apt-get -qq install -y --no-install-recommends $missing >/dev/null
install
here/bin/python -c "
import dwcp
from dwcp import hde
assert hde.decode(hde.encode(bytes(4096))) == bytes(4096)
print(\"dwcp\", dwcp.__version__, \"works\")"'
bare_debian "$@"
