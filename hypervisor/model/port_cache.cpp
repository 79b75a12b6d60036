// The images of modelled hosts: every host has each image that a guest's disk names.
#include "engine/cache/messages.hpp"
#include "hypervisor/model/port.hpp"

namespace dwcp::model {
namespace {

DiskImage initial_blocks(const DiskConfig& disk) {
  DiskImage blocks(disk.blocks_filled());
  for (std::size_t block = 0; block < blocks.holds().size(); ++block) blocks.write(block, 1);
  return blocks;
}

Bytes initial_size(const DiskConfig& disk) { return disk.block() * disk.blocks_filled(); }

class ModelScan final : public cache::ImageScan {
 public:
  explicit ModelScan(const DiskConfig& disk) : image_("", disk, initial_blocks(disk), initial_size(disk)) {}

  Bytes size() const override { return image_.size(); }
  Bytes position() const override { return position_; }
  Task<Slice> next() override {
    ByteVector piece(std::min(cache::piece_size, (size() - position_).value));
    image_.read(position_.value, piece);
    position_ += Bytes(piece.size());
    co_return Slice::adopt(std::move(piece));
  }

 private:
  ReplicaImage image_;
  Bytes position_{0};
};

}  // namespace

Task<std::shared_ptr<cache::ImageScan>> GuestHost::Port::scan_image(std::string image) {
  const DiskConfig* largest = nullptr;
  std::string remedy = "no modelled disk names an image";
  for (const auto& [vm, blueprint] : state_->catalogue)
    for (const DiskConfig& disk : blueprint->config().disks) {
      if (disk.image.empty()) continue;
      remedy = "expected that of a modelled disk, such as '" + disk.image + "'";
      if (disk.image == image && (largest == nullptr || initial_size(disk) > initial_size(*largest))) largest = &disk;
    }
  if (largest == nullptr) throw Error(Errc::not_found, "there is no image '" + image + "'; " + remedy);
  co_return std::make_shared<ModelScan>(*largest);
}

}  // namespace dwcp::model
