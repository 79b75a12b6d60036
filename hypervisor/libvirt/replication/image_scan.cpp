#include "hypervisor/libvirt/replication/image_scan.hpp"

#include <fstream>

#include "engine/cache/messages.hpp"
#include "hypervisor/libvirt/host/as_owner.hpp"
#include "hypervisor/libvirt/offer/description.hpp"
#include "hypervisor/libvirt/replication/images.hpp"

namespace dwcp::libvirt::replicas {
namespace {

// A qcow2 header can name any file or server, so only images that name none are opened.
std::string format_for_scan(const fs::path& path) {
  constexpr std::size_t header_size = 80, version_at = 4, backing_at = 8, encryption_at = 32, features_at = 72;
  constexpr std::uint64_t external_data_file = 4;
  const auto unsuitable = [&path](const std::string& why) { return Error(Errc::bad_value, path.string() + " " + why); };
  std::string start(header_size, '\0');
  const AsOwner owner(path, R_OK);
  std::ifstream(path, std::ios::binary).read(start.data(), header_size);
  const std::byte* header = as_bytes(start).data();
  const bool qcow2 = start.starts_with("QFI\xfb");
  if (start.starts_with("LUKS") || (qcow2 && load_be<std::uint32_t>(header + encryption_at) != 0))
    throw unsuitable("is encrypted, and the cache stores plain text; use an unencrypted image");
  for (const char* magic : {"\x1f\x8b", "\3757zXZ", "\x28\xb5\x2f\xfd", "BZh", "PK\3\4"})
    if (start.starts_with(magic)) throw unsuitable("is compressed; unpack it first");
  for (const char* magic : {"KDMV", "# Disk Descriptor", "vhdxfile", "conectix", "<<< "})
    if (start.starts_with(magic)) throw unsuitable("is neither raw nor qcow2; use 'qemu-img convert' first");
  if (!qcow2) return "raw";
  const bool has_features = load_be<std::uint32_t>(header + version_at) > 2;
  if (load_be<std::uint64_t>(header + backing_at) != 0 ||
      (has_features && (load_be<std::uint64_t>(header + features_at) & external_data_file) != 0))
    throw unsuitable("has a backing or data file; name that file, or flatten the image with 'qemu-img convert'");
  return "qcow2";
}

class FileScan final : public cache::ImageScan {
 public:
  FileScan(Context& context, const Image& image)
      : context_(context), image_(context, image, OpenImage::Mode::read), size_(image_.client().size().value) {}

  Bytes size() const override { return Bytes(size_); }
  Bytes position() const override { return Bytes(position_); }
  Task<Slice> next() override {
    ByteVector blocks;
    const std::function<void()> job = [&] { blocks = read_next(); };
    co_await context_.with_disks(job);
    co_return Slice::adopt(std::move(blocks));
  }

 private:
  ByteVector read_next() {
    if (position_ >= page_.end) page_ = image_.client().extents(position_);
    const auto extent = std::ranges::upper_bound(page_.extents, position_, {}, &Extent::end);
    if (extent == page_.extents.end()) {
      position_ = page_.end;
      return {};
    }
    const std::uint64_t begin = std::max(position_, extent->offset) / cache::block_size * cache::block_size;
    position_ = std::min(size_, begin + cache::piece_size);
    ByteVector blocks;
    image_.client().read({{begin, position_ - begin}}, blocks);
    blocks.resize(cache::piece_size);
    return blocks;
  }

  Context& context_;
  OpenImage image_;
  std::uint64_t size_, position_ = 0;
  ExtentPage page_;
};

}  // namespace

std::shared_ptr<cache::ImageScan> open_scan(Context& context, const fs::path& path) {
  if (!may_lie_at(path, context.config.disk_folders))
    throw Error(Errc::bad_value, "the image is '" + path.string() +
                                     "'; expected a path in libvirt.disk_folders, such as " +
                                     (context.default_directory() / path.filename()).string());
  if (!fs::is_regular_file(path) && !fs::is_block_file(path))
    throw Error(Errc::not_found, "there is no image " + path.string() + " on the cache's host; copy it there first");
  return std::make_shared<FileScan>(context, Image{path, format_for_scan(path)});
}

}  // namespace dwcp::libvirt::replicas
