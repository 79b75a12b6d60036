#!/bin/bash
# Builds a Debian hypervisor with systemd, libvirt and AppArmor as root.img, vmlinuz and initrd.img in $IMAGE_DIR, for
# tests/integration/machines.py. dwcp is not installed; the dependencies of its package are in the APT source /srv/packages.
# QEMU is from the backports, because dwcp refuses to migrate emulated guests with QEMU 7.2.
# shellcheck disable=SC1091,SC2034,SC2154
set -euo pipefail
source "$(dirname "$(readlink -f "$0")")/bare_debian.sh"

fill() {
  cp "$source_root"/build/packages/dwcp_*.deb "$1/root/"
  printf '#!/bin/sh\nexit 101\n' >"$1/usr/sbin/policy-rc.d"
  chmod +x "$1/usr/sbin/policy-rc.d"
  install -D -m 600 "$IMAGE_DIR/key.pub" "$1/root/.ssh/authorized_keys"
}

collect() {
  cp -L "$1/vmlinuz" "$1/initrd.img" "$IMAGE_DIR/"
  mke2fs -q -F -t ext4 -d "$1" "$IMAGE_DIR/root.img" 4G
}

commands="export DEBIAN_FRONTEND=noninteractive
sed -i 'p; s/ main$/-backports main/' /etc/apt/sources.list
apt-get -qq update
apt-get -qq install -y --no-install-recommends -t $suite-backports qemu-system-x86 qemu-utils qemu-block-extra >/dev/null
apt-get -qq install -y --no-install-recommends linux-image-cloud-amd64 systemd-sysv dbus procps iproute2 openssh-server \
  apparmor libvirt-daemon-system python3-apt apt-utils nfs-kernel-server >/dev/null
apt-get clean
apt-get -qq install -y --download-only --no-install-recommends /root/dwcp_*.deb >/dev/null
mkdir -p /srv/packages
mv /var/cache/apt/archives/*.deb /srv/packages
echo 'deb [trusted=yes] file:/srv/packages ./' >/etc/apt/sources.list
rm -f /root/dwcp_*.deb /usr/sbin/policy-rc.d /etc/hostname /etc/resolv.conf /etc/apt/apt.conf.d/90host /var/lib/dbus/machine-id
echo '127.0.0.1 localhost' >/etc/hosts
: >/etc/machine-id
for host in 1 2 3; do
  printf '[Match]\nMACAddress=52:54:00:00:00:0%s\n[Network]\nAddress=10.77.0.%s/24\nGateway=10.77.0.254\n' \$host \$host \
    >/etc/systemd/network/\$host.network
done
systemctl disable nfs-server
systemctl enable systemd-networkd"
bare_debian "$@"
