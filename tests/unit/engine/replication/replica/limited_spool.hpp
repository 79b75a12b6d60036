// A platform whose storage holds only so many bytes of logs, and which skips syncs.
#pragma once

#include <filesystem>

#include "engine/platform/decorator.hpp"

namespace dwcp::replication {

class LimitedSpool final : public platform::PlatformDecorator, private platform::Storage {
 public:
  LimitedSpool(platform::Platform& host, std::filesystem::path root)
      : PlatformDecorator(host), files_(host.storage()), root_(std::move(root)) {}

  platform::Storage& storage() override { return *this; }
  void leave_free(Bytes free) { capacity_ = used() + free.value; }

 private:
  struct File final : platform::File {
    Task<Bytes> size() override { return file->size(); }
    Task<std::size_t> read_at(std::uint64_t offset, MutableByteSpan into) override {
      return file->read_at(offset, into);
    }
    Task<void> write_at(std::uint64_t offset, ByteSpan bytes) override {
      if (limit != nullptr && limit->used() + bytes.size() > limit->capacity_) throw Error(Errc::storage_full, "full");
      co_await file->write_at(offset, bytes);
    }
    Task<void> resize(Bytes size) override { return file->resize(size); }
    Task<void> sync() override { co_return; }

    std::shared_ptr<platform::File> file;
    const LimitedSpool* limit = nullptr;
  };

  Task<std::shared_ptr<platform::File>> open(std::string name, platform::OpenMode mode) override {
    const auto opened = std::make_shared<File>();
    opened->file = co_await files_.open(name, mode);
    if (name.ends_with(".log")) opened->limit = this;
    co_return opened;
  }
  Task<bool> exists(std::string name) override { return files_.exists(std::move(name)); }
  Task<void> remove(std::string name) override { return files_.remove(std::move(name)); }
  Task<void> rename(std::string from, std::string to) override {
    std::filesystem::rename(root_ / from, root_ / to);
    co_return;
  }
  Task<std::vector<std::string>> list(std::string folder) override { return files_.list(std::move(folder)); }

  std::uint64_t used() const {
    std::uint64_t total = 0;
    for (const auto& entry : std::filesystem::recursive_directory_iterator(root_))
      if (entry.path().extension() == ".log") total += entry.file_size();
    return total;
  }

  platform::Storage& files_;
  const std::filesystem::path root_;
  std::uint64_t capacity_ = UINT64_MAX;
};

}  // namespace dwcp::replication
