"""libvirt's description of a guest, and its disk."""
from dataclasses import dataclass
from xml.sax.saxutils import quoteattr

from .host import BRIDGE, Host


@dataclass
class Disk:
    """An image of each host's own, in /var/lib/libvirt/images; nothing is shared."""

    name: str = "vm1"
    mib: int = 1024
    format: str = "qcow2"  # or "raw"
    shared = False

    @property
    def path(self) -> str:
        return f"/var/lib/libvirt/images/{self.name}.{self.format}"

    def create(self, host: Host):
        """Empty; on a destination too: libvirt makes images itself only in storage pools."""
        host.run(["qemu-img", "create", "-q", "-f", self.format, self.path, f"{self.mib}M"])

    def xml(self) -> str:
        # Without the host's page cache a migration is safe for every cache of the destination (libvirt refuses others).
        return (f"<disk type='file' device='disk'><driver name='qemu' type={quoteattr(self.format)} cache='none'/>"
                f"<source file={quoteattr(self.path)}/><target dev='vda' bus='virtio'/></disk>")


# The least that a guest of the lab needs: it boots soonest, and leaves the processors to others.
PLAIN = """<vcpu>1</vcpu>
<os><type arch='x86_64' machine={machine}>hvm</type><kernel>{kernel}</kernel>"""
PLAIN_DEVICES = "<controller type='usb' model='none'/><memballoon model='none'/>"
AGENT_CHANNEL = "<channel type='unix'><target type='virtio' name='org.qemu.guest_agent.0'/></channel>"

# What `virt-install --boot uefi --network bridge=br0 --graphics vnc` gives a Linux guest, in its order.
INSTALLED = """<vcpu>2</vcpu>
<os firmware='efi'><type arch='x86_64' machine='q35'>hvm</type><firmware><feature enabled='no' name='secure-boot'/></firmware>
<kernel>{assets.efi_kernel}</kernel>"""
INSTALLED_DEVICES = f"""<controller type='usb' model='qemu-xhci' ports='15'/>
<interface type='bridge'><source bridge='{BRIDGE}'/><model type='virtio'/></interface>
{AGENT_CHANNEL}
<input type='tablet' bus='usb'/><graphics type='vnc' port='-1' listen='127.0.0.1'/><video><model type='virtio'/></video>
<memballoon model='virtio'/><rng model='virtio'><backend model='random'>/dev/urandom</backend></rng>"""


def domain_xml(guest) -> str:
    arguments = "".join(f"<qemu:arg value={quoteattr(word)}/>" for word in guest.qemu_arguments)
    assets = guest.lab.assets
    machine, devices = (INSTALLED, INSTALLED_DEVICES) if guest.installed else (PLAIN, PLAIN_DEVICES)
    if guest.agent and not guest.installed:
        devices += AGENT_CHANNEL
    if guest.balloon:
        devices = devices.replace("<memballoon model='none'/>", "<memballoon model='virtio' autodeflate='on'/>")
    # TCG: see the trap about /dev/kvm in docs/lab.md. A guest that reboots or panics is over: it would come back whole.
    return f"""<domain type='qemu' xmlns:qemu='http://libvirt.org/schemas/domain/qemu/1.0'>
<name>{guest.name}</name><uuid>{guest.uuid}</uuid><memory unit='MiB'>{guest.memory}</memory>
{machine.format(assets=assets, kernel=guest.kernel or assets.kernel, machine=quoteattr(guest.machine))}
<initrd>{guest.initramfs or assets.initramfs}</initrd><cmdline>{guest.command_line()}</cmdline></os>
<cpu mode='custom' match='exact' check='none'><model fallback='allow'>{guest.cpu}</model></cpu>
<features><acpi/><apic/></features><on_reboot>destroy</on_reboot><on_crash>destroy</on_crash>
<devices><emulator>{assets.qemu}</emulator>
<serial type='file'><source path={quoteattr(guest.log)} append='on'/><target port='0'/></serial>
{guest.disk.xml() if guest.disk else ''}{devices}</devices>
<qemu:commandline>{arguments}</qemu:commandline></domain>
"""
