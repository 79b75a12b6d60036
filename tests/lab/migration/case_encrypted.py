"""Local LUKS disks arrive encrypted, with the same content."""
from agents import Agents
from bare import IMAGES, define, expect, expect_completed, expect_refused, file_disk
from hosts import Lab, wait_until
from hosts.host import Host

SECRET = "11111111-2222-4333-8444-555555555555"
ENCRYPTION = f"<encryption format='luks'><secret type='passphrase' uuid='{SECRET}'/></encryption>"
KEY = ["--object", "secret,id=key,data=lab"]
IMAGE = f"{IMAGES}/secret.img"


def define_secret(host: Host) -> None:
    host.path("/run/secret.xml").write_text(f"<secret private='yes'><uuid>{SECRET}</uuid></secret>")
    host.path("/run/passphrase").write_text("lab")
    host.virsh("secret-define", "/run/secret.xml")
    host.virsh("secret-set-value", SECRET, "--file", "/run/passphrase", "--plain")


def move(image_format: str, driver: str, key_option: str, create_options: str) -> str:
    with Lab() as lab, Agents(lab, "cache: {size: 16MiB}\n") as agents:
        create = ["qemu-img", "create", *KEY, "-f", driver, "-o", f"{key_option},{create_options}", IMAGE, "16M"]
        qemu_io = ["qemu-io", *KEY, "--image-opts", f"driver={driver},{key_option},file.filename={IMAGE}"]
        # qemu-img's PBKDF benchmark fails at random.
        wait_until(lambda: lab.a.run(create, check=False).returncode == 0, 120, "an encrypted image")
        lab.a.run([*qemu_io, "-c", "write -P 65 0 1M", "-c", "write -z 1M 15M"])
        define_secret(lab.a)
        define(lab, lab.a, "vault", file_disk(IMAGE, image_format, ENCRYPTION))
        lab.a.virsh("start", "vault")

        copy = lab.b.path(IMAGE)
        copy.write_text("an older image")
        expect_refused(agents[lab.a].migrate("vault", lab.b, "--overwrite"), SECRET)
        expect(copy.read_bytes() == b"an older image", "a refused migration overwrote the image")

        define_secret(lab.b)
        expect_completed(agents[lab.a].migrate("vault", lab.b, "--overwrite"))
        lab.b.virsh("destroy", "vault")
        lab.b.run([*qemu_io, "-c", "read -P 65 0 1M", "-c", "read -P 0 1M 15M"])
        expect(b"A" * 64 not in copy.read_bytes(), "the copy holds plain text")
        expect(agents[lab.b].get("/v1/cache")["stored_bytes"] == 0, "the content cache holds plain text")
        expect(list(copy.parent.iterdir()) == [copy], "the temporary directory is still there")
        expect(not lab.b.virsh("pool-list", "--all", "--name"), "the temporary pool is still there")
        return "refused without the secret, copied with it"


def raw(short: bool) -> str:
    return move("raw", "luks", "key-secret=key", "iter-time=10")


def qcow2(short: bool) -> str:
    return move("qcow2", "qcow2", "encrypt.key-secret=key", "encrypt.format=luks,encrypt.iter-time=10")


CASES = [raw, qcow2]
