"""Certificates for QEMU's own encryption of a migration (`virsh migrate --tls`), under the names that libvirt's qemu.conf gives."""
import shutil
import subprocess
from pathlib import Path

from .files import QEMU_PKI, ids_in
from .pair import Lab


def _certify(key: Path, certificate: Path, name: str, *options: str | Path) -> None:
    subprocess.run(["openssl", "req", "-config", "/dev/null", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-noenc",
                    "-days", "2", "-subj", f"/CN={name}", "-keyout", key, "-out", certificate, *options], check=True, capture_output=True)


def give_qemu_certificates(lab: Lab) -> None:
    """Of an authority of the lab's own. Each host proves itself by them, as source and as destination."""
    key, authority = lab.a.folder.parent / "qemu-ca.key", lab.a.folder.parent / "qemu-ca.pem"
    _certify(key, authority, "lab", "-addext", "basicConstraints=critical,CA:TRUE", "-addext", "keyUsage=keyCertSign")
    for host in lab.hosts.values():
        folder = host.path(QEMU_PKI)
        shutil.copy(authority, folder / "ca-cert.pem")
        for side in ("server", "client"):
            _certify(folder / f"{side}-key.pem", folder / f"{side}-cert.pem", host.hostname, "-CA", authority, "-CAkey", key,
                     "-addext", "basicConstraints=CA:FALSE", "-addext", f"extendedKeyUsage={side}Auth",
                     "-addext", f"subjectAltName=DNS:{host.hostname}")
        for file in folder.iterdir():
            shutil.chown(file, *ids_in((host.folder / "passwd").read_text(), host.qemu_user))
