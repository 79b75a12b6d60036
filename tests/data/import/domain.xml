<domain type="kvm">
  <name>db</name>
  <uuid>6f1c0c0e-52a1-4d5b-9c53-0a8f6d3b7e11</uuid>
  <memory unit="KiB">4194304</memory>
  <vcpu placement="static" current="4">8</vcpu>
</domain>
