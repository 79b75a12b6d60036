"""Guests without an operating system, for cases about definitions and storage."""
from typing import Any

from hosts import Failed, Lab
from hosts.host import Host

IMAGES = "/var/lib/libvirt/images"


def define(lab: Lab, host: Host, name: str, devices: str = "", firmware: str = "", machine: str = "pc") -> None:
    host.path("/run/bare.xml").write_text(f"""<domain type='qemu'><name>{name}</name><memory unit='MiB'>128</memory>
<os><type arch='x86_64' machine='{machine}'>hvm</type>{firmware}</os><features><acpi/></features>
<devices><emulator>{lab.assets.qemu}</emulator><controller type='usb' model='none'/><memballoon model='none'/>
{devices}</devices></domain>""")
    host.virsh("define", "/run/bare.xml")


def file_disk(path: str, image_format: str = "raw", more: str = "") -> str:
    return (f"<disk type='file' device='disk'><driver name='qemu' type='{image_format}' cache='none'/>"
            f"<source file='{path}'/><target dev='vda' bus='virtio'/>{more}</disk>")


def expect(condition: object, message: str) -> None:
    if not condition:
        raise Failed(message)


def expect_completed(report: dict[str, Any]) -> None:
    expect(report.get("outcome") == "completed", f"expected a completed migration, got {report}")


def expect_refused(report: dict[str, Any], reason: str) -> None:
    expect(report.get("outcome") != "completed" and reason in str(report), f"expected '{reason}', got {report}")
