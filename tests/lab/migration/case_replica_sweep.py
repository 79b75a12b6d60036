"""Each file that libvirt's side keeps for a replica is damaged in turn, and every point is then started."""
import os
import threading
from concurrent.futures import ThreadPoolExecutor

from bare import IMAGES, define, expect
from hosts import Lab, Switch
from replicated import MIB, cluster, create_image, disk_xml, dwcp
from staged import wait_known


def overwrite(path, change):
    with open(path, "r+b") as file:
        start = file.read(512)
        file.seek(0)
        file.write(change(start))


DEFINING = threading.Lock()  # define() goes through one file
DAMAGES = {
    "flip": lambda path: overwrite(path, lambda start: start[:20] + bytes([start[20] ^ 1])),
    "zero": lambda path: overwrite(path, lambda start: bytes(len(start))),
    "cut": lambda path: os.truncate(path, path.stat().st_size // 2),
    "delete": os.unlink,
}


class Trial:
    """A stopped guest with three points."""

    def __init__(self, a, b, name):
        self.a, self.b, self.name, self.points = a, b, name, {}
        path = f"{IMAGES}/{name}.raw"
        create_image(a.host, path, "raw", 2, 2)
        with DEFINING:
            define(a.lab, a.host, name, disk_xml("vda", path))
        a.host.virsh("start", name, "--paused")
        wait_known(a, name)
        dwcp(a, "replicate", name, "--to", b.host.name, "--rpo", "1h", "--keep", "1min", "--wait")
        a.host.virsh("destroy", name)
        for _ in range(3):
            with open(a.host.path(path), "r+b") as image:
                image.seek(MIB)
                image.write(os.urandom(MIB // 4))
            dwcp(a, "replicate", "sync", name)
            newest = a.get(f"/v1/guests/{name}/replication")["points"][-1]["sequence"]
            self.points[newest] = a.host.path(path).read_bytes()
        self.uuid = a.host.virsh("domuuid", name)

    def files(self):
        """By listing. The unit tests sweep the engine's files, which are in a directory with the guest's UUID."""
        found = self.b.host.folder.rglob(f"*{self.uuid}*")
        return sorted(path for path in found if path.is_file())

    def start_each_point(self, is_image):
        """Returns how many were refused."""
        refused = 0
        for point, contents in self.points.items():
            process = self.b.command("failover", self.name, "--point", str(point))
            said = " ".join(process.communicate(timeout=120))
            if process.returncode != 0:
                expect(is_image, f"{self.name}: damage to a record has cost point {point}: {said}")
                refused += 1
                continue
            disk = self.b.host.virsh("domblklist", self.name).split()[-1]
            self.b.host.virsh("destroy", self.name)
            expect(self.b.host.path(disk).read_bytes() == contents, f"{self.name}: point {point} has wrong bytes")
        return refused


def every_file(short):
    with Lab(Switch()) as lab, cluster(lab) as (a, b), ThreadPoolExecutor(4) as pool:
        def run(number, damage):
            trial = Trial(a, b, f"{damage}{number}")
            path = trial.files()[number]
            DAMAGES[damage](path)
            return trial.start_each_point(path.name.startswith(".dwcp-replica-"))
        files = len(Trial(a, b, "intact").files())
        expect(files >= 3, f"only {files} files were found")
        refused = sum(sum(pool.map(run, [number] * len(DAMAGES), DAMAGES)) for number in range(files))
    return f"{files} files; {refused} of {3 * files * len(DAMAGES)} points were refused, and the others were right"


CASES = [every_file]
