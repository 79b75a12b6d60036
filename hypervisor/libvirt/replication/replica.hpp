// The images of one guest's replica on this host. Blocking; an object lasts for one call of the port.
#pragma once

#include "hypervisor/libvirt/replication/guest_state.hpp"
#include "hypervisor/libvirt/replication/images.hpp"
#include "hypervisor/libvirt/replication/records.hpp"

namespace dwcp::libvirt::replicas {

// A disk from an earlier stay of the guest.
struct Seed {
  Disk disk;
  bool expendable = false;  // left by a migration, so it holds no unreplicated writes
};

class Replica {
 public:
  enum class Set : std::uint8_t { original, copy };
  // Completes or undoes an interrupted promotion, depending on whether the guest is defined.
  Replica(virConnectPtr connection, Context& context, const std::string& uuid, Set set = Set::original);

  // As in replication::Replicating.
  std::vector<std::shared_ptr<OpenImage>> open(const Manifest& manifest, const std::vector<std::string>& required);
  void promote(const Manifest& manifest);
  void remove();
  void rename_image(const std::string& from, const std::string& to);
  void remove_image(const std::string& name);

  // Records these images as copies of those of `original`, in place of earlier ones. Returns the files to copy.
  std::vector<std::pair<fs::path, fs::path>> plan_copy(Replica& original, const Manifest& manifest);

  // For the disks that have no image yet.
  std::vector<Seed> find_seeds(const Manifest& manifest);
  // Returns whether the seed's own file has become the image.
  bool fill_from(const Seed& seed, const Manifest& manifest);
  // Throws Error(not_found).
  RecordedImage& existing(const replication::DiskLayout& layout);

 private:
  bool has(const replication::DiskLayout& layout);
  RecordedImage& add(const Manifest& manifest, const Disk& disk, const fs::path& directory);
  void create(const Image& image, Bytes size, const Image* contents) const;
  enum class Retired : std::uint8_t { keep, remove };
  void remove_unlisted(const Manifest& manifest, Retired retired);
  fs::path directory_for(const Disk& disk) const;

  virConnectPtr connection_;
  Context& context_;
  fs::path file_;
  ImageRecord record_;
};

// As in replication::Replicating. It needs no libvirt.
std::vector<replication::ImageStamp> stamp_images(const Context& context, const std::string& uuid);

}  // namespace dwcp::libvirt::replicas
