// libFuzzer target: the bytes are a peer's Manifest::state, or the domain XML in one.
#include "hypervisor/libvirt/replication/definition.hpp"
#include "hypervisor/libvirt/replication/guest_state.hpp"
#include "tests/fuzz/examples.hpp"

namespace {

using namespace dwcp;
using namespace dwcp::libvirt::replicas;

constexpr const char* uuid = "11111111-2222-4333-8444-555555555555";

std::vector<ByteVector> examples() {
  const std::string xml = std::string("<domain><name>web</name><uuid>") + uuid + R"(</uuid><os><nvram>/a</nvram></os>
<devices><disk><source file='/b'/><target dev='vda'/></disk><interface type='user'/><serial type='tcp'/>
<disk><source dev='/c'><encryption format='luks'><secret usage='d'/></encryption></source><target dev='vdb'/></disk>
<tpm><backend type='emulator'/></tpm></devices></domain>)";
  return {{as_bytes(xml).begin(), as_bytes(xml).end()}, encode_state({xml, pack("variables"), pack("keys")})};
}

void check(const Manifest& manifest) {
  const ReplicatedGuest guest = decode_manifest(manifest);
  Definition drill(guest.definition);
  drill.replication_obstacle();
  drill.isolate("drill", uuid, "/log");
  for (const libvirt::Disk& disk : guest.disks) {
    if (disk.target.find_first_of("/.") != std::string::npos) std::abort();
    drill.set_source({.target = disk.target, .path = "/overlay", .format = "qcow2"});
  }
  if (drill.devices().child("interface")) std::abort();
  for (const libvirt::Disk& disk : drill.writable_disks())
    if (disk.path != "/overlay") std::abort();
  unpack(guest.packed_tpm, GuestState::tpm_max);
}

}  // namespace

extern "C" int LLVMFuzzerInitialize(int* argc, char*** argv) {
  fuzz::write_examples_if_asked(*argc, *argv, examples);
  return 0;
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const ByteSpan bytes = std::as_bytes(std::span(data, size));
  Manifest manifest{VmId("web"), uuid, {{"vda", MiB(1)}, {"vdb", MiB(1), "luks", true}}, {bytes.begin(), bytes.end()}};
  try {
    if (const std::string xml(as_text(bytes)); xml.starts_with('<')) {
      manifest.state = encode_state({xml});
      manifest.disks.clear();
      for (const libvirt::Disk& disk : Definition(xml).writable_disks())
        manifest.disks.push_back({disk.target, MiB(1), {}, is_encrypted(disk)});
    }
    check(manifest);
  } catch (const Error& error) {
    if (error.code() != Errc::protocol_error) std::abort();
  }
  return 0;
}
