// A guest's disks as sparse raw files, GUEST-DISK.img. They end in .partial until publish(). Calls block.
#pragma once

#include <deque>
#include <filesystem>

#include "agent/native/descriptor.hpp"
#include "engine/replication/port.hpp"

namespace dwcp::cli {

class ImageFiles final : public replication::Images {
 public:
  // Keeps the contents of partial files. Throws Error(already_exists) rather than replace a finished one.
  ImageFiles(const std::filesystem::path& directory, const replication::Manifest& manifest);

  Task<void> read(std::size_t disk, std::vector<replication::Extent> extents,
                  std::shared_ptr<ByteVector> into) override;
  Task<replication::ExtentPage> allocated(std::size_t disk, std::uint64_t offset) override;
  Task<void> write(std::size_t disk, std::vector<replication::DiskWrite> writes) override;
  Task<void> flush() override;
  Task<void> close() override;
  // Returns the paths.
  std::vector<std::string> publish();

 private:
  std::string partial_path(std::size_t disk) const { return paths_[disk] + ".partial"; }
  void require(bool succeeded, std::size_t disk) const;

  std::vector<std::string> paths_;
  std::deque<agent::Descriptor> files_;
};

}  // namespace dwcp::cli
