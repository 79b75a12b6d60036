#!/bin/bash
# Proves on a machine with nothing installed (a debootstrap chroot) that the packages of ./dwcp package install and work, without a
# checkout and as a plain user. What it needs and takes from the environment: bare_debian.sh.
#
#   ./dwcp package && tests/install/packages-debian12.sh
#   APT_OPTIONS=--no-install-recommends          without what is only of use to some (matplotlib, pandas)
# shellcheck disable=SC1091,SC2034,SC2154
set -euo pipefail
source "$(dirname "$(readlink -f "$0")")/bare_debian.sh"

fill() {
  ls "$source_root"/build/packages/dwcp*.deb >/dev/null || fail "there are no packages; ./dwcp package makes them"
  cp "$source_root"/build/packages/dwcp*.deb "$1/root/"
  cp "$source_root/tests/install/packages_work.sh" "$1/usr/local/bin/packages_work"
}

commands="cd /root
apt-get -qq update
DEBIAN_FRONTEND=noninteractive apt-get -qq install -y ${APT_OPTIONS-} ./dwcp*.deb >/dev/null
useradd --create-home user
su - user -c packages_work
apt-get -qq remove -y dwcp-workbench >/dev/null
if said=\$(dwcp run x.yaml 2>&1); then echo 'dwcp run works without the workbench'; exit 1; fi
grep 'apt install dwcp-workbench' <<<\"\$said\"
dwcp archive check --help >/dev/null
for host_command in agent audit cluster evacuate migrate pki release status; do dwcp \$host_command --help >/dev/null; done
apt-get -qq purge -y dwcp >/dev/null
! find /usr -path '*dwcp*' | grep -v /usr/local/bin"
bare_debian "$@"
