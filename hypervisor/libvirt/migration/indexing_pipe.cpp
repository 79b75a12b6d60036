#include "hypervisor/libvirt/migration/indexing_pipe.hpp"

#include <algorithm>

#include "hypervisor/libvirt/difference/mirror_splitter.hpp"
#include "hypervisor/libvirt/xml/domain_xml.hpp"

namespace dwcp::libvirt {
namespace {

class IndexingPipe final : public migration::Pipe {
 public:
  IndexingPipe(std::shared_ptr<Pipe> pipe, std::shared_ptr<lookup::Disks> disks, std::string xml)
      : pipe_(std::move(pipe)), disks_(std::move(disks)), xml_(std::move(xml)) {}

  std::uint8_t purpose() const override { return pipe_->purpose(); }
  Bytes piece_size() const override { return pipe_->piece_size(); }
  Task<void> write(ByteSpan bytes) override { return pipe_->write(bytes); }
  Task<void> give(Slice bytes) override { return pipe_->give(std::move(bytes)); }
  Task<void> end() override { return pipe_->end(); }

  Task<Slice> take() override {
    const Slice bytes = co_await pipe_->take();
    co_await show(bytes);
    co_return bytes;
  }
  Task<std::size_t> read_some(MutableByteSpan into) override {
    const std::size_t count = co_await pipe_->read_some(into);
    co_await show(Slice::copy_of(into.first(count)));
    co_return count;
  }

 private:
  Task<void> show(Slice bytes) {
    const std::vector<difference::StreamPiece> pieces = splitter_.split(std::move(bytes));
    for (const difference::StreamPiece& piece : pieces)
      if (piece.offset && disk() < disks_->list().size() && disks_->observer())
        co_await disks_->observer()(disk(), *piece.offset, piece.bytes);
  }

  // Beyond the list if it is not one of them.
  std::size_t disk() {
    if (disk_) return *disk_;
    const std::string prefix = disk_with_alias(xml_, alias_of_export(splitter_.disk())) + " ";
    const auto is_served = [&](const lookup::Disk& one) { return one.is_copied && one.identity.starts_with(prefix); };
    return disk_.emplace(std::ranges::find_if(disks_->list(), is_served) - disks_->list().begin());
  }

  const std::shared_ptr<Pipe> pipe_;
  const std::shared_ptr<lookup::Disks> disks_;
  const std::string xml_;
  difference::MirrorSplitter splitter_{difference::MirrorSplitter::Writes::all};
  std::optional<std::size_t> disk_;
};

}  // namespace

std::shared_ptr<migration::Pipe> indexing(std::shared_ptr<migration::Pipe> pipe, std::shared_ptr<lookup::Disks> disks,
                                          std::string xml) {
  if (!disks || !disks->observer()) return pipe;
  return std::make_shared<IndexingPipe>(std::move(pipe), std::move(disks), std::move(xml));
}

}  // namespace dwcp::libvirt
