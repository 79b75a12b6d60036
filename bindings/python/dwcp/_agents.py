"""Where a cluster's agents answer, and how they and we prove who we are."""

from __future__ import annotations

import ipaddress
import os
import re
import ssl
import urllib.parse
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any, NamedTuple

from ._world import Place, Stream
from .errors import Error, Unreachable

PORT = 4700
SOCKET = "/run/dwcp/control.sock"
# Where a person's certificate is looked for, in this order; the last one is the host's own.
FOLDERS = ("~/.config/dwcp/pki", "/etc/dwcp/pki")
FILES = ("node.pem", "node.key", "ca.pem")
# Of the others that an agent tells of, as many are kept to turn to.
OTHERS_MAX = 64

PathLike = str | os.PathLike[str]


class Certificate(NamedTuple):
    """Three files, as `dwcp pki issue` writes them."""

    certificate: Path
    key: Path
    authorities: Path


def find_certificate(certificate: PathLike | None, key: PathLike | None, authorities: PathLike | None) -> Certificate:
    """The files that were named; what was not is beside the certificate, or all three in DWCP_PKI or one of FOLDERS."""
    if certificate is None:
        if key is not None or authorities is not None:
            raise ValueError("key and authorities require certificate=: a certificate file, or the directory of all three")
        certificate = _usual_folder()
    path = Path(certificate).expanduser()
    folder = path if path.is_dir() else path.parent
    return Certificate(
        path / FILES[0] if path.is_dir() else path,
        folder / FILES[1] if key is None else Path(key).expanduser(),
        folder / FILES[2] if authorities is None else Path(authorities).expanduser(),
    )


def _usual_folder() -> Path:
    given = os.environ.get("DWCP_PKI")
    folders = [Path(name).expanduser() for name in ((given,) if given else FOLDERS)]
    for folder in folders:
        if (folder / FILES[0]).is_file() and os.access(folder / FILES[1], os.R_OK):
            return folder
    raise Error(
        f"remote agents require a certificate, and none is readable in {' or '.join(map(str, folders))}. "
        "'dwcp pki issue --role operator NAME' issues one; certificate= or DWCP_PKI names its directory"
    )


def tls_context(files: Certificate) -> ssl.SSLContext:
    """TLS 1.3, by which both sides show a certificate of an authority that the other trusts."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.minimum_version = ssl.TLSVersion.TLSv1_3
    context.check_hostname = False  # check_peer() looks at the agent's name, which is no DNS name
    context.set_alpn_protocols(["http/1.1"])
    for file in files:
        if not os.access(file, os.R_OK):
            raise Error(f"{file} {'is not readable' if file.exists() else 'does not exist'}; "
                        "'dwcp pki issue' writes node.pem, node.key and ca.pem into one directory")  # fmt: skip
    try:
        context.load_verify_locations(files.authorities)
        # A key with a password would have OpenSSL ask for it on the terminal.
        context.load_cert_chain(files.certificate, files.key, password=lambda: b"")
    except ssl.SSLError as error:
        raise Error(f"{files.certificate}, {files.key.name}, {files.authorities.name}: {said_by(error)}") from None
    return context


def said_by(error: OSError) -> str:
    """An error's own words, without numbers and places in somebody's sources."""
    text = error.strerror or str(error) or type(error).__name__
    return re.sub(r"^\[[^]]*\] *|\s*\(_ssl\.c:\d+\)$", "", text)


def place_of(address: str) -> Place:
    """`HOST`, `HOST:PORT`, `[IPv6]:PORT`."""
    match = re.fullmatch(r"\[(?P<v6>[^]]+)\](?::(?P<port6>\d+))?|(?P<host>[^:\s/]+)(?::(?P<port>\d+))?", address.strip())
    if match is None:
        try:
            return Place(str(ipaddress.IPv6Address(address)), PORT)
        except ValueError:
            raise ValueError(f"'{address}' is not a valid agent address; expected HOST or HOST:PORT") from None
    port = int(match["port6"] or match["port"] or PORT)
    if not 0 < port < 65536:
        raise ValueError(f"'{address}' has port {port}; expected 1 to 65535")
    return Place(match["v6"] or match["host"], port)


class Name(NamedTuple):
    """Whose a certificate is."""

    cluster: str
    role: str
    node: str


def name_in(certificate: Mapping[str, Any]) -> Name | None:
    """By its one name `dwcp://CLUSTER/ROLE/NODE`. One without a role is a host's."""
    names = [value for kind, value in certificate.get("subjectAltName", ()) if kind == "URI" and value.startswith("dwcp://")]
    parts = [urllib.parse.unquote(part) for part in names[0].removeprefix("dwcp://").split("/")] if len(names) == 1 else []
    if len(parts) not in (2, 3):
        return None
    return Name(parts[0], "host" if len(parts) == 2 else parts[1], parts[-1])


def check_peer(stream: Stream, place: Place, cluster: str | None, by_name: bool) -> Name | None:
    """Refuses who is no agent of the cluster: whoever has a certificate of its authority is trusted that far only."""
    if stream.tls is None:
        return None
    name = name_in(stream.tls.getpeercert() or {})
    if name is None or name.role != "host":
        whose = "not a cluster identity" if name is None else f"that of {name.role} '{name.node}'"
        raise Unreachable(f"{place}: the certificate is {whose}; expected an agent's host certificate")
    if cluster is not None and name.cluster != cluster:
        raise Unreachable(f"{place}: host '{name.node}' belongs to cluster '{name.cluster}', not '{cluster}'")
    if by_name and not _is_called(place.host, name, stream.tls.getpeercert() or {}):
        raise Unreachable(f"{place}: found host '{name.node}'; expected '{place.host}'")
    if stream.tls.selected_alpn_protocol() != "http/1.1":
        raise Unreachable(f"{place}: the agent has no API; upgrade it")
    return name


def _is_called(host: str, name: Name, certificate: Mapping[str, Any]) -> bool:
    # By an address, or as this machine, it is whichever host of the cluster answers there.
    if host == "localhost" or _is_address(host):
        return True
    wanted = host.lower()
    own = name.node.lower()
    others = [str(value).lower() for kind, value in certificate.get("subjectAltName", ()) if kind == "DNS"]
    return wanted in (own, *others) or wanted.startswith(own + ".")


def _is_address(host: str) -> bool:
    try:
        ipaddress.ip_address(host)
    except ValueError:
        return False
    return True


class Agents:
    """The agents of one cluster. Any of them answers for all, so that one that went away is replaced by another."""

    def __init__(self, first: Place, tls: ssl.SSLContext | None) -> None:
        self.first = first
        self.tls = tls
        self.cluster: str | None = None
        """The cluster's name, from when it is known; agents of others are refused."""
        self.idempotent = False
        """Whether the agents honour idempotency keys, so that a request can be sent again."""
        self._others: list[Place] = []
        self._last = first
        self._failed: list[Place] = []

    def places(self) -> list[Place]:
        """In the order in which they are to be tried: first the one that answered last."""
        known, failed = dict.fromkeys((self._last, self.first, *self._others)), self._failed
        return [place for place in known if place not in failed] + [place for place in failed if place in known]

    def answered(self, place: Place) -> None:
        """Remembers who did."""
        self._last = place
        self._failed = [other for other in self._failed if other != place]

    def failed(self, place: Place | None) -> None:
        """Puts an agent last that accepted a connection but gave no response."""
        if place is not None:
            self._failed = [other for other in self._failed[-OTHERS_MAX:] if other != place] + [place]

    def learn(self, hosts: Iterable[Mapping[str, Any]]) -> None:
        """Keeps the addresses of hosts that are alive. Over a UNIX socket there is no certificate to show to others."""
        if self.tls is None:
            return
        alive = [host for host in hosts if host.get("state") == "alive"]
        told = [place_of(str(endpoint)) for host in alive for endpoint in host.get("endpoints") or ()]
        # An agent that listens at every address of its host tells of none.
        found = [place for place in told if place.host not in ("0.0.0.0", "::")]
        if found:
            self._others = found[:OTHERS_MAX]
