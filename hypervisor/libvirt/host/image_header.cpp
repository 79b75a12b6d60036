#include "hypervisor/libvirt/host/image_header.hpp"

#include <fstream>

#include "engine/base/units.hpp"
#include "hypervisor/libvirt/host/as_owner.hpp"

namespace dwcp::libvirt {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t image_header_size =
    KiB(64).value;  // QEMU writes the name of the backing file into the first cluster
constexpr int chain_max = 64;
constexpr std::size_t backing_name_max = 1023;  // qcow2's own limit

// docs/interop/qcow2.txt of QEMU: big-endian fields at fixed places.
constexpr std::uint32_t qcow2_magic = 0x514649fb;
constexpr std::size_t backing_offset_at = 8, backing_size_at = 16, snapshots_at = 60, least_size = 72;

}  // namespace

ImageHeader read_qcow2_header(ByteSpan header) {
  if (header.size() < least_size || load_be<std::uint32_t>(header.data()) != qcow2_magic) return {};
  ImageHeader image{.backing = {}, .snapshots = load_be<std::uint32_t>(header.data() + snapshots_at)};
  const auto offset = load_be<std::uint64_t>(header.data() + backing_offset_at);
  const auto size = load_be<std::uint32_t>(header.data() + backing_size_at);
  if (offset == 0 || size == 0 || size > backing_name_max || offset > header.size() || header.size() - offset < size)
    return image;
  image.backing = std::string(as_text(header.subspan(offset, size)));
  return image;
}

ImageHeader read_image(const fs::path& image) {
  std::error_code failed;
  if (!fs::is_regular_file(image, failed)) return {};
  const AsOwner owner(image, R_OK);
  std::ifstream file(image, std::ios::binary);
  ByteVector header(image_header_size);
  file.read(reinterpret_cast<char*>(header.data()), static_cast<std::streamsize>(header.size()));
  return read_qcow2_header(ByteSpan(header).first(static_cast<std::size_t>(file.gcount())));
}

std::vector<fs::path> files_beneath(fs::path image) {
  std::vector<fs::path> files;
  for (int depth = 0; depth < chain_max; ++depth) {
    std::string backing = read_image(image).backing;
    if (backing.starts_with("file:")) backing.erase(0, 5);
    // Others name a protocol ("nbd://", "json:{"): nothing of this host.
    if (backing.empty() || backing.find("://") != std::string::npos || backing.starts_with("json:")) break;
    image = fs::path(backing).is_absolute() ? fs::path(backing) : image.parent_path() / backing;
    files.push_back(image);
  }
  return files;
}

}  // namespace dwcp::libvirt
