"""SeaweedFS and Azurite, each in a network namespace with loopback alone. Hosts reach them through a UNIX socket."""
import base64
import contextlib
import email.utils
import hmac
import json
import os
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path

from hosts import Failed, Lab, apt, wait_until
from hosts.process import run

TOOLS = Path(__file__).resolve().parents[3] / "build/tools"
ADDRESS = "127.0.0.1:9000"  # on each host
ACCOUNT, SECRET = "labaccount", base64.b64encode(b"a key for tests only").decode()
CREDENTIALS = {"AWS_ACCESS_KEY_ID": ACCOUNT, "AWS_SECRET_ACCESS_KEY": SECRET,
               "AZURE_STORAGE_ACCOUNT": ACCOUNT, "AZURE_STORAGE_KEY": SECRET}
RELAY = ["socat", "-b", "262144"]


def installed(program: Path, *command: str | Path) -> str:
    if not program.exists():
        if not shutil.which(command[0]):
            raise Failed(f"this case installs {program.name} with {command[0]}; install that first")
        run(command, timeout=900)
    return str(program)


class ObjectStore:
    url: str
    endpoint: str
    port: int

    def __init__(self, lab: Lab) -> None:
        self.lab, self.folder = lab, lab.folder / "store"
        self.folder.mkdir()
        self.settings = {"endpoint": self.endpoint}
        for name, text in (("key_file", os.urandom(32).hex()),
                           ("credentials_file", "".join(f"{key}={value}\n" for key, value in CREDENTIALS.items()))):
            (self.folder / name).touch(0o600)
            (self.folder / name).write_text(text)
            self.settings[name] = str(self.folder / name)

    def command(self) -> list[str]:
        raise NotImplementedError

    def create_bucket(self) -> bool:
        raise NotImplementedError

    def agent_settings(self) -> str:
        return f"buckets: {json.dumps({'offsite': {'url': self.url, **self.settings}})}\n"

    def flags(self) -> list[str]:
        return [f"--{name.replace('_', '-')}={value}" for name, value in self.settings.items()]

    def curl(self, path: str, *options: str) -> bool:
        command = ["curl", "-sf", "--unix-socket", self.folder / "socket", *options, f"{self.endpoint}/{path}"]
        return bool(run(command, check=False, timeout=300).returncode == 0)

    @contextlib.contextmanager
    def running(self) -> Iterator[None]:
        apt.install(["socat", "curl"])
        script = (f"ip link set lo up; {' '.join(RELAY)} UNIX-LISTEN:socket,fork,backlog=64 "
                  f'TCP:127.0.0.1:{self.port},nodelay & exec timeout {self.lab.limit} "$@"')
        environment = {"PATH": os.environ["PATH"], "HOME": str(self.folder), "AWS_EC2_METADATA_DISABLED": "true",
                       "AZURITE_ACCOUNTS": f"{ACCOUNT}:{SECRET}"}
        isolated = "setpriv --pdeathsig KILL unshare --net --pid --fork --kill-child --mount-proc sh -c".split()
        with open(self.folder / "log", "w") as log, subprocess.Popen(
                [*isolated, script, "sh", *self.command()], cwd=self.folder, env=environment, stdout=log,
                stderr=log) as server:
            try:
                for host in self.lab.hosts.values():
                    host.popen([*RELAY, "TCP-LISTEN:9000,bind=127.0.0.1,fork,backlog=64,nodelay",
                                f"UNIX-CONNECT:{self.folder}/socket"], stderr=log)
                wait_until(self.create_bucket, 240, f"{type(self).__name__} to start", step=1)
                yield
            finally:
                server.kill()


class SeaweedFs(ObjectStore):
    url, endpoint, port = "s3://box/dwcp", f"http://{ADDRESS}", 8333

    def command(self) -> list[str]:
        prefix = TOOLS / "seaweedfs"
        weed = installed(prefix / "bin/weed", "micromamba", "create", "-y", "-p", prefix, "--override-channels", "-c",
                         "conda-forge", "seaweedfs=4.18")
        (self.folder / "s3.json").write_text(json.dumps({"identities": [{
            "name": "lab", "credentials": [{"accessKey": ACCOUNT, "secretKey": SECRET}],
            "actions": ["Admin", "Read", "Write", "List"]}]}))
        return [weed, *"server -ip 127.0.0.1 -dir . -master.telemetry=false -master.volumeSizeLimitMB 1024 "
                       "-volume.max 20 -s3 -s3.config s3.json".split()]

    def put(self, path: str, data: str = "") -> bool:
        return self.curl(path, "-X", "PUT", "--data-binary", data, "-H", "content-type: text/plain",
                         "--aws-sigv4", "aws:amz:us-east-1:s3", "-u", f"{ACCOUNT}:{SECRET}",
                         "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD")

    def create_bucket(self) -> bool:
        self.put("box")
        return self.put("box/ready", "yes")


class Azurite(ObjectStore):
    url, endpoint, port = "az://box/dwcp", f"http://{ADDRESS}/{ACCOUNT}", 10000

    def command(self) -> list[str]:
        prefix = TOOLS / "azurite"
        program = installed(prefix / "node_modules/.bin/azurite-blob", "npm", "install", "--prefix", prefix,
                            "--ignore-scripts", "--no-audit", "--no-fund", "azurite@3.35")
        return [program, "--disableTelemetry", "--silent", "--blobHost", "127.0.0.1", "--location", "."]

    def create_bucket(self) -> bool:
        headers = [f"x-ms-date:{email.utils.formatdate(usegmt=True)}", "x-ms-version:2021-08-06"]
        text = "\n".join(["PUT", *[""] * 11, *headers, f"/{ACCOUNT}/{ACCOUNT}/box", "restype:container"])
        signature = base64.b64encode(hmac.digest(base64.b64decode(SECRET), text.encode(), "sha256")).decode()
        headers.append(f"Authorization: SharedKey {ACCOUNT}:{signature}")
        return self.curl("box?restype=container", "-X", "PUT", *(f"-H{header}" for header in headers))
