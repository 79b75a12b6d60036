#include "hypervisor/libvirt/replication/spool_storage.hpp"

namespace dwcp::libvirt::replicas {
namespace {

class SpoolFile final : public platform::File {
 public:
  SpoolFile(Context& context, fs::path directory, std::shared_ptr<platform::File> file)
      : context_(context), directory_(std::move(directory)), file_(std::move(file)) {}

  Task<Bytes> size() override { return file_->size(); }
  Task<std::size_t> read_at(std::uint64_t offset, MutableByteSpan into) override {
    return file_->read_at(offset, into);
  }
  Task<void> write_at(std::uint64_t offset, ByteSpan bytes) override {
    const std::function<void()> check = [&] { context_.reserve.require(directory_, Bytes(bytes.size())); };
    co_await context_.with_disks(check);
    co_await file_->write_at(offset, bytes);
  }
  Task<void> resize(Bytes size) override { return file_->resize(size); }
  Task<void> sync() override { return file_->sync(); }

 private:
  Context& context_;
  fs::path directory_;
  std::shared_ptr<platform::File> file_;
};

}  // namespace

SpoolStorage::SpoolStorage(Context& context)
    : context_(context),
      root_(context.config.replication.spool.empty() ? context.config.state : context.config.replication.spool),
      files_(root_, context.disk_threads) {}

Task<std::shared_ptr<platform::File>> SpoolStorage::open(std::string name, platform::OpenMode mode) {
  auto file = co_await files_.open(name, mode);
  // An index is small, and the engine must write it to free space or to fail over.
  if (name.contains("index")) co_return file;
  co_return std::make_shared<SpoolFile>(context_, (root_ / name).parent_path(), std::move(file));
}

Task<Bytes> SpoolStorage::shortfall() {
  Bytes lacking{0};
  const std::function<void()> measure = [&] { lacking = context_.reserve.shortfall(root_); };
  co_await context_.with_disks(measure);
  co_return lacking;
}

}  // namespace dwcp::libvirt::replicas
