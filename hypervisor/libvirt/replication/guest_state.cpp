#include "hypervisor/libvirt/replication/guest_state.hpp"

#include <zstd.h>

#include <algorithm>

#include "hypervisor/libvirt/replication/definition.hpp"
#include "hypervisor/libvirt/xml/domain_xml.hpp"

namespace dwcp::libvirt::replicas {
namespace {

constexpr std::uint8_t state_version = 1;
constexpr std::size_t disk_name_max = 16;
constexpr std::uint64_t disk_size_max = std::uint64_t{1} << 50, sector_size = 512;

void require_valid(bool valid, const std::string& problem) {
  if (!valid) throw Error(Errc::protocol_error, "invalid replication manifest: " + problem);
}

bool is_disk_name(const std::string& name) {
  return !name.empty() && name.size() <= disk_name_max &&
         std::ranges::all_of(name, [](char c) { return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9'); });
}

}  // namespace

std::string pack(std::string_view bytes) {
  std::string frame(ZSTD_compressBound(bytes.size()), '\0');
  const std::size_t size = ZSTD_compress(frame.data(), frame.size(), bytes.data(), bytes.size(), 1);
  if (ZSTD_isError(size) != 0) throw Error(Errc::internal, std::string("zstd: ") + ZSTD_getErrorName(size));
  return frame.substr(0, size);
}

std::string unpack(std::string_view frame, Bytes size_max) {
  const unsigned long long size = ZSTD_getFrameContentSize(frame.data(), frame.size());
  require_valid(size <= size_max.value, "a part is damaged or larger than " + to_string(size_max));
  std::string bytes(size, '\0');
  require_valid(ZSTD_decompress(bytes.data(), bytes.size(), frame.data(), frame.size()) == size, "a part is damaged");
  return bytes;
}

ByteVector encode_state(const GuestState& state) {
  FieldWriter writer;
  writer.put(state_version);
  for (const std::string& part : {pack(state.definition), state.packed_nvram, state.packed_tpm})
    writer.put(static_cast<std::uint32_t>(part.size())).put_bytes(as_bytes(part));
  if (state.definition.size() > GuestState::definition_max.value || writer.size() > Manifest::state_max)
    throw Error(ErrorKind::not_supported, "the guest's definition exceeds " + to_string(GuestState::definition_max) +
                                              ", or, compressed with its UEFI variables and TPM state, " +
                                              to_string(Bytes(Manifest::state_max)));
  return writer.take();
}

ReplicatedGuest decode_manifest(const Manifest& manifest) {
  FieldReader reader(manifest.state);
  require_valid(reader.get<std::uint8_t>() == state_version, "unknown format; upgrade this agent");
  const auto next_part = [&] { return as_text(reader.get_bytes(reader.get<std::uint32_t>())); };
  ReplicatedGuest guest;
  guest.definition = unpack(next_part(), GuestState::definition_max);
  guest.packed_nvram = next_part();
  guest.packed_tpm = next_part();
  require_valid(reader.ok() && reader.at_end(), "wrong length");

  const Definition definition(guest.definition);
  require_valid(is_uuid(manifest.uuid) && definition.uuid() == manifest.uuid, "wrong UUID");
  const std::string& name = manifest.vm.text;
  require_valid(!name.empty() && !name.contains('/') && definition.name() == name, "wrong guest name");
  const std::vector<Disk> writable = definition.writable_disks();
  require_valid(!writable.empty() && writable.size() == manifest.disks.size() && writable.size() <= Manifest::disks_max,
                "wrong number of disks");
  for (const replication::DiskLayout& layout : manifest.disks) {
    require_valid(is_disk_name(layout.name) && !std::ranges::contains(guest.disks, layout.name, &Disk::target),
                  "a disk name is invalid or repeated");
    const auto disk = std::ranges::find(writable, layout.name, &Disk::target);
    require_valid(disk != writable.end() && is_encrypted(*disk) == layout.encrypted,
                  "disk " + layout.name + " differs from the definition");
    require_valid(layout.size.value > 0 && layout.size.value <= disk_size_max && layout.size.value % sector_size == 0,
                  "disk " + layout.name + " has " + std::to_string(layout.size.value) + " bytes");
    guest.disks.emplace_back(*disk).capacity = layout.size;
  }
  return guest;
}

Manifest with_name(Manifest manifest, const VmId& name) {
  GuestState state = decode_manifest(manifest);
  const Definition definition(state.definition);
  definition.domain().child("name").text() = name.text.c_str();
  state.definition = definition.xml();
  manifest.vm = name;
  manifest.state = encode_state(state);
  return manifest;
}

}  // namespace dwcp::libvirt::replicas
