// A replica's open images and their digests. It notices when something else has replaced, modified or deleted one.
#pragma once

#include "engine/replication/undo_log.hpp"

namespace dwcp::replication {

// Calls do not overlap. They may save the index.
class ReplicaImages {
 public:
  // The references outlive this object.
  ReplicaImages(platform::Platform& platform, Replicating& hypervisor, ReplicaFiles& files)
      : platform_(platform), hypervisor_(hypervisor), files_(files) {}

  // Compares the files with their stamps in the index, without opening them. A difference makes the replica suspect.
  Task<void> inspect();
  // The disk whose image was missing at the last inspection; empty: none.
  const std::string& missing() const { return missing_; }

  // With the layout of `manifest`, which must be the current point's if there is one.
  Task<std::shared_ptr<Images>> open(Manifest manifest);
  // For a rewind: gives the images the layout of an earlier point, and opens them. Retired ones become current again.
  Task<std::shared_ptr<Images>> reinstate(Manifest earlier);
  // `disk` is as in ReplicaIndex::image(). Digests that are missing or stale start again empty. Throws Error(not_found)
  // if a retired image is gone.
  Task<CheckedImage> checked(Manifest current, std::size_t disk);
  Task<void> close();

  // For a disk whose image is new. Without a recovery point, checked() is not available.
  ImageState new_state(const DiskLayout& disk, std::uint64_t indexed);
  Task<std::shared_ptr<DigestIndex>> digests(ImageState state, Manifest manifest);
  // Makes the changes to the digests durable, and notes that in `state`, which the caller must save.
  Task<void> commit_digests(ImageState& state);
  // The same for all open images and their digests. Throws if a file was replaced while it was open.
  Task<void> commit(std::vector<ImageState>& states);

 private:
  const ReplicaIndex& index() const { return files_.index(); }
  Task<std::shared_ptr<Images>> open_with(Manifest manifest, std::vector<std::string> required);
  Task<void> rename_retired();
  Task<DiskView> read_retired(RetiredImage image, Manifest manifest);

  platform::Platform& platform_;
  Replicating& hypervisor_;
  ReplicaFiles& files_;
  std::shared_ptr<Images> images_;
  std::vector<DiskLayout> layout_;  // of images_
  std::vector<ImageStamp> opened_;
  std::pair<std::string, std::shared_ptr<Disks>> retired_;         // the one that is being checked, with its name
  std::map<std::uint64_t, std::shared_ptr<DigestIndex>> digests_;  // by number
  std::string missing_;
};

}  // namespace dwcp::replication
