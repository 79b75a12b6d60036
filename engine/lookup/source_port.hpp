// The guests that run on a host, as its indexer reads them. Calls are made on the control executor, and throw Error.
#pragma once

#include "engine/lookup/port.hpp"

namespace dwcp::lookup {

// One image of a disk's backing chain.
struct Layer {
  std::string disk;      // Disk::name
  std::string identity;  // the same for all guests of a host that use the image
  std::string revision;  // changes with the contents; empty: unknown
  // The image as disk 0. Only the blocks that it holds itself are allocated. It opens again after close().
  std::shared_ptr<Disks> contents;
};

struct IndexableGuest {
  VmId vm;
  std::string uuid;
  std::vector<Layer> layers = {};  // of each disk from the top
  std::string problem = {};        // why a disk is missing
};

// A hypervisor may implement this beside migration::Hypervisor.
class Indexing {
 public:
  virtual ~Indexing() = default;
  virtual platform::Storage& digest_storage() = 0;
  // The active guests whose disks are worth an index. No image stays open.
  virtual Task<std::vector<IndexableGuest>> indexable_guests() = 0;
  // The keys of the guest's nonzero pages: of all, or of about `sample` pages if that is not 0.
  virtual Task<std::vector<std::uint64_t>> memory_keys(VmId vm, std::size_t sample) = 0;

  // Replication reports what its dirty bitmaps show, and the indexer listens.
  using OnWritten = std::function<void(const VmId& vm, const std::string& disk, Range range)>;
  void listen_to_writes(std::weak_ptr<OnWritten> listener) { listener_ = std::move(listener); }
  void report_write(const VmId& vm, const std::string& disk, Range range) const {
    if (const auto listener = listener_.lock()) (*listener)(vm, disk, range);
  }

 private:
  std::weak_ptr<OnWritten> listener_;
};

}  // namespace dwcp::lookup
