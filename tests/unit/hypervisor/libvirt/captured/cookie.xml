<qemu-migration>
  <name>web-1</name>
  <uuid>1ab662f4-6577-4bc1-969f-1b8e2e723b5e</uuid>
  <hostname>host-a</hostname>
  <hostuuid>55555555-aaaa-4aaa-8aaa-0000000000aa</hostuuid>
  <feature name='persistent'/>
  <domain type='qemu'>
    <name>web-1</name>
    <uuid>1ab662f4-6577-4bc1-969f-1b8e2e723b5e</uuid>
    <memory unit='KiB'>262144</memory>
    <currentMemory unit='KiB'>131072</currentMemory>
    <vcpu placement='static'>1</vcpu>
    <os>
      <type arch='x86_64' machine='pc-i440fx-10.0'>hvm</type>
      <boot dev='hd'/>
    </os>
    <features>
      <acpi/>
    </features>
    <cpu mode='custom' match='exact' check='none'>
      <model fallback='forbid'>qemu64</model>
    </cpu>
    <clock offset='utc'/>
    <on_poweroff>destroy</on_poweroff>
    <on_reboot>restart</on_reboot>
    <on_crash>destroy</on_crash>
    <devices>
      <emulator>/run/lab/prefix/bin/qemu-system-x86_64</emulator>
      <disk type='file' device='disk'>
        <driver name='qemu' type='raw' cache='none'/>
        <source file='/var/lib/libvirt/images/root.raw'/>
        <target dev='vda' bus='virtio'/>
        <address type='pci' domain='0x0000' bus='0x00' slot='0x02' function='0x0'/>
      </disk>
      <disk type='file' device='disk'>
        <driver name='qemu' type='raw'/>
        <source file='/var/lib/libvirt/images/data.raw'/>
        <target dev='vdb' bus='virtio'/>
        <address type='pci' domain='0x0000' bus='0x00' slot='0x03' function='0x0'/>
      </disk>
      <controller type='usb' index='0' model='none'/>
      <interface type='bridge'>
        <mac address='52:54:00:b4:df:b0'/>
        <source bridge='br0'/>
        <model type='virtio'/>
        <address type='pci' domain='0x0000' bus='0x00' slot='0x04' function='0x0'/>
      </interface>
      <input type='mouse' bus='ps2'/>
      <memballoon model='none'/>
    </devices>
  </domain>
  <statistics>
    <started>1798480628390</started>
    <stopped>1798480629042</stopped>
    <sent>1798480629056</sent>
    <time_elapsed>666</time_elapsed>
    <downtime>14</downtime>
    <setup_time>2</setup_time>
    <memory_total>134750208</memory_total>
    <memory_processed>949689</memory_processed>
    <memory_remaining>0</memory_remaining>
    <memory_bps>33917464</memory_bps>
    <memory_constant>32780</memory_constant>
    <memory_normal>121</memory_normal>
    <memory_normal_bytes>495616</memory_normal_bytes>
    <memory_dirty_rate>0</memory_dirty_rate>
    <memory_iteration>2</memory_iteration>
    <memory_postcopy_requests>0</memory_postcopy_requests>
    <memory_page_size>4096</memory_page_size>
    <disk_total>0</disk_total>
    <disk_processed>0</disk_processed>
    <disk_remaining>0</disk_remaining>
    <disk_bps>0</disk_bps>
    <auto_converge_throttle>0</auto_converge_throttle>
  </statistics>
</qemu-migration>
