#!/bin/bash
# Process 1 of a host: machine.sh FOLDER HOSTNAME LIMIT_S ASSETS MODULES [OVERLAY]. Runs in namespaces of its own, gives them files
# of their own (FOLDER/root), then lives as long as the host, at most LIMIT_S. When it ends, the kernel ends all else in the host.
# ASSETS is seen as /run/lab; MODULES are the QEMU modules of a private prefix, or empty; OVERLAY's usr/ is laid over /usr.
set -eu
folder=$1 hostname=$2 limit=$3 assets=$4 modules=$5 overlay=${6-}

mount --make-rprivate /
# A private copy of /etc. A file bound over the machine's own is unmounted as soon as a package replaces that file, as useradd does.
etc=$folder/system-etc
mkdir -p "$etc"
mount -t tmpfs -o mode=755 tmpfs "$etc"
cp -a /etc/. "$etc"
cp --remove-destination "$folder"/{hosts,passwd,group} "$etc"
mount --bind "$etc" /etc
for path in /etc/libvirt /var/lib/libvirt /var/cache/libvirt /var/log/libvirt /run; do
  mkdir -p "$folder/root$path" "$path"
  mount --bind "$folder/root$path" "$path"
done
# QEMU's user may not enter every folder in which a repository lies.
mkdir -p /run/lock /run/libvirt /run/lab
mount --bind "$assets" /run/lab
hostname "$hostname"
# A host that is started again has a new kernel, as far as its programs see; at first both hosts have the machine's, and its devices.
if [[ -e $folder/started ]]; then
  cat /proc/sys/kernel/random/uuid >"$folder/boot_id"
  mount --bind "$folder/boot_id" /proc/sys/kernel/random/boot_id
fi
touch "$folder/started"

# A /dev without kvm: where nested guests do not work, libvirt would choose it and fail. A file bound over /dev/kvm instead
# makes libvirt probe QEMU anew at each use (5 to 8 s).
dev=$folder/dev
mkdir -p "$dev"
mount -t tmpfs -o mode=755 tmpfs "$dev"
for node in null zero full random urandom tty ptmx net/tun; do
  [[ -e /dev/$node ]] || continue
  mkdir -p "$(dirname "$dev/$node")"
  touch "$dev/$node"
  mount --bind "/dev/$node" "$dev/$node"
done
# Post-copy needs it, and the stock owner is root alone. Elsewhere vm.unprivileged_userfaultfd=1 does for QEMU's user what the group
# does here: that setting would be the whole machine's.
if [[ -e /dev/userfaultfd ]]; then
  # shellcheck disable=SC2046  # two words
  mknod -m 660 "$dev/userfaultfd" c $(stat -c '0x%t 0x%T' /dev/userfaultfd)
  chgrp libvirt-qemu "$dev/userfaultfd"
fi
mkdir -p "$dev/pts" "$dev/shm"
mount --bind /dev/pts "$dev/pts"
mount -t tmpfs tmpfs "$dev/shm"
ln -s /proc/self/fd "$dev/fd"
for number in 0 1 2; do ln -s "fd/$number" "$dev/$(echo stdin stdout stderr | cut -d' ' -f$((number + 1)))"; done
mount --rbind "$dev" /dev

# Without a mount point, modules that a package adds while the host runs could not be hidden below.
system_modules=/usr/lib/x86_64-linux-gnu/qemu
if [[ -n $modules && -w ${system_modules%/*} ]]; then mkdir -p "$system_modules"; fi

if [[ -n $overlay ]]; then
  mount -t overlay overlay -o "lowerdir=$overlay/usr:/usr" /usr
  # libvirt and QEMU load the drivers and modules that they find here, and stop at one of another version.
  for drivers in "$overlay"/usr/lib/*/{libvirt,qemu}; do
    if [[ -d $drivers ]]; then mount --bind "$drivers" "${drivers#"$overlay"}"; fi
  done
fi

# QEMU looks at the system's modules as well as at its own, and another version's stop it.
if [[ -n $modules && -d $system_modules ]]; then mount --bind "$modules" "$system_modules"; fi

touch "$folder/booted"
# The shell itself reaps what is left to process 1.
while ((SECONDS < limit)); do sleep 1; done
