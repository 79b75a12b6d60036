"""What lies on a host that never ran: the files that are its own, owned as Debian's packages leave them.

Guests run as the user that Debian and Ubuntu run them as, unless a lab asks for root: it may then enter some folders only, and
finds out what an operator's QEMU finds out.
"""
import os
import shutil
from pathlib import Path

STOCK_USER = "libvirt-qemu"
STOCK_ID = 64055  # of user and group, where the machine has none of that name
QEMU_PKI = "/etc/libvirt/pki"  # empty until somebody wants QEMU to encrypt (qemu_tls.py)

LIBVIRTD_CONF = """listen_tls = 0
listen_tcp = 1
listen_addr = "0.0.0.0"
auth_tcp = "none"
auth_unix_ro = "none"
auth_unix_rw = "none"
unix_sock_rw_perms = "0700"
host_uuid = "{uuid}"
log_outputs = "2:file:/var/log/libvirt/libvirtd.log"
"""
# As in the packages but for what needs what a namespace has not: security labels, cgroups, virtlogd.
QEMU_CONF = """user = "{user}"
group = "{user}"
security_driver = "none"
security_default_confined = 0
namespaces = [ ]
cgroup_controllers = [ ]
stdio_handler = "file"
migrate_tls_x509_cert_dir = "{pki}"
"""

# (folder, mode, whether it belongs to QEMU's user): the postinst of libvirt-daemon-system, and the lab's own for serial lines.
FOLDERS = (
    (QEMU_PKI, 0o755, False),
    ("/var/lib/libvirt/images", 0o711, False),
    ("/var/lib/libvirt/boot", 0o711, False),
    ("/var/log/libvirt/qemu", 0o755, False),
    ("/var/cache/libvirt", 0o711, False),
    ("/var/cache/libvirt/qemu", 0o711, False),
    ("/var/lib/libvirt/qemu", 0o750, True),
    ("/var/lib/libvirt/qemu/channel", 0o750, True),
    ("/var/lib/libvirt/qemu/channel/target", 0o750, True),
    ("/var/lib/libvirt/serial", 0o755, True),
)


def ids_in(passwd: str, user: str):
    """(uid, gid) of a user."""
    fields = next(line.split(":") for line in passwd.splitlines() if line.startswith(f"{user}:"))
    return int(fields[2]), int(fields[3])


def lay(host, addresses, user: str):
    """Everything that `host` needs before it boots for the first time."""
    etc = host.path("/etc/libvirt")
    etc.mkdir(parents=True)
    uuid = str(ord(host.name) % 10) * 8 + "-aaaa-4aaa-8aaa-0000000000aa"
    (etc / "libvirtd.conf").write_text(LIBVIRTD_CONF.format(uuid=uuid))
    (etc / "qemu.conf").write_text(QEMU_CONF.format(user=user, pki=QEMU_PKI))

    # libvirt does not start where the user that it was built for has no name (libvirt-daemon-system would make it).
    for file, line in (("passwd", f"{STOCK_USER}:x:{STOCK_ID}:{STOCK_ID}::/var/lib/libvirt:/usr/sbin/nologin\n"),
                       ("group", f"{STOCK_USER}:x:{STOCK_ID}:\n")):
        text = Path("/etc", file).read_text()
        (host.folder / file).write_text(text if f"\n{STOCK_USER}:" in text else text + line)
    (host.folder / "hosts").write_text(
        "127.0.0.1 localhost\n" + "".join(f"{address} host-{name.lower()}\n" for name, address in addresses.items()))

    owner = ids_in((host.folder / "passwd").read_text(), user)
    for folder, mode, of_qemu in FOLDERS:
        path = host.path(folder)
        path.mkdir(parents=True, exist_ok=True)
        path.chmod(mode)
        shutil.chown(path, *(owner if of_qemu else (os.geteuid(), os.getegid())))
